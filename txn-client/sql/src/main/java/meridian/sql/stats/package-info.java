/// Collects the statistics by which the planner chooses indexes and join orders. They never affect
/// a result, so they are read outside the user's transaction, and may be missing or outdated.
///
/// Start at [Statistics], which caches, stores and refreshes the [TableStatistics] that a
/// [RowSample] computes.
package meridian.sql.stats;
