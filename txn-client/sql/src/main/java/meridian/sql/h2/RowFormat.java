package meridian.sql.h2;

import java.util.Arrays;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.Placement;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.value.DataType;

/// Encodes a table's rows as key-value pairs.
///
/// A row's key ends with its primary key, or with a generated row number if there is none. Its
/// value holds all columns, ordered by stored position.
public final class RowFormat {
  private static final int ROW_BYTES = 80;
  private static final int SMALL_VALUE_BYTES = 32;

  /// The overhead of a text, of bytes or of a decimal number.
  private static final int LARGE_VALUE_BYTES = 100;

  private final KvTable table;
  private final TableStorageLayout layout;

  /// The prefix of all keys of the table.
  private final byte[] prefix;

  /// The column at each position of a stored row; -1 for a dropped column.
  private final int[] columnAt;

  private final Optional<RowHomes> homes;
  private final boolean hasArrays;

  /// The memory of a decoded row, apart from the contents of its values.
  private final int fixedBytes;

  RowFormat(KvTable table, TableStorageLayout layout) {
    this.table = table;
    this.layout = layout;
    this.prefix = layout.keys().prefix(layout.placement().primary()).unsafeBytes();
    this.homes =
        layout.placement() instanceof Placement.ByColumn byColumn
            ? Optional.of(new RowHomes(table, byColumn))
            : Optional.empty();
    this.columnAt = new int[layout.placesUsed()];
    Arrays.fill(columnAt, -1);
    for (int i = 0; i < layout.places().length; i++) {
      columnAt[layout.places()[i]] = i;
    }
    int[] types =
        Arrays.stream(table.getColumns()).mapToInt(one -> one.getType().getValueType()).toArray();
    this.hasArrays = Arrays.stream(types).anyMatch(type -> type == org.h2.value.Value.ARRAY);
    this.fixedBytes =
        ROW_BYTES
            + Arrays.stream(types)
                .map(
                    type ->
                        DataType.getDataType(type).supportsPrecision
                            ? LARGE_VALUE_BYTES
                            : SMALL_VALUE_BYTES)
                .sum();
  }

  byte[] prefix() {
    return prefix;
  }

  /// Returns the suffix of a row's key: its encoded primary key or row number.
  public byte[] suffix(SearchRow row) {
    Optional<KvIndex> primary = table.primary();
    var out = new TupleWriter();
    if (primary.isEmpty()) {
      return out.integer(row.getKey()).toBytes();
    }
    for (Column column : primary.get().getColumns()) {
      RowCodec.writeKey(out, row.getValue(column.getColumnId()), column.getType(), table.session());
    }
    return out.toBytes();
  }

  /// Returns the full row key for a suffix.
  public Key key(byte[] suffix) {
    Key key =
        Key.wrap(new TupleWriter().raw(prefix).integer(IndexDefinition.ROWS).raw(suffix).toBytes());
    return homes.isPresent() ? homes.get().locate(key, suffix) : key;
  }

  /// Present if the table's rows are placed by a column.
  Optional<RowHomes> homes() {
    return homes;
  }

  public Value encode(Row row) {
    var out = new TupleWriter();
    if (table.primary().isEmpty()) {
      out.integer(row.getKey());
    }
    for (int column : columnAt) {
      if (column < 0) {
        out.nullValue();
      } else {
        RowCodec.writeRow(out, row.getValue(column), table.getColumn(column).getType());
      }
    }
    return Value.wrap(out.toBytes());
  }

  /// Decodes a stored row.
  ///
  /// @throws IllegalArgumentException if the value is not a valid row
  public Row decode(Value value) {
    var in = new TupleReader(value.unsafeBytes());
    boolean isNumbered = table.primary().isEmpty();
    long number = isNumbered ? in.integer() : 0;
    var values = new org.h2.value.Value[layout.places().length];
    for (int column : columnAt) {
      if (column < 0) {
        if (!in.isAtEnd()) {
          in.skip();
        }
      } else {
        // A row that ends before this column was written before the column was added.
        values[column] = in.isAtEnd() ? added(column) : read(column, in);
      }
    }
    Row row = table.createRow(values, SearchRow.MEMORY_CALCULATE);
    row.setKey(isNumbered ? number : identity(row));
    return row;
  }

  /// Like [#decode], but only finds the columns. Reading one fails if it has the wrong type.
  Row decodeLazily(Value value) {
    if (hasArrays) {
      return decode(value); // their size in memory cannot be told from their bytes
    }
    var in = new TupleReader(value.unsafeBytes());
    var starts = new int[layout.places().length];
    var row = new LazyRow(this, value.unsafeBytes(), starts);
    if (table.primary().isEmpty()) {
      row.setKey(in.integer());
    }
    for (int column : columnAt) {
      if (column >= 0) {
        starts[column] = in.isAtEnd() ? LazyRow.ABSENT : in.position();
      }
      if (!in.isAtEnd()) {
        in.skip();
      }
    }
    return row;
  }

  org.h2.value.Value read(int column, TupleReader in) {
    return RowCodec.readRow(in, table.getColumn(column).getType());
  }

  /// The value of a column in the rows that were written before it was added.
  org.h2.value.Value added(int column) {
    return layout.added()[column];
  }

  /// Estimates the memory of a decoded row as H2 does, with two bytes for each stored one.
  int decodedBytes(int storedBytes) {
    return fixedBytes + 2 * storedBytes;
  }

  /// Returns the numeric row ID that H2 requires: the integer primary key, or else a hash of the
  /// key.
  long identity(Row row) {
    int main = table.getMainIndexColumn();
    if (main != SearchRow.ROWID_INDEX) {
      return row.getValue(main).getLong();
    }
    long hash = 0xcbf29ce484222325L; // FNV-1a
    for (byte b : suffix(row)) {
      hash = (hash ^ b) * 0x100000001b3L;
    }
    return hash;
  }
}
