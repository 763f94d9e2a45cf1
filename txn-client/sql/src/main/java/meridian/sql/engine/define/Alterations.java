package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SequenceOptions;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TableAction;
import meridian.sql.syntax.TableAction.AddColumn;
import meridian.sql.syntax.TableAction.AddConstraint;
import meridian.sql.syntax.TableAction.AddIdentity;
import meridian.sql.syntax.TableAction.AlterColumn;
import meridian.sql.syntax.TableAction.ColumnChange;
import meridian.sql.syntax.TableAction.DropColumn;
import meridian.sql.syntax.TableAction.DropConstraint;
import meridian.sql.syntax.TableAction.DropExpression;
import meridian.sql.syntax.TableAction.DropIdentity;
import meridian.sql.syntax.TableAction.EnableTrigger;
import meridian.sql.syntax.TableAction.PlaceRows;
import meridian.sql.syntax.TableAction.SetDefault;
import meridian.sql.syntax.TableAction.SetIdentity;
import meridian.sql.syntax.TableAction.SetNotNull;
import meridian.sql.syntax.TableAction.SetTiming;
import meridian.sql.syntax.TableAction.SetType;
import meridian.sql.syntax.TableAction.Tune;
import meridian.sql.syntax.TableAction.TuneColumn;
import meridian.sql.syntax.TableAction.Validate;
import meridian.sql.syntax.TableElement;

/// Carries out the actions of ALTER TABLE.
record Alterations(Draft draft) {
  /// PostgreSQL carries out the actions of one statement in this order.
  private enum Pass {
    DROP,
    TYPE,
    ADD_COLUMN,
    NOT_NULL,
    KEY,
    OTHER_CONSTRAINT,
    REST
  }

  void apply(SchemaStatement.AlterTable statement) {
    Optional<Names.Entry> entry =
        draft
            .lookup()
            .optional(statement.ifExists(), () -> draft.lookup().relation(statement.name()));
    if (entry.isEmpty()) {
      return;
    }
    for (TableAction action : statement.actions()) {
      if (action instanceof Tune(var tuning)) {
        new Tunings(draft).check(statement.name(), tuning);
      }
    }
    if (!statement.actions().stream().allMatch(Tune.class::isInstance)) {
      applyInPasses(statement, entry.get());
    }
    new Tunings(draft).recordLogging(statement);
  }

  private void applyInPasses(SchemaStatement.AlterTable statement, Names.Entry entry) {
    if (Lookup.kindOf(entry) == Kind.VIEW
        && statement.actions().getFirst() instanceof AlterColumn(_, ColumnChange change)
        && (change instanceof SetDefault
            || change instanceof AddIdentity
            || change instanceof SetIdentity
            || change instanceof DropIdentity)) {
      throw SqlError.unsupported(
          "a default or an identity in a view", "give it to the column of the table");
    }
    long table = draft.lookup().table(statement.name()).number();
    draft.requireSettled(draft.table(table), "ALTER TABLE");
    draft.leavesPartitions = statement.isOnly();
    var added = new ArrayList<TableAction>();
    for (Pass pass : Pass.values()) {
      List<TableAction> actions =
          Relation.concat(added, statement.actions()).stream()
              .filter(action -> pass(action) == pass)
              .toList();
      for (TableAction action : actions) {
        Map<Long, TableAction> below = new PartitionActions(draft).of(draft.table(table), action);
        apply(table, action, added);
        below.forEach(
            (partition, same) -> apply(partition, inherited(same, table), new ArrayList<>()));
      }
      if (pass == Pass.TYPE && !actions.isEmpty()) {
        draft
            .tree()
            .family(draft.table(table))
            .forEach(one -> new TypeChanges(draft).recheck(one.number()));
      }
    }
  }

  /// A partition's new column has the default that the parent's has got, such as that of a serial.
  private TableAction inherited(TableAction action, long parent) {
    TableDefinition table = draft.table(parent);
    return action instanceof AddColumn(var column, _)
        ? new AddColumn(
            TableTemplate.ofParent(draft, table).column(Lookup.column(table, column.name())), false)
        : action;
  }

  private static Pass pass(TableAction action) {
    return switch (action) {
      case DropColumn _, DropConstraint _ -> Pass.DROP;
      case AddColumn _ -> Pass.ADD_COLUMN;
      case AddConstraint(TableElement.Key _), AddConstraint(TableElement.KeyOfIndex _) -> Pass.KEY;
      case AddConstraint _ -> Pass.OTHER_CONSTRAINT;
      case AlterColumn(_, ColumnChange change) ->
          switch (change) {
            case DropIdentity _, DropExpression _ -> Pass.DROP;
            case SetDefault(var expression) ->
                expression.isEmpty() ? Pass.DROP : Pass.OTHER_CONSTRAINT;
            case SetNotNull(boolean isNotNull) -> isNotNull ? Pass.NOT_NULL : Pass.DROP;
            case SetType _ -> Pass.TYPE;
            case AddIdentity _ -> Pass.OTHER_CONSTRAINT;
            case SetIdentity _, TuneColumn _ -> Pass.REST;
          };
      case Validate _, SetTiming _, EnableTrigger _, PlaceRows _, Tune _ -> Pass.REST;
    };
  }

  /// @param added receives the constraints of a new column, which belong to later passes
  private void apply(long number, TableAction action, List<TableAction> added) {
    TableDefinition table = draft.table(number);
    switch (action) {
      case AddColumn(TableElement.Column column, boolean ifNotExists) -> {
        if (Lookup.findColumn(table, column.name()).isPresent()) {
          draft.failUnless(
              ifNotExists,
              SqlState.DUPLICATE_COLUMN.error(
                  "column \"%s\" of relation \"%s\" already exists", column.name(), table.name()));
        } else {
          new Columns(draft).add(number, column);
          column.constraints().forEach(one -> added.add(new AddConstraint(one)));
        }
      }
      case DropColumn(String name, boolean ifExists, boolean cascades) ->
          draft
              .lookup()
              .optional(ifExists, () -> Lookup.column(table, name))
              .ifPresent(
                  column ->
                      new Drops(draft)
                          .drop(List.of(new Part.Column(number, column.place())), cascades));
      case AddConstraint(TableElement.Constraint constraint) ->
          new Constraints(draft).add(number, constraint);
      case DropConstraint(String name, boolean ifExists, boolean cascades) ->
          draft
              .lookup()
              .optional(ifExists, () -> Lookup.constraint(table, name))
              .ifPresent(
                  found ->
                      new Drops(draft)
                          .drop(List.of(new Part.Constraint(number, found.name())), cascades));
      case PlaceRows(String column) -> new Placements(draft).placeRows(table, column);
      case Validate(String name) -> {
        ConstraintDefinition found = Lookup.constraint(table, name);
        if (found instanceof ConstraintDefinition.Unique) {
          throw SqlState.WRONG_OBJECT_TYPE.error(
              "constraint \"%s\" is not a foreign key or check constraint", name);
        }
        draft.put(table.mapConstraints(one -> one.equals(found) ? one.valid(true) : one));
      }
      case SetTiming(String name, ConstraintTiming timing) -> {
        if (!(Lookup.constraint(table, name) instanceof ConstraintDefinition.ForeignKey key)) {
          throw SqlState.WRONG_OBJECT_TYPE.error(
              "constraint \"%s\" is not a foreign key constraint", name);
        }
        draft.put(table.mapConstraints(one -> one.equals(key) ? key.timed(timing) : one));
      }
      case EnableTrigger(Optional<String> name, boolean isEnabled, _) ->
          name.map(one -> List.of(draft.lookup().trigger(table, one)))
              .orElseGet(() -> draft.lookup().triggers(table))
              .forEach(trigger -> draft.put(trigger.with(trigger.table(), isEnabled)));
      case AlterColumn(String name, ColumnChange change) ->
          apply(table, Lookup.column(table, name), change);
      case Tune _ -> {}
    }
  }

  private void apply(TableDefinition table, ColumnDefinition column, ColumnChange change) {
    long number = table.number();
    switch (change) {
      case SetType type -> new TypeChanges(draft).apply(table, column, type);
      case SetDefault(Optional<String> expression) -> {
        if (column.filling() instanceof Filling.Identity
            || column.filling() instanceof Filling.Generated) {
          throw SqlState.SYNTAX_ERROR.error(
              "column \"%s\" is an identity or a generated column", column.name());
        }
        expression.ifPresentOrElse(
            sql -> new Columns(draft).setDefault(number, column, sql),
            () -> draft.put(table.with(column.with(new Filling.Nothing()).withoutOnUpdate())));
      }
      case SetNotNull(boolean isNotNull) -> {
        if (!isNotNull && column.filling() instanceof Filling.Identity) {
          throw SqlState.SYNTAX_ERROR.error("column \"%s\" is an identity column", column.name());
        }
        if (!isNotNull
            && table
                .primaryKey()
                .filter(key -> key.places().contains(column.place()))
                .isPresent()) {
          throw SqlState.INVALID_TABLE_DEFINITION.error(
              "column \"%s\" is in a primary key", column.name());
        }
        draft.put(table.with(column.nullable(!isNotNull)));
      }
      case AddIdentity(TableElement.Identity identity) -> {
        new Columns(draft).addIdentity(number, column, identity);
        if (column.isNullable() || !(column.filling() instanceof Filling.Nothing)) {
          throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
              "column \"%s\" must be NOT NULL, and have no default or identity, before identity can be added",
              column.name());
        }
      }
      case SetIdentity(Optional<Boolean> isAlways, SequenceOptions options) -> {
        if (!(column.filling() instanceof Filling.Identity old)) {
          throw lacks(column, "an identity column");
        }
        draft.put(
            table.with(
                column.with(
                    new Filling.Identity(old.sequence(), isAlways.orElse(old.isAlways())))));
        new SequenceEdits(draft)
            .alter((Definition.Sequence) draft.stored().get(old.sequence()), options);
      }
      case DropIdentity(boolean ifExists) -> {
        if (column.filling() instanceof Filling.Identity old) {
          draft.put(table.with(column.with(new Filling.Nothing())));
          new Drops(draft).drop(List.of(new Part.Whole(old.sequence())), false);
        } else {
          draft.failUnless(ifExists, lacks(column, "an identity column"));
        }
      }
      case DropExpression(boolean ifExists) -> {
        if (column.filling() instanceof Filling.Generated) {
          draft.put(table.with(column.with(new Filling.Nothing())));
        } else {
          draft.failUnless(ifExists, lacks(column, "a stored generated column"));
        }
      }
      case TuneColumn(boolean isOfToast) -> {
        if (isOfToast) {
          new Tunings(draft).requireVariableLength(column);
        }
      }
    }
  }

  private static SqlError lacks(ColumnDefinition column, String kind) {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "column \"%s\" is not %s", column.name(), kind);
  }
}
