package meridian.sql.syntax;

import java.util.Optional;

/// An action of ALTER TABLE.
public sealed interface TableAction {
  /// ADD COLUMN.
  record AddColumn(TableElement.Column column, boolean ifNotExists) implements TableAction {}

  /// DROP COLUMN.
  record DropColumn(String name, boolean ifExists, boolean cascades) implements TableAction {}

  /// ADD with a constraint.
  record AddConstraint(TableElement.Constraint constraint) implements TableAction {}

  /// DROP CONSTRAINT.
  record DropConstraint(String name, boolean ifExists, boolean cascades) implements TableAction {}

  /// VALIDATE CONSTRAINT.
  record Validate(String name) implements TableAction {}

  /// ALTER CONSTRAINT.
  record SetTiming(String name, ConstraintTiming timing) implements TableAction {}

  /// ENABLE TRIGGER or DISABLE TRIGGER, of all triggers if it names none.
  ///
  /// @param isAll whether it says ALL, which includes the triggers behind foreign keys
  record EnableTrigger(Optional<String> name, boolean isEnabled, boolean isAll)
      implements TableAction {}

  /// `SET (tablespace_column = ...)`
  record PlaceRows(String column) implements TableAction {}

  /// An action on the table's owner, storage or statistics, which has no effect.
  record Tune(Tuning tuning) implements TableAction {}

  /// ALTER COLUMN.
  record AlterColumn(String name, ColumnChange change) implements TableAction {}

  /// What ALTER COLUMN does.
  sealed interface ColumnChange {}

  /// TYPE.
  record SetType(TypeName type, Optional<String> collation, Optional<String> using)
      implements ColumnChange {}

  /// SET DEFAULT, or without an expression, DROP DEFAULT.
  record SetDefault(Optional<String> expression) implements ColumnChange {}

  /// SET NOT NULL or DROP NOT NULL.
  record SetNotNull(boolean isNotNull) implements ColumnChange {}

  /// ADD GENERATED ... AS IDENTITY.
  record AddIdentity(TableElement.Identity identity) implements ColumnChange {}

  /// SET GENERATED, RESTART and the options of an identity's sequence.
  record SetIdentity(Optional<Boolean> isAlways, SequenceOptions options) implements ColumnChange {}

  /// DROP IDENTITY.
  record DropIdentity(boolean ifExists) implements ColumnChange {}

  /// DROP EXPRESSION.
  record DropExpression(boolean ifExists) implements ColumnChange {}

  /// A change of the column's storage or statistics, which has no effect.
  ///
  /// @param isOfToast whether it applies only to a type of variable length
  record TuneColumn(boolean isOfToast) implements ColumnChange {}
}
