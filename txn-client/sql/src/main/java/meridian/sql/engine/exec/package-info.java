/// Runs plans. The [Compiler] turns each operator of a plan into an [Operator], which a run opens
/// to pull batches of rows from it.
///
/// An operator that must see all its input, such as a sort, keeps the rows in a structure that
/// spills to temporary files. Every source of rows checks for cancellation once per batch.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.exec;
