/// Rewrites a bound query into one that has the same result and costs less. Start at [Planner].
///
/// [Pruning] drops the columns that nothing reads, and folds constants. [Pushdown] then moves each
/// condition as near to its table as it can go. On the way, [SemiJoins] turns subqueries into
/// joins, [Joins] orders joins and chooses their methods, [Indexes] chooses each scan's ranges, and
/// [Ordering] replaces a sort by an index. [Estimates] guides these choices. Last, [Batching] lets
/// the remaining subqueries share round trips.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.plan;
