package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.syntax.Token;

/// Changes the type of a column whose values must be re-encoded. The change adds a temporary
/// generated column of the new type, called the guard. Once every row has a value for the guard,
/// the original column is redefined to use the guard's position in the stored row.
final class ShadowColumn {
  private ShadowColumn() {}

  /// Returns whether a column can be converted online. It must not be a generated or identity
  /// column, nor part of the row key or of a foreign key, which depend on its encoding. If the
  /// conversion can change the results of expressions, no CHECK constraint or generated column may
  /// use the column either.
  static boolean isPossible(Catalog stored, SchemaChangeRequirement.Converted change) {
    var table = (TableDefinition) stored.get(change.table());
    ColumnDefinition column = table.columnAt(change.place());
    boolean isKey =
        table.index(IndexDefinition.ROWS).stream()
            .anyMatch(rows -> rows.places().contains(change.place()));
    boolean isPlain =
        column.filling() instanceof Filling.Nothing || column.filling() instanceof Filling.Default;
    return isPlain
        && !isKey
        && !isInForeignKey(stored, table, change.place())
        && (change.keepsValues() || !isInExpression(table, column));
  }

  private static boolean isInForeignKey(Catalog stored, TableDefinition table, int place) {
    return table.constraints(ConstraintDefinition.ForeignKey.class).stream()
            .anyMatch(key -> key.places().contains(place))
        || stored.all(TableDefinition.class).stream()
            .anyMatch(child -> child.references(table.number(), place));
  }

  private static boolean isInExpression(TableDefinition table, ColumnDefinition column) {
    String name = Token.quoted(column.name());
    return table.constraints(ConstraintDefinition.Check.class).stream()
            .anyMatch(check -> check.expression().contains(name))
        || table.visibleColumns().stream()
            .anyMatch(
                one ->
                    one.filling() instanceof Filling.Generated(String expression)
                        && expression.contains(name));
  }

  /// Whether the temporary column `guard` holds the values that a session in the given time zone
  /// would compute.
  static boolean isForZone(
      TableDefinition table, SchemaChangeRequirement.Converted change, String guard, String zone) {
    return table.columnNamed(guard).orElseThrow().comment().equals(comment(change, zone));
  }

  /// Returns the temporary column's comment. A conversion to a date or time can depend on the time
  /// zone, so the comment then records the zone that all writers must use.
  private static String comment(SchemaChangeRequirement.Converted change, String zone) {
    return change.type().startsWith("TIME") || change.type().equals("DATE") ? zone : "";
  }

  /// Returns the table with a temporary generated column, named `guard`, that holds the converted
  /// values.
  static TableDefinition added(
      TableDefinition table, SchemaChangeRequirement.Converted change, String guard, String zone) {
    var shadow =
        new ColumnDefinition(
            guard,
            table.placesUsed(),
            change.type(),
            true,
            new Filling.Generated(Token.quoted(table.columnAt(change.place()).name())),
            Optional.empty(),
            comment(change, zone),
            Optional.empty(),
            ColumnDeclaration.NONE);
    return table.withColumns(Stream.concat(table.columns().stream(), Stream.of(shadow)).toList());
  }

  /// Returns the target table with the column moved to its guard's stored position. The indexes on
  /// the column get new numbers, so they must be rebuilt.
  static TableDefinition swapped(
      TableDefinition wanted, SchemaChangeRequirement.Converted change, String guard) {
    int place = wanted.columnNamed(guard).orElseThrow().place();
    UnaryOperator<List<Integer>> moved =
        places -> places.stream().map(one -> one == change.place() ? place : one).toList();
    TableDefinition table =
        wanted.withColumns(
            wanted.columns().stream()
                .filter(column -> column.place() != place)
                .map(column -> column.place() == change.place() ? at(column, place) : column)
                .toList());
    for (IndexDefinition index : wanted.indexes()) {
      if (index.places().contains(change.place())) {
        table =
            table.replacing(
                index,
                new IndexDefinition(
                    table.indexesUsed() + 1,
                    index.name(),
                    index.kind(),
                    moved.apply(index.places()),
                    index.isOfConstraint(),
                    false,
                    index.computed(),
                    index.declared()));
      }
    }
    return table.mapConstraints(
        constraint ->
            constraint instanceof ConstraintDefinition.Unique unique
                ? new ConstraintDefinition.Unique(
                    unique.name(), moved.apply(unique.places()), unique.index(), unique.isPrimary())
                : constraint);
  }

  /// Moves a column to a new stored position. Every row has been rewritten since that position was
  /// added, so the default for older rows is dropped.
  private static ColumnDefinition at(ColumnDefinition column, int place) {
    return new ColumnDefinition(
        column.name(),
        place,
        column.type(),
        column.isNullable(),
        column.filling(),
        column.onUpdate(),
        column.comment(),
        Optional.empty(),
        column.declared());
  }
}
