/// Parses the queries and expressions that releases before 0.6.0 have stored or dumped, which are
/// in H2's dialect. Start at [FormerParser].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.upgrade.former;
