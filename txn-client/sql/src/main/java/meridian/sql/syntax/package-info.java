/// Parses SQL text in PostgreSQL's grammar into a tree whose nodes know their positions. It knows
/// nothing of tables or types.
///
/// Start at [StatementParser]. The [Lexer] produces [Tokens], from which [QueryParser],
/// [ExpressionParser], [SchemaParser] and [ControlParser] build a [Statement] by recursive descent.
///
/// **Internal**: not part of the public API.
package meridian.sql.syntax;
