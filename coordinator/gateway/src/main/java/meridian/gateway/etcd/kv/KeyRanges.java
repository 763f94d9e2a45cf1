package meridian.gateway.etcd.kv;

import com.google.protobuf.ByteString;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;

/// Converts etcd's ranges to ranges of stored keys.
public final class KeyRanges {
  /// As the end of a range, this means that it has none.
  private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);

  private static final KeyRange ALL = KeyRange.prefix(EtcdSpace.KEYS);
  private static final int STORABLE_BYTES_MAX = Limits.KEY_BYTES_MAX - EtcdSpace.KEYS.size();

  private KeyRanges() {}

  /// Returns [KeyRange#NONE] if no stored key can be in the range.
  ///
  /// @param end empty for the single `key`
  public static KeyRange of(ByteString key, ByteString end) {
    Key start = bound(key);
    if (end.isEmpty()) {
      return key.size() > STORABLE_BYTES_MAX ? KeyRange.NONE : KeyRange.point(start);
    }
    KeyRange range =
        end.equals(OPEN_END) ? new KeyRange(start, ALL.end()) : KeyRange.of(start, bound(end));
    return range.isEmpty() ? KeyRange.NONE : range;
  }

  static KeyRange of(ByteString key) {
    return of(key, ByteString.EMPTY);
  }

  /// Shortens a long bound to one that separates the same stored keys.
  private static Key bound(ByteString key) {
    return key.size() > STORABLE_BYTES_MAX
        ? EtcdSpace.stored(key.substring(0, STORABLE_BYTES_MAX).toByteArray()).next()
        : EtcdSpace.stored(key.toByteArray());
  }
}
