/// The stored definitions of tables, views and sequences.
///
/// [CatalogIndex#read] loads a [Catalog], or the part of it that a session uses, and
/// [Catalog#write] stores its next version. [SqlKeyLayout] defines the keys. This package binds and
/// evaluates no SQL.
///
/// A table's *stamp* is the catalog version of its definition. A column's *place* is its position
/// in the stored row. A *guard* is a temporary constraint, index or column of an unfinished schema
/// change.
///
/// **Internal**: not part of the public API.
package meridian.sql.catalog;
