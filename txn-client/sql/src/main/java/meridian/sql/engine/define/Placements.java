package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.Placement.ByColumn;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.PlacementClause;
import meridian.sql.syntax.SqlError;

/// Chooses where a table is, and refuses a change whose result would not be where the statement
/// says, or would take values out of their tablespace without saying so.
record Placements(Draft draft) {
  Placement ofNewTable(List<PlacementClause> clauses, boolean isMaterializedView) {
    if (clauses.size() > 1) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "a table takes only one placement: omit the others");
    }
    var tablespaces = new Tablespaces(draft.stored());
    Placement placement =
        switch (clauses.isEmpty()
            ? new PlacementClause.InTablespace(
                defaultTablespace().orElse(Definition.Tablespace.DEFAULT_NAME))
            : clauses.getFirst()) {
          case PlacementClause.InTablespace(String name) ->
              Placement.Copies.in(tablespaces.number(name));
          case PlacementClause.Replicate() -> tablespaces.replicated();
          case PlacementClause.PlaceRows(String column) -> {
            draft.placingColumn = Optional.of(column);
            yield tablespaces.byColumn();
          }
        };
    if (isMaterializedView && !placement.isDefault()) {
      throw SqlError.unsupported("a materialized view in a tablespace", "use pg_default");
    }
    return placement;
  }

  /// Copies each row of an existing table to the tablespace that a column names.
  void placeRows(TableDefinition table, String column) {
    if (!(table.placement() instanceof Placement.Copies copies)) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "the rows of %s are already placed by a column: copy them to a new table", table.name());
    }
    if (!copies.filling().isEmpty()) {
      throw SqlState.OBJECT_IN_USE.error(
          "%s is being moved: finish that first, by repeating its statement", table.name());
    }
    if (table.isTemporary() || table.isMaterializedView() || !table.deferrableKeys().isEmpty()) {
      throw SqlError.unsupported(
          "tablespace_column for a temporary table, a materialized view or a table with a deferrable key",
          "copy the rows to a new table");
    }
    draft.placingColumn = Optional.of(column);
    TableDefinition placed =
        Completion.afresh(table, false).placed(new Tablespaces(draft.stored()).byColumn());
    draft.put(placed);
    checkTable(placed);
    placed.indexes().forEach(index -> checkIndex(placed, index, Optional.empty()));
    var _ = draft.copy(table.number());
  }

  private Optional<String> defaultTablespace() {
    return draft.context.setting("default_tablespace").filter(name -> !name.isEmpty());
  }

  void checkTable(TableDefinition table) {
    if (table.placement() instanceof ByColumn
        && ByColumn.column(table)
            .filter(column -> column.type().matches("CHARACTER VARYING(\\(\\d+\\))?"))
            .filter(column -> draft.placingColumn.map(column.name()::equals).orElse(true))
            .isEmpty()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error("%s", ByColumn.keyRequirement(table.name()));
    }
  }

  /// @param table a table that has the new index
  void checkIndex(TableDefinition table, IndexDefinition index, Optional<String> tablespace) {
    checkTable(table);
    var tablespaces = new Tablespaces(draft.stored());
    boolean isGlobal = ByColumn.isGlobal(table, index);
    if (tablespace.isPresent()
        && (tablespaces.number(tablespace.get()) != table.placement().primary()
            || (table.placement() instanceof ByColumn && !isGlobal))) {
      throw SqlError.unsupported(
          "this tablespace for an index of %s (%s)"
              .formatted(table.name(), tablespaces.describe(table)),
          "omit it, since the index lives with the rows");
    }
    if (isGlobal
        && tablespace
            .or(this::defaultTablespace)
            .filter(Definition.Tablespace.DEFAULT_NAME::equalsIgnoreCase)
            .isEmpty()) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "a unique key of %s on (%s) would store its values outside their tablespaces: begin it with the plain column %s, or add %s pg_default",
          table.name(),
          String.join(", ", table.columnNames(index.places())),
          ByColumn.column(table).orElseThrow().name(),
          index.isOfConstraint() ? "USING INDEX TABLESPACE" : "TABLESPACE");
    }
  }
}
