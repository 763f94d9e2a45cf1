package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A statement as written.
public sealed interface Statement
    permits Statement.Read,
        Statement.Explain,
        Statement.Change,
        Statement.Call,
        Statement.OfSession,
        Statement.Expiry,
        SchemaStatement,
        Control {
  /// A query.
  record Read(Query query) implements Statement {}

  /// EXPLAIN of a query or a change.
  ///
  /// @param options the names of those that are on, in lower case
  record Explain(Set<String> options, Statement statement) implements Statement {
    public boolean analyzes() {
      return options.contains("analyze");
    }
  }

  /// INSERT, UPDATE, DELETE or MERGE.
  record Change(
      List<Query.Named> with,
      From.Table target,
      Action action,
      List<Query.Item> returning,
      RowAliases aliases)
      implements Statement {}

  /// The names that `RETURNING WITH` gives to a row before and after its change.
  record RowAliases(Optional<String> before, Optional<String> after) {
    public static final RowAliases NONE = new RowAliases(Optional.empty(), Optional.empty());
  }

  /// CALL of a procedure.
  record Call(Expr.Call call) implements Statement {}

  /// A statement such as SET or NOTIFY, which only a session can parse and run.
  record OfSession() implements Statement {}

  /// `ALTER TABLE t SET EXPIRY (column)`, or without a column, `DROP EXPIRY POLICY`.
  record Expiry(List<String> table, Optional<String> column) implements Statement {}

  /// What a [Change] does to its table.
  sealed interface Action {}

  /// INSERT. It has no source for DEFAULT VALUES. Its columns are like those of an [Assignment].
  record Insert(
      List<Expr> columns, String overriding, Optional<Query> source, Optional<Conflict> conflict)
      implements Action {}

  /// UPDATE.
  record Update(List<Assignment> assignments, List<From> from, Optional<Expr> where)
      implements Action {}

  /// DELETE.
  record Delete(List<From> using, Optional<Expr> where) implements Action {}

  /// The standard MERGE.
  record Merge(From source, Expr on, List<When> branches) implements Action {}

  /// A branch of MERGE. It has no action for DO NOTHING.
  record When(Match match, Optional<Expr> condition, Optional<Action> action) {}

  /// The sides of a MERGE that have a row.
  enum Match {
    BOTH,
    ONLY_SOURCE,
    ONLY_TARGET
  }

  /// An item of SET.
  ///
  /// @param columns each is a name, with any fields and subscripts
  /// @param isList whether they are in parentheses, so that the value is a row
  record Assignment(List<Expr> columns, boolean isList, Expr value) {}

  /// ON CONFLICT. It has no assignments for DO NOTHING.
  record Conflict(
      IndexKeys target,
      Optional<String> constraint,
      List<Assignment> assignments,
      Optional<Expr> where) {}

  /// An expression with its text.
  ///
  /// @param operatorClass that of an index key; may be empty
  record Term(Expr value, String source, String operatorClass) {}

  /// The keys and the WHERE clause in the target of ON CONFLICT.
  record IndexKeys(List<Term> keys, Optional<Term> predicate) {}
}
