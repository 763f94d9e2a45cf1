/// The meaning of a statement: immutable trees of [Scalar] expressions and [Relation]s, in which
/// every name is resolved and every conversion is explicit.
///
/// The binder builds them, the planner rewrites them, and the executor compiles them. Each
/// [Scalar.Column] has a number that is unique in its statement, so that an expression can move to
/// any operator that has its columns, without being rewritten.
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.tree;
