package meridian.sql.engine.tree;

import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// The relatives of a table that is partitioned, or a partition, or both. Each relative has the
/// same columns, but perhaps in another order.
public interface Partitions {
  /// @param positions for each visible column of the table, its position in the relative
  record Relative(ChangeableTable table, List<Integer> positions) {
    /// Returns one of the table's rows as a row of the relative.
    public @Nullable Object[] convert(@Nullable Object[] row) {
      return over(new Object[table.description().columns().size()], row);
    }

    /// Like [#convert], but keeps the hidden columns of the relative's row.
    public @Nullable Object[] over(@Nullable Object[] old, @Nullable Object[] row) {
      @Nullable Object[] converted = old.clone();
      for (int i = 0; i < positions.size(); i++) {
        converted[positions.get(i)] = row[i];
      }
      return converted;
    }

    /// Returns one of the relative's rows as a row of a table with so many columns.
    public @Nullable Object[] convertBack(@Nullable Object[] row, int width) {
      @Nullable Object[] converted = new Object[width];
      for (int i = 0; i < positions.size(); i++) {
        converted[i] = row[positions.get(i)];
      }
      return converted;
    }

    /// Converts positions in the table, which may include [ChangeableTable#VERSION].
    public List<Integer> convert(List<Integer> columns) {
      return columns.stream()
          .map(one -> one == ChangeableTable.VERSION ? one : positions.get(one))
          .toList();
    }

    public long number() {
      return table.description().definition().number();
    }
  }

  /// The partitions that have its rows, by their numbers and in the order of their bounds.
  SequencedMap<Long, Relative> leaves();

  /// From the parent upwards.
  List<Relative> ancestors();

  /// Returns the one of its [#leaves] whose bounds admit a row.
  Optional<Relative> route(@Nullable Object[] row, Context context);

  /// Whether its own bound, and those of its ancestors, admit a row.
  boolean admits(@Nullable Object[] row, Context context);

  /// Returns a test of a value, which fails if these bounds admit no row for which `column operator
  /// value` holds. It is empty if the bounds do not restrict that column.
  ///
  /// @param operator one of `=`, `<`, `<=`, `>` and `>=`
  Optional<Predicate<Object>> mayHold(int position, String operator);
}
