/// What the engine needs to know of a database: a [Catalog] finds a user's types and [Table]s, and
/// a table returns its rows as [Batches].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.catalog;
