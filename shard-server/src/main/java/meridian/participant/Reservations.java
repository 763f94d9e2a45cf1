package meridian.participant;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.storage.Tables;
import meridian.validation.LockTable;

/// Keys that a leader keeps from changing for a while, for somebody who would read them in vain
/// otherwise (rule L6): a strict read that waits here, or the next attempt of a transaction that
/// has lost often. Younger transactions that write them are refused, as behind an older waiter;
/// older ones pass. Only programs of this shard alone wait for a reservation, and nobody waits for
/// them (rule Q9), so that it can be in no cycle of waiting.
///
/// Nothing rests on it: whoever it is for is validated like everybody else, and a new leader knows
/// of none.
final class Reservations {
  /// The longest that keys are kept for one that may never come back.
  private static final long MILLIS_MAX = 2_000;

  /// For whom, as parts that read and write nothing; the deadline is when it ends.
  private final LockTable table = new LockTable();

  private final int countMax;

  Reservations(int countMax) {
    this.countMax = countMax;
  }

  /// Keeps ranges for somebody until they are released, or for the longest time.
  ///
  /// @param whom whose age decides who passes
  void reserve(TxnId whom, ShardId shard, List<KeyRange> ranges, Timestamp clock) {
    reserve(whom, shard, ranges, clock, MILLIS_MAX);
  }

  /// Keeps what a transaction has read, and what it writes, for its next attempt: for as long as it
  /// has been at it so far, which is enough for an attempt that takes longer than any before it.
  void reserveForNext(TxnPart lost, Timestamp clock) {
    List<KeyRange> ranges = new ArrayList<>();
    lost.reads().forEach(read -> ranges.add(read.range()));
    lost.writes().forEach(write -> ranges.add(write.keys()));
    long triedMillis = clock.millis() - lost.txn().begin().millis();
    reserve(lost.txn(), lost.shard(), ranges, clock, Math.min(triedMillis, MILLIS_MAX));
  }

  private void reserve(
      TxnId whom, ShardId shard, List<KeyRange> ranges, Timestamp clock, long millis) {
    if (millis <= 0) {
      return;
    }
    TxnPart part =
        TxnPart.of(
            place(whom),
            shard,
            clock,
            clock.plusMillis(millis),
            NodeId.NONE,
            List.of(shard),
            ranges.stream().distinct().map(range -> new Observed(range, 0)).toList(),
            List.of());
    reserve(part);
  }

  /// Keeps the keys of a part until its deadline. Those that it writes are kept from readers too.
  void reserve(TxnPart part) {
    if (!table.contains(part.txn())
        && table.size() < countMax
        && table.bytes() + Tables.sizeBytes(part) <= Settings.UNDECIDED_BYTES_MAX) {
      table.add(part);
    }
  }

  /// Gives up what is kept for a transaction, whichever attempt it was that lost.
  ///
  /// @return what was kept
  Optional<TxnPart> release(TxnId whom) {
    Optional<TxnPart> kept = table.part(place(whom));
    table.remove(place(whom));
    return kept;
  }

  boolean isEmpty() {
    return table.isEmpty();
  }

  /// A transaction has one place, whatever the attempt.
  private static TxnId place(TxnId whom) {
    return new TxnId(whom.begin(), whom.incarnation(), whom.sequence(), 0);
  }

  /// Those who are older than a part and for whom something is kept that it writes.
  NavigableMap<TxnId, Key> inTheWayOf(TxnPart part, Timestamp clock) {
    NavigableMap<TxnId, Key> found = table.conflicts(part);
    found
        .keySet()
        .removeIf(
            whom -> !whom.isOlderThan(part.txn()) || isOver(table.part(whom).orElseThrow(), clock));
    return found;
  }

  /// Forgets those whose time is up.
  ///
  /// @return what was kept for them
  List<TxnPart> expire(Timestamp clock) {
    List<TxnPart> over = table.inOrderOfAge().stream().filter(part -> isOver(part, clock)).toList();
    over.forEach(part -> table.remove(part.txn()));
    return over;
  }

  private static boolean isOver(TxnPart part, Timestamp clock) {
    return part.deadline().isBefore(clock);
  }
}
