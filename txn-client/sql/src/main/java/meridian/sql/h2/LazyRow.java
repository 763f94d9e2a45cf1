package meridian.sql.h2;

import java.util.Arrays;
import meridian.sql.codec.TupleReader;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.value.Value;
import org.h2.value.ValueBigint;
import org.jspecify.annotations.Nullable;

/// A stored row that decodes each column when it is first read. A scan rejects most rows by a few
/// columns, and a query seldom reads all.
final class LazyRow extends Row {
  /// The start of a column that was added after the row was written.
  static final int ABSENT = -1;

  private final RowFormat format;
  private final byte[] stored;
  private final int[] starts;
  private final @Nullable Value[] values;
  private boolean hasKey;

  /// @param starts the offset of each column in `stored`
  LazyRow(RowFormat format, byte[] stored, int[] starts) {
    this.format = format;
    this.stored = stored;
    this.starts = starts;
    this.values = new Value[starts.length];
  }

  @Override
  public Value getValue(int column) {
    if (column == ROWID_INDEX) {
      return ValueBigint.get(getKey());
    }
    Value value = values[column];
    if (value == null) {
      value =
          starts[column] == ABSENT
              ? format.added(column)
              : format.read(column, new TupleReader(stored, starts[column]));
      values[column] = value;
    }
    return value;
  }

  @Override
  public void setValue(int column, Value value) {
    if (column == ROWID_INDEX) {
      setKey(value.getLong());
    } else {
      setKey(getKey()); // the key derives from the stored values
      values[column] = value;
    }
  }

  @Override
  public long getKey() {
    if (!hasKey) {
      setKey(format.identity(this));
    }
    return key;
  }

  @Override
  public void setKey(long number) {
    key = number;
    hasKey = true;
  }

  @Override
  public Value[] getValueList() {
    var all = new Value[values.length];
    Arrays.setAll(all, this::getValue);
    return all;
  }

  @Override
  public int getColumnCount() {
    return values.length;
  }

  /// Estimates the size with all columns decoded, which they may be after the row is cached.
  @Override
  public int getMemory() {
    return format.decodedBytes(stored.length);
  }

  @Override
  public void copyFrom(SearchRow source) {
    setKey(source.getKey());
    Arrays.setAll(values, source::getValue);
  }
}
