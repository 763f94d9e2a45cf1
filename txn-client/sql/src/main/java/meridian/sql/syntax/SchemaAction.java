package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;

/// A part of a schema change that Meridian carries out itself. Unless it names its object, it
/// applies to the subject of its [Statement.Utility].
public sealed interface SchemaAction {
  /// The kinds of objects that statements name.
  enum ObjectKind {
    TABLE,
    VIEW,
    INDEX,
    SEQUENCE,
    SCHEMA,
    TYPE,
    DOMAIN,
    MATERIALIZED_VIEW,
    EXTENSION
  }

  /// An action on a schema, an extension or an enum.
  sealed interface OnAuxiliary extends SchemaAction {}

  /// An action on a sequence or an identity column.
  sealed interface OnSequence extends SchemaAction {}

  /// An action on a function or a trigger.
  sealed interface OnRoutine extends SchemaAction permits RoutineAction {}

  /// CREATE or REFRESH MATERIALIZED VIEW.
  record Materialize(boolean hasData) implements SchemaAction {}

  /// One view of DROP MATERIALIZED VIEW, whose table H2 drops.
  record DropMaterialized(List<String> name) implements SchemaAction {}

  /// ALTER SEQUENCE ... INCREMENT.
  record SetIncrement(long step) implements OnSequence {}

  /// CREATE SCHEMA.
  record CreateSchema(String name) implements OnAuxiliary {}

  /// CREATE EXTENSION.
  record CreateExtension(String name, String schema) implements OnAuxiliary {}

  /// CREATE TYPE ... AS ENUM.
  record CreateEnum(List<String> type, List<String> labels) implements OnAuxiliary {}

  /// CREATE DOMAIN.
  ///
  /// @param source the text of the base type
  record CreateDomain(
      List<String> name,
      TypeName base,
      String source,
      boolean isNullable,
      Optional<Statement.Term> initial,
      List<DomainCheck> checks)
      implements OnAuxiliary {}

  /// A check of a domain.
  record DomainCheck(Optional<String> name, Statement.Term condition) {}

  /// Requires that a name, if it exists, is that of a certain kind of object.
  ///
  /// @param isStrict whether a mismatch is an error through JDBC too
  record Expect(ObjectKind kind, List<String> name, boolean isStrict) implements SchemaAction {}

  /// ALTER TYPE ... ADD VALUE.
  record AddLabel(List<String> type, String label, boolean isBefore, Optional<String> neighbor)
      implements OnAuxiliary {}

  /// ALTER TYPE ... RENAME VALUE.
  record RenameLabel(List<String> type, String from, String to) implements OnAuxiliary {}

  /// ALTER TYPE ... RENAME TO, or SET SCHEMA, which gives a qualified name.
  record RenameType(List<String> type, List<String> to) implements OnAuxiliary {}

  /// DROP SCHEMA, DROP TYPE or DROP EXTENSION.
  record DropAuxiliary(ObjectKind kind, List<String> name, boolean cascades)
      implements OnAuxiliary {}

  /// OWNED BY a qualified column, or by NONE if the name is empty.
  record Own(List<String> column) implements OnSequence {}

  /// ALTER SEQUENCE with AS or MAXVALUE.
  ///
  /// @param isOfType whether the limit is that of a new type, which replaces only that of the old
  ///   type
  record SetMaximum(long most, boolean isOfType) implements OnSequence {}

  /// ALTER SEQUENCE ... RESTART, without a value.
  record Restart() implements OnSequence {}

  /// ADD GENERATED ... AS IDENTITY, with its options in H2's syntax.
  record AddIdentity(String column, boolean isAlways, String options) implements OnSequence {}

  /// SET GENERATED.
  record SetIdentity(String column, boolean isAlways) implements OnSequence {}

  /// DROP IDENTITY.
  record DropIdentity(String column, boolean ifExists) implements OnSequence {}

  /// The option SEQUENCE NAME of an identity column.
  record NameSequence(String column, List<String> name) implements OnSequence {}

  /// One table of DROP TABLE, which is checked before H2 drops it.
  record DropTable(List<String> name) implements SchemaAction {}

  /// DROP of a list of views, indexes or sequences.
  record DropRelations(ObjectKind kind, List<List<String>> names, boolean cascades)
      implements SchemaAction {}

  /// RENAME TO, or SET SCHEMA, which gives a qualified name.
  record Rename(ObjectKind kind, List<String> to) implements SchemaAction {}

  /// RENAME COLUMN.
  record RenameColumn(String from, String to) implements SchemaAction {}

  /// SET DEFAULT or DROP DEFAULT.
  record ChangeDefault(String column) implements SchemaAction {}

  /// DROP COLUMN.
  record DropColumn(String name, boolean ifExists, boolean cascades) implements SchemaAction {}

  /// The target of a new foreign key.
  record Reference(List<String> parent, List<String> columns) implements SchemaAction {}

  /// ADD UNIQUE or PRIMARY KEY with USING INDEX.
  record KeyFromIndex(String constraint, boolean isPrimary, String index) implements SchemaAction {}

  /// DEFERRABLE, of a new foreign key.
  record Defer(List<String> columns, List<String> parent, ConstraintTiming timing)
      implements SchemaAction {}

  /// A clause that places a new table.
  sealed interface OnPlacement extends SchemaAction {}

  /// TABLESPACE.
  record InTablespace(String name) implements OnPlacement {}

  /// The option `tablespace_column`.
  record PlaceRows(String column) implements OnPlacement {}

  /// The option `replicated`.
  record Replicate() implements OnPlacement {}

  /// TABLESPACE of CREATE INDEX, or USING INDEX TABLESPACE of a constraint.
  ///
  /// @param columns those of the constraint; empty for CREATE INDEX
  record PlaceIndex(String tablespace, List<String> columns) implements SchemaAction {}

  /// VALIDATE CONSTRAINT.
  record Validate(String constraint) implements SchemaAction {}

  /// A SET statement that H2 does not handle alone.
  sealed interface OnSession extends SchemaAction {}

  /// SET search_path.
  record SetSearchPath(List<String> schemas) implements OnSession {}

  /// An assignment to a variable, whose value may come from tables.
  record SetVariable() implements OnSession {}

  /// ISOLATION LEVEL, for the session or for one transaction.
  ///
  /// @param isStronger whether the level is above READ COMMITTED
  record SetIsolation(boolean isStronger, boolean isForSession) implements OnSession {}
}
