package meridian.participant.vote;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.participant.group.Settings;
import meridian.storage.ShardMetadata;
import meridian.validation.LockTable;

/// The keys that a leader temporarily protects from writers, to prevent starvation (rule L6). A
/// reservation serves a waiting strict read, or the next attempt of a transaction that has often
/// aborted. Younger writers are refused, as they would be behind an older waiter; older ones
/// proceed. Only single-shard programs wait for a reservation, and no transaction waits for them
/// (rule Q9), so reservations cannot deadlock.
///
/// Safety does not depend on reservations: their owners are validated normally, and a new leader
/// starts with none.
final class KeyReservations {
  /// The maximum duration of a reservation, since its owner may never return.
  private static final long MILLIS_MAX = 2_000;

  /// The reservations, stored as placeholder parts. Each expires at its part's deadline.
  private final LockTable table = new LockTable();

  private final int countMax;

  KeyReservations(int countMax) {
    this.countMax = countMax;
  }

  /// Reserves ranges until they are released, or for the maximum duration.
  ///
  /// @param whom the owner; only younger transactions are blocked
  void reserve(TxnId whom, ShardId shard, List<KeyRange> ranges, Timestamp clock) {
    reserve(whom, shard, ranges, clock, MILLIS_MAX);
  }

  /// Reserves an aborted transaction's reads and writes for its next attempt. Up to the maximum,
  /// the reservation lasts as long as all attempts so far, which allows for an attempt slower than
  /// any before.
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
            whom.firstAttempt(),
            shard,
            clock,
            clock.plusMillis(millis),
            NodeId.NONE,
            List.of(shard),
            ranges.stream().distinct().map(range -> new Observed(range, 0)).toList(),
            List.of());
    reserve(part);
  }

  /// Reserves the keys of a part until its deadline. The keys that it writes are reserved against
  /// readers too.
  void reserve(TxnPart part) {
    if (!table.contains(part.txn())
        && table.size() < countMax
        && table.bytes() + ShardMetadata.sizeBytes(part) <= Settings.UNDECIDED_BYTES_MAX) {
      table.add(part);
    }
  }

  /// Releases a transaction's reservation, regardless of which attempt made it.
  ///
  /// @return the released reservation
  Optional<TxnPart> release(TxnId whom) {
    Optional<TxnPart> kept = table.part(whom.firstAttempt());
    table.remove(whom.firstAttempt());
    return kept;
  }

  List<TxnPart> all() {
    return table.inOrderOfAge();
  }

  /// Returns the older transactions whose unexpired reservations conflict with a part, each with a
  /// conflicting key.
  NavigableMap<TxnId, Key> blockersOf(TxnPart part, Timestamp clock) {
    NavigableMap<TxnId, Key> found = table.conflicts(part);
    found
        .keySet()
        .removeIf(
            whom ->
                !whom.isOlderThan(part.txn()) || isExpired(table.part(whom).orElseThrow(), clock));
    return found;
  }

  /// Removes the expired reservations.
  ///
  /// @return the removed reservations
  List<TxnPart> expire(Timestamp clock) {
    return removeIf(part -> isExpired(part, clock));
  }

  /// Removes some reservations, and returns them.
  List<TxnPart> removeIf(Predicate<TxnPart> isOver) {
    List<TxnPart> over = table.inOrderOfAge().stream().filter(isOver).toList();
    over.forEach(part -> table.remove(part.txn()));
    return over;
  }

  private static boolean isExpired(TxnPart part, Timestamp clock) {
    return part.deadline().isBefore(clock);
  }
}
