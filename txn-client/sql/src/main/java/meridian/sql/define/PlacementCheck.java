package meridian.sql.define;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement.ByColumn;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Tablespaces;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;

/// Refuses a schema change whose result would not be where the statement says, or would take values
/// out of their tablespace without saying so.
record PlacementCheck(DefinitionChange change) {
  void run(Catalog after) {
    for (TableDefinition table : after.all(TableDefinition.class)) {
      if (table.placement() instanceof ByColumn) {
        checkColumn(table);
        added(table).stream()
            .filter(index -> ByColumn.isGlobal(table, index))
            .forEach(index -> requireConsent(table, index));
      }
    }
    for (SchemaAction.PlaceIndex clause : clauses(SchemaAction.PlaceIndex.class)) {
      TableDefinition table = CatalogNames.table(after, change.subject());
      var tablespaces = new Tablespaces(after);
      if (tablespaces.number(clause.tablespace()) != table.placement().primary()
          || (table.placement() instanceof ByColumn && !isOfGlobalIndex(clause, table))) {
        throw SqlError.unsupported(
            "this tablespace for an index of %s (%s)"
                .formatted(table.name(), tablespaces.describe(table)),
            "omit it, since the index lives with the rows");
      }
    }
  }

  private <T extends SchemaAction> List<T> clauses(Class<T> kind) {
    return change.statement().actions(kind);
  }

  private void checkColumn(TableDefinition table) {
    Optional<ColumnDefinition> column =
        ByColumn.column(table).filter(one -> one.type().matches("CHARACTER VARYING(\\(\\d+\\))?"));
    Stream<String> named =
        clauses(SchemaAction.PlaceRows.class).stream().map(SchemaAction.PlaceRows::column);
    if (column.isEmpty()
        || (earlier(table).isEmpty() && !named.allMatch(column.get().name()::equalsIgnoreCase))) {
      throw new SqlError("42P16", ByColumn.keyRequirement(table.name()));
    }
  }

  /// A statement may change the name or the number of a table, but not both.
  private Optional<TableDefinition> earlier(TableDefinition table) {
    return change.before().table(table.number()).or(() -> change.before().table(table.name()));
  }

  /// Returns the indexes that hold other values, or hold them elsewhere, than any earlier one.
  private List<IndexDefinition> added(TableDefinition table) {
    Optional<TableDefinition> old = earlier(table);
    return table.indexes().stream()
        .filter(
            index ->
                old.isEmpty()
                    || old.get().indexes().stream()
                        .noneMatch(was -> continues(old.get(), was, table, index)))
        .toList();
  }

  private static boolean continues(
      TableDefinition old, IndexDefinition was, TableDefinition table, IndexDefinition index) {
    return (old.number() == table.number() && was.number() == index.number())
        || (columns(old, was).equals(columns(table, index))
            && was.computed().isPresent() == index.computed().isPresent()
            && ByColumn.isGlobal(old, was) == ByColumn.isGlobal(table, index));
  }

  private static List<String> columns(TableDefinition table, IndexDefinition index) {
    return folded(table.columnNames(index.places()));
  }

  private static List<String> folded(List<String> names) {
    return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
  }

  private void requireConsent(TableDefinition table, IndexDefinition index) {
    if (!change.allowsGlobalKeys()
        && clauses(SchemaAction.PlaceIndex.class).stream()
            .noneMatch(
                one ->
                    one.columns().isEmpty()
                        || folded(one.columns()).equals(columns(table, index)))) {
      throw new SqlError(
          "42P16",
          "a unique key of %s on (%s) would store its values outside their tablespaces: begin it with the plain column %s, or add %s pg_default"
              .formatted(
                  table.name(),
                  String.join(", ", columns(table, index)),
                  ByColumn.column(table).orElseThrow().name(),
                  index.isOfConstraint() ? "USING INDEX TABLESPACE" : "TABLESPACE"));
    }
  }

  private boolean isOfGlobalIndex(SchemaAction.PlaceIndex clause, TableDefinition table) {
    if (!clause.columns().isEmpty()) {
      String placing = ByColumn.column(table).orElseThrow().name();
      return !clause.columns().getFirst().equalsIgnoreCase(placing);
    }
    return table.indexes().stream()
        .filter(index -> earlier(table).flatMap(old -> old.index(index.number())).isEmpty())
        .allMatch(index -> ByColumn.isGlobal(table, index));
  }
}
