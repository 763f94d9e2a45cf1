/// SQL over the store's transactions.
///
/// ```
///   meridian.jdbc --- statements ---> SqlSession --- runs them ---> meridian.sql.h2
///                                         └── transactions ---> meridian.client
/// ```
///
/// **Internal**: not part of the public API.
package meridian.sql;
