/// Evaluates expressions. The [Folder] computes their constant parts in advance, and the
/// [ScalarCompiler] turns the rest into a tree of closures, an [Evaluator].
///
/// Compiled code is immutable, so that a prepared statement can run any number of times, and on any
/// thread. The state of one run is in its [Frame].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.eval;
