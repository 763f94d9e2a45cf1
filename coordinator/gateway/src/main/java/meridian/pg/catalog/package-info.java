/// Answers queries of `pg_catalog` and `information_schema` from an in-memory H2 database that
/// describes the stored definitions.
package meridian.pg.catalog;
