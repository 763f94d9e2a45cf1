/// Writes a plan as the lines of EXPLAIN. Start at [PlanText].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.explain;
