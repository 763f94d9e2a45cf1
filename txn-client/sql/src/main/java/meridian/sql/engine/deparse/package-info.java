/// Prints stored queries and expressions as PostgreSQL does, with its casts, parentheses, names and
/// line breaks, because migration tools compare such texts with their own.
///
/// [Deparser] binds a stored text, and [Bindings] records what each of its parts means. The classes
/// named after a kind of text then walk the syntax tree, and build [Piece]s for a [Layout].
///
/// **Internal**: not part of the public API.
package meridian.sql.engine.deparse;
