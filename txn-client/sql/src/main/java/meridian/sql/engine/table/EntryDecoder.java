package meridian.sql.engine.table;

import java.util.List;
import java.util.Optional;
import meridian.model.Value;
import meridian.sql.codec.TupleReader;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// Takes columns from the entries of a secondary index, so that their rows need not be read. An
/// entry has the index's columns in its key, and those of the primary key in its value.
///
/// A transaction then validates only the entries. That suffices, because every change of one of
/// these columns replaces the row's entry.
record EntryDecoder(Tuple key, Tuple value, List<Integer> columns) {
  /// The elements with which a key or a value begins.
  ///
  /// @param positions for each, the column of the table that it holds
  record Tuple(List<Integer> positions, List<Field> fields) {
    private boolean has(int position) {
      int element = positions.indexOf(position);
      return element >= 0 && isExact(fields.get(element));
    }

    private static boolean isExact(Field field) {
      return field.type().hasExactKeys(field.modifier());
    }

    private void read(Value bytes, List<Integer> columns, @Nullable Object[] row) {
      var in = new TupleReader(bytes.unsafeBytes());
      for (int i = 0; i < positions.size(); i++) {
        int index = columns.indexOf(positions.get(i));
        Field field = fields.get(i);
        if (index < 0 || !isExact(field)) {
          in.skip();
        } else if (!in.skipIfNull()) {
          row[index] = field.type().loadKey(in, field.modifier());
        }
      }
    }
  }

  /// Returns empty unless the entries have the exact values of all the columns.
  static Optional<EntryDecoder> of(Tuple key, Tuple value, List<Integer> columns) {
    return Optional.of(new EntryDecoder(key, value, columns))
        .filter(_ -> columns.stream().allMatch(one -> key.has(one) || value.has(one)));
  }

  /// @param suffix the entry's value
  /// @param keys the entry's key, without the prefix of its index
  @Nullable Object[] decode(Value suffix, Value keys) {
    @Nullable Object[] row = new Object[columns.size()];
    key.read(keys, columns, row);
    value.read(suffix, columns, row);
    return row;
  }
}
