/// Answers queries of `pg_catalog` and `information_schema`.
///
/// [PgCatalog] recognizes such a query, and a [CatalogQuery] runs it in the [CatalogDatabase],
/// which has the system functions. Each [SystemRelation] that the query names becomes a
/// [RowsTable]. Its rows are [SessionRows], or come from the [CatalogContents] that connections
/// share while the definitions stay the same: [BuiltInRows], [CatalogRows], and the results of
/// `views.sql`.
package meridian.gateway.pg.catalog;
