package meridian.federation.validate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.federation.entry.MemberTxnIds;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.TxnPart;

/// Detects when one member's locks starve another member of a key. Short locks can overlap
/// indefinitely, so lock duration alone does not reveal this (rule Z7).
final class StarvationDetector {
  static final long BAR_MILLIS = 3_000;
  private static final long THRESHOLD_MILLIS = 1_000;

  /// One member's wait for a key that another member has locked.
  ///
  /// @param isRelieved whether the wait has ended, at `since`, with the holder being barred from
  ///   the key. The record then remains for twice the duration of the bar, and prevents a new bar
  ///   for this pair of members. A faulty waiter thus cannot keep the holder barred permanently
  private record Wait(
      int waiter, int holder, Key key, boolean isWrite, Timestamp since, boolean isRelieved) {
    boolean isContinuedBy(TxnPart part) {
      return !isRelieved
          && waiter == MemberTxnIds.memberOf(part.txn())
          && (isWrite ? writes(part, key) : part.keys().anyMatch(keys -> keys.contains(key)));
    }

    static Wait read(Decoder in) {
      return new Wait(in.u8(), in.u8(), in.key(), in.flag(), in.timestamp(), in.flag());
    }

    void write(Encoder out) {
      out.u8(waiter).u8(holder).key(key).flag(isWrite).timestamp(since).flag(isRelieved);
    }
  }

  /// At most one wait per pair of waiter and holder.
  private final List<Wait> waits = new ArrayList<>();

  StarvationDetector copy() {
    var copy = new StarvationDetector();
    copy.waits.addAll(waits);
    return copy;
  }

  /// Records a NO for a locked key, and returns whether the holding member must now be barred from
  /// it.
  boolean refused(TxnPart part, int holder, Key key, Timestamp time) {
    int waiter = MemberTxnIds.memberOf(part.txn());
    Optional<Wait> known =
        waits.stream().filter(wait -> wait.waiter == waiter && wait.holder == holder).findFirst();
    boolean isStarved =
        known
            .filter(
                wait ->
                    time.isAfter(wait.since.plusMillis(THRESHOLD_MILLIS))
                        && wait.isContinuedBy(part))
            .isPresent();
    if (waiter != holder && (known.isEmpty() || isStarved)) {
      known.ifPresent(waits::remove);
      waits.add(new Wait(waiter, holder, key, writes(part, key), time, isStarved));
    }
    return isStarved;
  }

  void served(TxnPart part) {
    waits.removeIf(wait -> wait.isContinuedBy(part));
  }

  void expire(Timestamp time) {
    waits.removeIf(wait -> time.isAfter(wait.since.plusMillis(2 * BAR_MILLIS)));
  }

  private static boolean writes(TxnPart part, Key key) {
    return part.writes().stream().anyMatch(write -> write.key().equals(key));
  }

  static StarvationDetector read(Decoder in) {
    var starvation = new StarvationDetector();
    starvation.waits.addAll(in.list(Integer.MAX_VALUE, Wait::read));
    return starvation;
  }

  void write(Encoder out) {
    out.list(waits, Wait::write);
  }
}
