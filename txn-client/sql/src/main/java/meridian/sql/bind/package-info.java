/// Resolves the names and types of a parsed statement, and chooses H2 syntax that has PostgreSQL's
/// meaning for those types. Every expression reaches H2 through this package.
///
/// Start at [Binder], which turns a text into a [Translation]. [ChangeBinder], [UtilityBinder] and
/// [QueryBinder] bind statements, [FromBinder] builds their [Scope], and [ExpressionBinder] passes
/// each expression to the rules for its types, such as [Casts], [Arithmetic] and [Comparisons]. All
/// that is known of H2 comes through an [Environment].
package meridian.sql.bind;
