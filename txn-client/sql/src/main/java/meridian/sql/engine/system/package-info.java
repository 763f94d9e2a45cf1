/// The schemas `pg_catalog` and `information_schema`, which a [SystemCatalog] adds to the user's
/// objects.
///
/// The resources declare their relations. A table's rows are derived from the stored definitions
/// and the function table when a version of the catalog is first asked for any of them. A view is
/// an ordinary view over those tables.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.system;
