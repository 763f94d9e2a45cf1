/// Reaches the parts of H2 that it keeps private. [H2Internals] reads and writes fields, [PlanTree]
/// walks a prepared statement, and [MappedExpression] replaces one of its nodes. The other classes
/// carry rows and errors through H2, and clear its caches.
///
/// **Internal**: not part of the public API.
package meridian.sql.h2.internals;
