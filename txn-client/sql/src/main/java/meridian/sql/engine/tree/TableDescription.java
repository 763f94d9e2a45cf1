package meridian.sql.engine.tree;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import org.jspecify.annotations.Nullable;

/// A stored table with the engine's types and bound expressions.
///
/// A row is an array with one value for each of the `columns`. In every expression, the number of a
/// [Scalar.Column] is its position in that array.
///
/// @param rowType the table's name and its visible columns
/// @param columns the visible columns, followed by the hidden ones of an unfinished schema change
/// @param rules what only changes need. If it fails, the table can still be read.
/// @param partitions present if it is partitioned, or a partition
public record TableDescription(
    TableDefinition definition,
    String schema,
    RecordType rowType,
    List<Column> columns,
    Supplier<Rules> rules,
    Optional<Partitions> partitions) {

  /// A column, whose type and modifier decide its encoding.
  public record Column(ColumnDefinition stored, Field field) {}

  /// The expressions of a table. The values for a column already have its type and modifier.
  ///
  /// @param defaults by position, including those of identity columns and of domains
  /// @param generated the generated columns by position
  /// @param checks in the order in which they are checked, which is that of their names
  /// @param indexes the partial and expression indexes that have entries, by their numbers
  /// @param triggers the enabled triggers, in the order of their names
  /// @param updates what an update sets without naming it
  public record Rules(
      Map<Integer, Scalar> defaults,
      Map<Integer, Scalar> generated,
      List<Check> checks,
      Map<Integer, ComputedIndex> indexes,
      List<Trigger> triggers,
      List<OnUpdate> updates) {
    public static final Rules NONE =
        new Rules(Map.of(), Map.of(), List.of(), Map.of(), List.of(), List.of());
  }

  /// The value that a column gets whenever other columns of its row change. Only a definition of
  /// the formats 1 to 4 can have one.
  public record OnUpdate(int position, Function<Context, @Nullable Object> value) {}

  /// A CHECK constraint.
  public record Check(String name, Scalar condition) {}

  /// The keys of an index, and the condition for a row to have an entry.
  public record ComputedIndex(List<Scalar> keys, Optional<Scalar> predicate) {}

  public String name() {
    return rowType.name();
  }

  /// Returns the name of a constraint without the suffix that makes its stored name unique.
  public static String shownName(String constraint) {
    return constraint.replaceFirst("#\\d+$", "");
  }

  /// Returns the name of the constraint that an index enforces, or else its own.
  public String shownName(IndexDefinition index) {
    return definition.constraints(ConstraintDefinition.Unique.class).stream()
        .filter(key -> key.index() == index.number() && !key.isImplied())
        .map(key -> shownName(key.name()))
        .findFirst()
        .orElse(index.name());
  }

  /// Returns the position in a row of the column that has a stored place.
  public int position(int place) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).stored().place() == place) {
        return i;
      }
    }
    throw new IllegalArgumentException("table " + name() + " has no column " + place);
  }

  public List<Integer> positions(List<Integer> places) {
    return places.stream().map(this::position).toList();
  }

  /// Returns the expression that reads a column of a row.
  public Scalar.Column reference(int position) {
    return new Scalar.Column(position, columns.get(position).field());
  }
}
