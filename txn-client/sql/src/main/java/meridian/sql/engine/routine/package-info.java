/// Runs SQL functions, PL/pgSQL functions, DO and the bodies of triggers.
///
/// A [Routine] is compiled into a [Program] for each catalog. The parsers of PL/pgSQL resolve each
/// variable to a slot, and return the [Step] that runs what they have read. Each embedded statement
/// or expression is a [Sql], which is planned when it first runs and receives the variables as
/// parameters. The state of one call is its [Activation].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.routine;
