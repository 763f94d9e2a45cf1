package meridian.sql.engine.define;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.ConstraintTiming;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.TableAction;
import meridian.sql.syntax.TableElement;

/// Finds what an action of ALTER TABLE does to the table's partitions, and refuses one that would
/// make a partition differ from its parent. [Inheritance] adds the constraints, and [Dependencies]
/// the drops.
record PartitionActions(Draft draft) {
  /// Returns the action for each partition that needs one.
  Map<Long, TableAction> of(TableDefinition table, TableAction action) {
    check(table, action);
    var actions = new LinkedHashMap<Long, TableAction>();
    boolean needsAll =
        switch (action) {
          case TableAction.AddColumn _,
              TableAction.DropColumn _,
              TableAction.DropConstraint _,
              TableAction.AddConstraint(TableElement.Check _),
              TableAction.AlterColumn(_, TableAction.SetType _),
              TableAction.AlterColumn(_, TableAction.DropExpression _) ->
              true;
          case TableAction.AlterColumn(String name, TableAction.SetNotNull(boolean isNotNull)) ->
              !isNotNull
                  || draft.tree().leaves(table).stream()
                      .anyMatch(one -> Lookup.column(one, name).isNullable());
          default -> false;
        };
    for (TableDefinition partition : draft.tree().family(table).stream().skip(1).toList()) {
      if (draft.leavesPartitions && needsAll) {
        throw SqlState.INVALID_TABLE_DEFINITION.error(
            "this change must be made in the partitions too: leave ONLY out");
      }
      if (!draft.leavesPartitions || action instanceof TableAction.SetTiming) {
        forPartition(table, action, partition)
            .ifPresent(same -> actions.put(partition.number(), same));
      }
    }
    return actions;
  }

  private Optional<TableAction> forPartition(
      TableDefinition table, TableAction action, TableDefinition partition) {
    return switch (action) {
      case TableAction.AddColumn(var column, _)
          when column.value().orElse(null) instanceof TableElement.Identity ->
          throw SqlState.INVALID_TABLE_DEFINITION.error(
              "cannot recursively add identity column to table that has child tables");
      case TableAction.AddColumn(var column, _)
          when Lookup.findColumn(table, column.name()).isEmpty() ->
          Optional.of(action);
      case TableAction.AlterColumn(_, TableAction.SetType _),
          TableAction.AlterColumn(_, TableAction.SetDefault _),
          TableAction.AlterColumn(_, TableAction.SetNotNull _),
          TableAction.AlterColumn(_, TableAction.DropExpression _) ->
          Optional.of(action);
      case TableAction.SetTiming(String name, ConstraintTiming timing) ->
          PartitionTree.copyOf(table, Lookup.constraint(table, name), partition)
              .map(copy -> new TableAction.SetTiming(Names.of(copy), timing));
      case TableAction.EnableTrigger(Optional<String> name, _, _)
          when name.map(one -> draft.lookup().trigger(table, one).source().isForEachRow())
              .orElse(true) ->
          Optional.of(action);
      default -> Optional.empty();
    };
  }

  private void check(TableDefinition table, TableAction action) {
    Optional<TableDefinition> parent = draft.tree().parent(table);
    switch (action) {
      case TableAction.AddColumn _ when parent.isPresent() ->
          throw SqlState.WRONG_OBJECT_TYPE.error("cannot add column to a partition");
      case TableAction.DropColumn(String name, _, _) -> requireFree(table, name);
      case TableAction.AlterColumn(String name, TableAction.SetType _) -> requireFree(table, name);
      case TableAction.AlterColumn(String name, TableAction.DropExpression _)
          when parent.isPresent() ->
          requireFree(table, name);
      case TableAction.AlterColumn(String name, TableAction.SetNotNull(boolean isNotNull))
          when !isNotNull
              && parent.filter(one -> !Lookup.column(one, name).isNullable()).isPresent() ->
          throw SqlState.INVALID_TABLE_DEFINITION.error(
              "column \"%s\" is marked NOT NULL in parent table", name);
      case TableAction.DropConstraint(String name, _, _) when isInherited(table, name) ->
          throw SqlState.INVALID_TABLE_DEFINITION.error(
              "cannot drop inherited constraint \"%s\" of relation \"%s\"", name, table.name());
      case TableAction.SetTiming(String name, _) when isInherited(table, name) ->
          throw SqlError.unsupported(
              "altering the inherited constraint " + name, "alter that of the partitioned table");
      case TableAction.AddConstraint(TableElement.KeyOfIndex _) when table.isPartitioned() ->
          throw SqlState.FEATURE_NOT_SUPPORTED.error(
              "ADD CONSTRAINT USING INDEX is not supported on partitioned tables");
      case TableAction.AddConstraint(TableElement.Key key)
          when key.isPrimary() && draft.leavesPartitions ->
          key.columns()
              .forEach(
                  name ->
                      of(
                          table,
                          new TableAction.AlterColumn(name, new TableAction.SetNotNull(true))));
      default -> {}
    }
  }

  private boolean isInherited(TableDefinition table, String constraint) {
    return Lookup.findConstraint(table, constraint)
        .flatMap(one -> draft.tree().original(table, one))
        .isPresent();
  }

  /// Requires that a column is neither inherited nor in a partition key.
  private void requireFree(TableDefinition table, String column) {
    if (Lookup.findColumn(table, column).isPresent()
        && (table.isPartition()
            || draft.tree().family(table).stream()
                .flatMap(one -> one.partitioning().terms().stream())
                .anyMatch(sql -> StoredTexts.reads(sql, column)))) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "cannot change column \"%s\", because it is inherited or part of a partition key",
          column);
    }
  }
}
