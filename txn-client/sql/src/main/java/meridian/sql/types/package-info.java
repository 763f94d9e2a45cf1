/// The types of SQL values, and PostgreSQL's rules for combining them.
///
/// Start at [Type], which pairs a PostgreSQL type with its representation in H2. [CommonType]
/// resolves the type of several values, and [Signatures] that of a function or operator.
package meridian.sql.types;
