/// Parses SQL text into a tree whose nodes know their positions. It accepts PostgreSQL's grammar
/// and H2's extensions, and knows nothing of tables or types.
///
/// Start at [StatementParser]. The [Lexer] produces [Tokens], from which [QueryParser],
/// [ExpressionParser] and [DefinitionParser] build a [Statement] by recursive descent.
package meridian.sql.syntax;
