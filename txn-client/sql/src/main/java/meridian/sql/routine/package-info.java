/// Interprets the bodies of functions, triggers and DO.
///
/// Start at [CallStack]. An [Interpreter] runs the steps of one call. It computes nothing itself:
/// [Evaluator] turns each expression and statement into SQL with parameters, which a [Host] runs.
///
/// **Internal**: not part of the public API.
package meridian.sql.routine;
