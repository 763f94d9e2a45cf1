package meridian.txn;

import java.util.Arrays;
import java.util.Optional;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;

/// What a read needs of a range's rows. A server may answer any projection with whole rows, as
/// learners and release 0.5.0 do, and the client then computes the result itself (rule S25).
public sealed interface Projection {
  /// The projections without parameters.
  enum Plain implements Projection {
    /// Whole rows.
    ROWS,
    /// Rows whose values are left empty.
    KEYS,
    /// A [Tally] instead of rows.
    COUNT,
    /// [RangeSizes] instead of rows. They are estimates, which no commit validates.
    SIZES,
    /// Rows whose values may be cut after [EtcdValue#HEADER_BYTES]. Only for transactions without
    /// writes.
    HEADERS
  }

  /// The first key of each group of keys that are equal up to a delimiter, without its value.
  ///
  /// @param offset the number of leading bytes that are not searched for the delimiter
  record Prefixes(int offset, Key delimiter) implements Projection {
    public Prefixes {
      if (delimiter.isEmpty() || delimiter.size() > Limits.KEY_BYTES_MAX) {
        throw new InvalidRequest(
            "the delimiter has %d bytes: use 1 to %d"
                .formatted(delimiter.size(), Limits.KEY_BYTES_MAX));
      }
    }

    @Override
    public Optional<Key> prefixOf(Key key) {
      byte[] bytes = key.unsafeBytes();
      int length = delimiter.size();
      for (int at = offset; at <= bytes.length - length; at++) {
        if (Arrays.equals(bytes, at, at + length, delimiter.unsafeBytes(), 0, length)) {
          return Optional.of(Key.wrap(Arrays.copyOf(bytes, at + length)));
        }
      }
      return Optional.empty();
    }
  }

  /// Returns as much of a value as the read needs.
  default Value valueOf(Value whole) {
    if (this == Plain.HEADERS && whole.size() > EtcdValue.HEADER_BYTES) {
      return Value.wrap(Arrays.copyOf(whole.unsafeBytes(), EtcdValue.HEADER_BYTES));
    }
    return this == Plain.KEYS || this instanceof Prefixes ? Value.EMPTY : whole;
  }

  /// Returns the prefix that stands for a key, if the read needs no other key with that prefix.
  default Optional<Key> prefixOf(Key key) {
    return Optional.empty();
  }
}
