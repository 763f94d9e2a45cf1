package meridian.sql.syntax;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A schema change. Its expressions and queries have been checked for their syntax, and are kept as
/// texts, since texts are what the catalog stores.
public sealed interface SchemaStatement extends Statement {
  /// The kinds of objects that statements name.
  enum Kind {
    TABLE,
    VIEW,
    MATERIALIZED_VIEW,
    INDEX,
    SEQUENCE,
    SCHEMA,
    TYPE,
    DOMAIN,
    FUNCTION,
    PROCEDURE,
    /// A function or a procedure.
    ROUTINE,
    TRIGGER,
    EXTENSION,
    COLUMN,
    CONSTRAINT;

    /// Its keywords in a statement.
    public String words() {
      return name().replace('_', ' ');
    }

    /// Its name in a message.
    public String label() {
      return words().toLowerCase(Locale.ROOT);
    }
  }

  /// Names an existing object.
  ///
  /// @param parameters those of a function, unless its name alone must identify it
  /// @param table the table of a column, a constraint or a trigger
  record Target(Kind kind, List<String> name, Optional<Signature> parameters, List<String> table) {
    public Target(Kind kind, List<String> name) {
      this(kind, name, Optional.empty(), List.of());
    }
  }

  /// The parameters by which a statement names a routine.
  ///
  /// @param hasModes whether any has a mode such as IN, so that no output can be among the `inputs`
  record Signature(List<TypeName> inputs, boolean hasModes) {}

  /// What the end of each transaction does to a temporary table.
  enum OnCommit {
    PRESERVE_ROWS,
    DELETE_ROWS,
    DROP
  }

  /// CREATE TABLE with columns. The name of a temporary relation has the schema `pg_temp`.
  record CreateTable(
      List<String> name,
      boolean ifNotExists,
      List<TableElement> elements,
      List<PlacementClause> placement,
      boolean isUnlogged,
      Optional<OnCommit> onCommit,
      Optional<PartitionClause.Key> key,
      Optional<PartitionClause.Parent> parent)
      implements SchemaStatement {}

  /// CREATE TABLE AS, SELECT INTO, or CREATE MATERIALIZED VIEW.
  record CreateFromQuery(
      Kind kind,
      List<String> name,
      boolean ifNotExists,
      List<String> columns,
      List<PlacementClause> placement,
      boolean isUnlogged,
      Optional<OnCommit> onCommit,
      String query,
      boolean hasData)
      implements SchemaStatement {}

  /// REFRESH MATERIALIZED VIEW.
  record Refresh(List<String> name, boolean isConcurrent, boolean hasData)
      implements SchemaStatement {}

  /// CREATE VIEW.
  record CreateView(List<String> name, boolean replaces, List<String> columns, String query)
      implements SchemaStatement {}

  /// CREATE INDEX.
  record CreateIndex(
      Optional<String> name,
      boolean ifNotExists,
      List<String> table,
      boolean isUnique,
      boolean isConcurrent,
      String method,
      List<Statement.Term> keys,
      TableElement.IndexOptions options,
      Optional<String> predicate,
      boolean isOnly)
      implements SchemaStatement {}

  /// CREATE SEQUENCE.
  record CreateSequence(List<String> name, boolean ifNotExists, SequenceOptions options)
      implements SchemaStatement {}

  /// ALTER SEQUENCE with options.
  record AlterSequence(List<String> name, boolean ifExists, SequenceOptions options)
      implements SchemaStatement {}

  /// CREATE SCHEMA.
  record CreateSchema(
      String name, boolean ifNotExists, Optional<String> owner, List<SchemaStatement> elements)
      implements SchemaStatement {}

  /// CREATE EXTENSION.
  record CreateExtension(String name, boolean ifNotExists, Optional<String> schema)
      implements SchemaStatement {}

  /// CREATE TYPE ... AS ENUM.
  record CreateEnum(List<String> name, List<String> labels) implements SchemaStatement {}

  /// CREATE TYPE ... AS with attributes.
  record CreateComposite(List<String> name, List<TableElement.Column> attributes)
      implements SchemaStatement {}

  /// ALTER TYPE ... ADD VALUE.
  record AddLabel(
      List<String> type,
      String label,
      boolean ifNotExists,
      boolean isBefore,
      Optional<String> neighbor)
      implements SchemaStatement {}

  /// ALTER TYPE ... RENAME VALUE.
  record RenameLabel(List<String> type, String from, String to) implements SchemaStatement {}

  /// CREATE DOMAIN, whose clauses are those of a column.
  record CreateDomain(List<String> name, TableElement.Column value) implements SchemaStatement {}

  /// ALTER FUNCTION, PROCEDURE or ROUTINE with options.
  record AlterFunction(Target target, FunctionOptions options) implements SchemaStatement {}

  /// ALTER DOMAIN with an action that a column or a table has too. The column is named `value`.
  record AlterDomain(List<String> name, TableAction action) implements SchemaStatement {}

  /// CREATE FUNCTION or PROCEDURE. The types in its source are as written, and it lacks the
  /// options.
  record CreateFunction(
      List<String> name, boolean replaces, FunctionSource source, FunctionOptions options)
      implements SchemaStatement {}

  /// CREATE TRIGGER.
  record CreateTrigger(
      List<String> table, boolean replaces, TriggerSource source, List<String> function)
      implements SchemaStatement {}

  /// ALTER TABLE with a list of actions.
  record AlterTable(List<String> name, boolean ifExists, List<TableAction> actions, boolean isOnly)
      implements SchemaStatement {}

  /// ATTACH PARTITION of a table, or without a bound, DETACH PARTITION.
  record Attach(
      List<String> parent,
      boolean ifExists,
      List<String> partition,
      Optional<PartitionClause.Bound> bound)
      implements SchemaStatement {}

  /// ATTACH PARTITION of an index.
  record AttachIndex(List<String> parent, List<String> partition) implements SchemaStatement {}

  /// A change of an object's owner or storage parameters, which has no effect.
  record Tune(Target target, boolean ifExists, Tuning tuning) implements SchemaStatement {}

  /// RENAME TO.
  record Rename(Target target, boolean ifExists, String to) implements SchemaStatement {}

  /// RENAME COLUMN or RENAME CONSTRAINT.
  record RenamePart(Target relation, boolean ifExists, Kind part, String from, String to)
      implements SchemaStatement {}

  /// SET SCHEMA.
  record Move(Target target, boolean ifExists, String schema) implements SchemaStatement {}

  /// DROP of objects of one kind.
  record Drop(List<Target> targets, boolean isConcurrent, boolean ifExists, boolean cascades)
      implements SchemaStatement {}

  /// TRUNCATE.
  record Truncate(List<From.Table> tables, boolean restartsIdentity, boolean cascades)
      implements SchemaStatement {}

  /// COMMENT ON, whose text is empty for NULL.
  record Comment(Target target, String text) implements SchemaStatement {}
}
