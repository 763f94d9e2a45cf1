package meridian.model;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Optional;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// Internal: many puts in one immutable array, so that bulk data needs no objects per row. The keys
/// ascend strictly, keys and values are within their [Limits], and no value has a lifetime.
///
/// A block always holds all writes of its part. Code that installs one relies on the absence of
/// range deletions.
///
/// A block equals the list of its puts, and any code may treat it as one. Since [#get] copies a
/// row, code that runs for every commit uses the block's other methods, or those of [Write].
public final class WriteBlock extends AbstractList<Write> implements RandomAccess {
  /// The number of rows from which a block is cheaper than objects.
  public static final int ROWS_MIN = 64;

  /// Larger values have little overhead as objects, and would be expensive to copy on each read.
  private static final int VALUE_BYTES_MAX = 4 * 1024;

  private final byte[] bytes;

  /// The start of each row's key and value, and then the end of the last value.
  private final int[] offsets;

  private final KeyRange span;

  /// The last hash computation, which a leader would repeat after the coordinator in its process.
  /// Threads may race for it, because any step that they find is immutable and correct.
  Digest.@Nullable Step digestStep;

  private WriteBlock(byte[] bytes, int[] offsets) {
    this.bytes = bytes;
    this.offsets = offsets;
    this.span = KeyRange.of(key(0), key(size() - 1).next());
  }

  /// Whether a block can hold a row with these sizes.
  public static boolean fits(int keyBytes, int valueBytes) {
    return keyBytes > 0 && keyBytes <= Limits.KEY_BYTES_MAX && valueBytes <= VALUE_BYTES_MAX;
  }

  /// Collects keys and values in alternation.
  public static final class Builder {
    private final byte[] bytes;
    private final int[] offsets;
    private int added;

    /// Reserves space for at least one row, and for exactly this many bytes of keys and values.
    public Builder(int rows, int sizeBytes) {
      this.bytes = new byte[sizeBytes];
      this.offsets = new int[2 * rows + 1];
    }

    /// Appends the next key or value.
    public void add(byte[] source, int start, int length) {
      int at = offsets[added];
      offsets[++added] = at + length;
      System.arraycopy(source, start, bytes, at, length);
    }

    /// Returns the block, unless a row does not fit or is out of order.
    public Optional<WriteBlock> build() {
      Invariant.check(
          added == offsets.length - 1 && offsets[added] == bytes.length, "a block is incomplete");
      for (int i = 0; i < added; i += 2) {
        boolean ascends =
            i == 0
                || Arrays.compareUnsigned(
                        bytes, offsets[i - 2], offsets[i - 1], bytes, offsets[i], offsets[i + 1])
                    < 0;
        if (!ascends || !fits(offsets[i + 1] - offsets[i], offsets[i + 2] - offsets[i + 1])) {
          return Optional.empty();
        }
      }
      return Optional.of(new WriteBlock(bytes, offsets));
    }
  }

  @Override
  public int size() {
    return offsets.length / 2;
  }

  @Override
  public Write get(int row) {
    return new Write.Put(key(row), value(row));
  }

  public Key key(int row) {
    return Key.wrap(Arrays.copyOfRange(bytes, keyStart(row), valueStart(row)));
  }

  public Value value(int row) {
    return Value.wrap(Arrays.copyOfRange(bytes, valueStart(row), end(row)));
  }

  /// Returns the smallest range that contains all keys.
  public KeyRange span() {
    return span;
  }

  /// Returns the total size of the keys and values.
  public int sizeBytes() {
    return bytes.length;
  }

  /// Returns the number of rows before a key, which is the key's row if the block has it.
  public int rowsBefore(Key key) {
    int low = 0;
    int high = size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(middle, key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  public boolean hasKey(Key key) {
    int row = rowsBefore(key);
    return row < size() && compare(row, key) == 0;
  }

  /// Returns the smallest key within a range.
  public Optional<Key> firstIn(KeyRange range) {
    int row = rowsBefore(range.start());
    return row < size() ? Optional.of(key(row)).filter(range::isBelowEnd) : Optional.empty();
  }

  private int compare(int row, Key key) {
    return Arrays.compareUnsigned(
        bytes, keyStart(row), valueStart(row), key.unsafeBytes(), 0, key.size());
  }

  /// Returns the backing array, for use by encoders. The caller must not modify it.
  public byte[] unsafeBytes() {
    return bytes;
  }

  public int keyStart(int row) {
    return offsets[2 * row];
  }

  public int valueStart(int row) {
    return offsets[2 * row + 1];
  }

  public int end(int row) {
    return offsets[2 * row + 2];
  }
}
