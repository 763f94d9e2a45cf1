/// What tables, views and sequences there are, as the store keeps it.
///
/// ```
///   the store --- Catalog.read ---> Catalog --- meridian.sql.h2 installs it ---> H2
///   the store <-- Catalog.write --- Catalog <-- meridian.sql.h2 describes it --- H2, changed
/// ```
///
/// **Internal**: not part of the public API.
package meridian.sql.catalog;
