/// The one table of built-in functions, operators, casts, aggregates and window functions.
///
/// Each row of [FunctionTable] is an [Overload]: a signature and a [Body]. A *family*, such as
/// [IntegerFunctions], declares related rows through [Rows]. The binder has no rule for any single
/// function, so a new row needs no other change.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.functions;
