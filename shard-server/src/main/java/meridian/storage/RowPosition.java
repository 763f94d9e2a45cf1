package meridian.storage;

import java.util.Arrays;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;

/// A place in the order of stored rows: keys ascend, and the timestamps of one key descend.

public record RowPosition(Key key, Timestamp ts) implements Comparable<RowPosition> {
  public static final RowPosition START = before(Key.EMPTY);

  /// A position after all rows, since no key is as long as this one.
  public static final RowPosition END = before(highestKey(2 * Limits.KEY_BYTES_MAX));

  private static Key highestKey(int length) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) 0xff);
    return Key.wrap(bytes);
  }

  /// Returns the position before all versions of a key.
  public static RowPosition before(Key key) {
    return new RowPosition(key, Timestamp.MAX);
  }

  /// Returns the position that directly follows this one.
  public RowPosition next() {
    return ts.equals(Timestamp.ZERO)
        ? before(key.next())
        : new RowPosition(key, new Timestamp(ts.packed() - 1));
  }

  /// Whether newer versions of the key can precede this position.
  public boolean isWithinKey() {
    return !ts.equals(Timestamp.MAX);
  }

  public boolean isBefore(RowPosition other) {
    return compareTo(other) < 0;
  }

  public static RowPosition min(RowPosition a, RowPosition b) {
    return a.isBefore(b) ? a : b;
  }

  public static RowPosition max(RowPosition a, RowPosition b) {
    return a.isBefore(b) ? b : a;
  }

  @Override
  public int compareTo(RowPosition other) {
    int order = key.compareTo(other.key);
    return order != 0 ? order : other.ts.compareTo(ts);
  }
}
