package meridian.storage.tables;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.ChainIndex.Heights;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;

/// Encodes the keys of the spaces other than [Space#VERSIONS], so that they sort like their values.
final class RowKeys {
  private static final int TXN_BYTES = 3 * Long.BYTES + Integer.BYTES;

  private RowKeys() {}

  static Key ofHeight(long height) {
    return Key.wrap(ByteBuffer.allocate(Long.BYTES).putLong(height).array());
  }

  /// Returns heights that include all whose keys are in a span.
  static Heights heightsAround(RowSpan span) {
    return new Heights(heightAt(span.from().key()), heightAt(span.to().key()) + 1);
  }

  /// @param bound can have any length
  private static long heightAt(Key bound) {
    long height = ByteBuffer.wrap(Arrays.copyOf(bound.unsafeBytes(), Long.BYTES)).getLong();
    return height < 0 || height == Long.MAX_VALUE ? Long.MAX_VALUE - 1 : height;
  }

  static Key ofPage(long slot, int page) {
    return Key.wrap(
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(slot).putInt(page).array());
  }

  /// The begin timestamp and incarnation of an id are unsigned; its sequence and attempt are
  /// signed.
  static Key of(TxnId txn) {
    return Key.wrap(
        ByteBuffer.allocate(TXN_BYTES)
            .putLong(txn.begin().packed())
            .putLong(txn.incarnation())
            .putLong(txn.sequence() ^ Long.MIN_VALUE)
            .putInt(txn.attempt() ^ Integer.MIN_VALUE)
            .array());
  }

  /// Returns the span of the outcomes of transactions that began at or before a timestamp.
  static RowSpan begunThrough(Timestamp begin) {
    return RowSpan.of(KeyRange.of(Key.EMPTY, ofHeight(begin.packed() + 1)));
  }

  static RowSpan spanOf(StateExtent extent) {
    return switch (extent) {
      case StateExtent.Versions(RowSpan span) -> span;
      case StateExtent.Outcomes outcomes -> spanOfOutcomes(outcomes);
    };
  }

  /// Returns the span from the next valid id on, which a damaged slice before that id cannot reach.
  static RowSpan following(Optional<TxnId> after) {
    return new RowSpan(
        after
            .map(_ -> spanOf(new StateExtent.Outcomes(Optional.empty(), after)).to())
            .orElse(RowPosition.START),
        RowPosition.END);
  }

  private static RowSpan spanOfOutcomes(StateExtent.Outcomes outcomes) {
    return RowSpan.of(
        new KeyRange(
            outcomes.after().map(txn -> of(txn).next()).orElse(Key.EMPTY),
            outcomes.through().flatMap(RowKeys::successor).map(RowKeys::of)));
  }

  /// Returns the next valid id. A span must reach it, or a replacement would leave the part of a
  /// damaged slice that lies between the two keys.
  private static Optional<TxnId> successor(TxnId txn) {
    if (txn.attempt() < Integer.MAX_VALUE) {
      return Optional.of(txn.nextAttempt());
    }
    if (txn.sequence() < Long.MAX_VALUE) {
      return Optional.of(new TxnId(txn.begin(), txn.incarnation(), txn.sequence() + 1, 0));
    }
    if (txn.incarnation() != -1) {
      return Optional.of(new TxnId(txn.begin(), txn.incarnation() + 1, 0, 0));
    }
    return Optional.of(txn.begin())
        .filter(Timestamp.MAX::isAfter)
        .map(begin -> new TxnId(begin.next(), 0, 0, 0));
  }

  static StateExtent.Outcomes outcomesIn(RowSpan span) {
    KeyRange keys = span.keys();
    return new StateExtent.Outcomes(
        lastBefore(keys.start()), keys.end().flatMap(RowKeys::lastBefore));
  }

  /// Returns the highest id whose key is below a bound, which can have any length.
  static Optional<TxnId> lastBefore(Key bound) {
    byte[] bytes = Arrays.copyOf(bound.unsafeBytes(), TXN_BYTES);
    if (bound.size() <= TXN_BYTES && !decrement(bytes)) {
      return Optional.empty();
    }
    if (bytes[0] < 0) { // No timestamp is that high.
      Arrays.fill(bytes, (byte) 0xff);
      bytes[0] = Byte.MAX_VALUE;
    }
    var in = ByteBuffer.wrap(bytes);
    var txn =
        new TxnId(
            new Timestamp(in.getLong()),
            in.getLong(),
            in.getLong() ^ Long.MIN_VALUE,
            in.getInt() ^ Integer.MIN_VALUE);
    // No id has a negative field, and no message can carry one.
    if (txn.sequence() < 0) {
      return lastBefore(Key.wrap(Arrays.copyOf(bytes, 2 * Long.BYTES)));
    }
    return txn.attempt() < 0
        ? lastBefore(Key.wrap(Arrays.copyOf(bytes, 3 * Long.BYTES)))
        : Optional.of(txn);
  }

  private static boolean decrement(byte[] number) {
    for (int i = number.length - 1; i >= 0; i--) {
      if (number[i]-- != 0) {
        return true;
      }
    }
    return false;
  }
}
