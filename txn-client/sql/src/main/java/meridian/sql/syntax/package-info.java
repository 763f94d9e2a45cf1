/// Parses SQL text into a tree whose nodes know their positions. It accepts PostgreSQL's grammar
/// and H2's extensions, and knows nothing of tables or types.
///
/// A [Script] splits a text into [StatementText]s, which the gateway and the driver pass on. Then
/// start at [StatementParser]. The [Lexer] produces [Tokens], from which [QueryParser],
/// [ExpressionParser], [DefinitionParser] and [ControlParser] build a [Statement] by recursive
/// descent.
package meridian.sql.syntax;
