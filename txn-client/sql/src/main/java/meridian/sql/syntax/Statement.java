package meridian.sql.syntax;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A statement as written.
public sealed interface Statement {
  /// A query.
  record Read(Query query) implements Statement {}

  /// EXPLAIN, with its keywords in H2's syntax.
  record Explain(String keywords, Statement statement) implements Statement {}

  /// INSERT, UPDATE, DELETE or MERGE.
  record Change(
      List<Query.Named> with, From.Table target, Action action, List<Query.Item> returning)
      implements Statement {}

  /// A schema change or a setting. H2 interprets its clauses; its expressions and queries are
  /// bound.
  ///
  /// @param table the table whose columns the expressions read; empty if there is none
  /// @param columns the columns that the statement declares
  record Utility(
      List<String> table, boolean createsTable, Map<String, TypeName> columns, List<Part> parts)
      implements Statement {}

  /// What a [Change] does to its table.
  sealed interface Action {}

  /// INSERT. It has no source for DEFAULT VALUES.
  record Insert(
      List<Expr.Name> columns,
      String overriding,
      Optional<Query> source,
      Optional<Conflict> conflict)
      implements Action {}

  /// UPDATE.
  record Update(
      List<Assignment> assignments,
      List<From> from,
      Optional<Expr> where,
      Optional<Query.Limit> limit)
      implements Action {}

  /// DELETE.
  record Delete(List<From> using, Optional<Expr> where, Optional<Query.Limit> limit)
      implements Action {}

  /// The standard MERGE.
  record Merge(From source, Expr on, List<When> branches) implements Action {}

  /// H2's MERGE, which replaces the rows that have the same key.
  record Replace(Insert rows, List<String> key) implements Action {}

  /// A branch of MERGE. It has no action for DO NOTHING.
  record When(boolean isMatched, Optional<Expr> condition, Optional<Action> action) {}

  /// An item of SET.
  record Assignment(List<Expr.Name> columns, Expr value) {}

  /// ON CONFLICT. It has no assignments for DO NOTHING.
  record Conflict(
      List<String> columns,
      Optional<String> constraint,
      List<Assignment> assignments,
      Optional<Expr> where) {}

  /// A part of a [Utility] statement.
  sealed interface Part {}

  /// Keywords, names and constants in H2's syntax.
  record Words(String text) implements Part {}

  /// A check, or the default or generated value of a column.
  record Stored(Expr value, Optional<String> column) implements Part {}

  /// An expression that only this statement evaluates, such as that of USING.
  record Evaluated(Expr value) implements Part {}

  /// The query of a view or of CREATE TABLE AS.
  ///
  /// @param forced the text of the query, if this is H2's CREATE FORCE VIEW
  record Body(Query query, boolean isView, boolean hasColumnList, Optional<String> forced)
      implements Part {}
}
