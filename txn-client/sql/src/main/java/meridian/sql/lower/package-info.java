/// The typed tree that binding produces, its transformations into forms that H2 runs correctly, and
/// its printer.
///
/// Start at [Sql], a tree of H2 syntax in which columns are identities rather than names. A
/// [SelectBlock] collects the clauses of a query, [Grouping] and [Ordering] transform it,
/// [Lowering] turns what H2 cannot run into an [Operator], and [H2Text] prints the result.
package meridian.sql.lower;
