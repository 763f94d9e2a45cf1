package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A statement as written.
public sealed interface Statement
    permits Statement.Read,
        Statement.Explain,
        Statement.Change,
        Statement.Utility,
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

    public String keywords() {
      return analyzes() ? "EXPLAIN ANALYZE" : "EXPLAIN";
    }
  }

  /// INSERT, UPDATE, DELETE or MERGE.
  record Change(
      List<Query.Named> with, From.Table target, Action action, List<Query.Item> returning)
      implements Statement {}

  /// A schema change or a setting. H2 interprets its clauses; its expressions and queries are
  /// bound.
  ///
  /// @param subject the relation that it creates or alters, whose columns the expressions read;
  ///   empty if there is none
  /// @param isConditional whether it has IF EXISTS or IF NOT EXISTS
  /// @param parts the statement for H2; empty if the actions do all the work
  /// @param warnings messages about clauses that have no effect
  record Utility(
      List<String> subject,
      boolean createsSubject,
      boolean isConditional,
      List<Part> parts,
      List<SchemaAction> actions,
      List<String> warnings)
      implements Statement {
    public <T extends Part> List<T> parts(Class<T> kind) {
      return parts.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public <T extends SchemaAction> List<T> actions(Class<T> kind) {
      return actions.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
  }

  /// `ALTER TABLE t SET EXPIRY (column)`, or without a column, `DROP EXPIRY POLICY`.
  record Expiry(List<String> table, Optional<String> column) implements Statement {}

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
      IndexKeys target,
      Optional<String> constraint,
      List<Assignment> assignments,
      Optional<Expr> where) {}

  /// A part of a [Utility] statement.
  sealed interface Part {}

  /// Keywords, names and constants in H2's syntax.
  record Words(String text) implements Part {}

  /// A check, or the default or generated value of a column.
  record Stored(Expr value, Optional<String> column, boolean isGenerated) implements Part {}

  /// An expression that only this statement evaluates, such as that of USING.
  record Evaluated(Expr value, Optional<String> column) implements Part {}

  /// The query of a view or of CREATE TABLE AS.
  ///
  /// @param forced the text of the query, if this is H2's CREATE FORCE VIEW
  record Body(Query query, boolean isView, boolean hasColumnList, Optional<String> forced)
      implements Part {}

  /// The name of an object, which the binder replaces by its stored name.
  record ObjectName(Role role, List<String> parts) implements Part {}

  /// What an [ObjectName] stands for.
  enum Role {
    SUBJECT,
    RELATION,
    INDEX,
    /// A new name in the subject's schema, unless it is qualified.
    SIBLING,
    CONSTRAINT,
    NEW_CONSTRAINT
  }

  /// The type of a column.
  ///
  /// @param isNew whether the statement adds the column
  record ColumnType(String column, TypeName type, String source, boolean isNew) implements Part {}

  /// CREATE INDEX on the subject.
  ///
  /// @param uniqueness UNIQUE and its treatment of NULL, in H2's syntax; empty for a plain index
  record Index(
      Optional<String> name, String uniqueness, boolean ifNotExists, String method, IndexKeys keys)
      implements Part {}

  /// An expression with its text.
  ///
  /// @param operatorClass that of an index key; may be empty
  record Term(Expr value, String source, String operatorClass) {}

  /// The keys and the WHERE clause of an index, or of the target of ON CONFLICT.
  ///
  /// @param method `gin` or `gist`; empty for an ordered index
  record IndexKeys(List<Term> keys, Optional<Term> predicate, String method) {
    public boolean isPlain() {
      return predicate.isEmpty()
          && method.isEmpty()
          && keys.stream().allMatch(key -> key.value instanceof Expr.Name);
    }

    /// The columns of the keys, with a placeholder for each expression.
    public List<String> names() {
      return keys.stream()
          .map(key -> key.value instanceof Expr.Name column ? column.parts().getLast() : "expr")
          .toList();
    }
  }
}
