/// Interprets the bodies of functions, triggers and DO.
///
/// Start at [CallStack]. [ProgramParser] compiles a body to [Step]s, which compute nothing
/// themselves: the call's [Frame] turns each expression and statement into SQL with parameters,
/// which a [Host] runs.
///
/// **Internal**: not part of the public API.
package meridian.sql.routine;
