package meridian.federation.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.state.SnapshotClaims;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordTable;

/// Decides how far this replica really collects old versions. The chain only permits a collection,
/// and may not know this server's readers: a claim takes time to be logged, and expires during an
/// outage. But readers use only their own member's replica, so it can keep their versions alone
/// (rule D19).
final class SnapshotHorizon {
  /// The time for the claim of a snapshot that was opened just before the chain's horizon passed.
  private static final long DELAY_MICROS = Limits.SNAPSHOT_SILENCE_MICROS_MAX;

  /// A replica that applies no block for this long may have missed claims too.
  private static final long CUT_OFF_MICROS = Limits.SNAPSHOT_SILENCE_MICROS_MAX / 2;

  /// A horizon that the chain has had: a state that is collected up to `slot` is readable at `ts`.
  private record Mark(long slot, Timestamp ts, long appliedMicros) {}

  /// By slot, the timestamps of the marks that the stored state may have after a crash.
  private final RecordTable stored;

  private final SnapshotClaims claims = new SnapshotClaims();

  /// The horizons that the chain has reached after `collected`.
  private final Deque<Mark> permitted = new ArrayDeque<>();

  private final RepairedRanges repaired;
  private Mark collected;
  private OptionalLong lastBlockMicros = OptionalLong.empty();

  /// @param collectedSlot the slot up to which the stored state is collected
  SnapshotHorizon(BufferedRecords records, ShardState state, long collectedSlot) {
    this.stored = records.table(state.shard(), 'K');
    this.repaired = new RepairedRanges(records, state.shard());
    Timestamp oldest =
        stored
            .get(collectedSlot)
            .map(bytes -> Decoder.decode(bytes, Decoder::timestamp))
            .orElse(state.horizon());
    this.collected = new Mark(collectedSlot, oldest, 0);
  }

  void keep(Timestamp snapshot, Now now) {
    claims.add(snapshot, now);
  }

  Timestamp oldestReadable(KeyRange keys) {
    return Timestamp.max(collected.ts, repaired.horizonOf(keys));
  }

  /// Refuses the reads of these keys below a horizon of the chain, since a repair is about to
  /// replace their versions with those that the peers have kept (rule D22).
  void repairs(KeyRange keys, Timestamp horizon) {
    repaired.add(keys, horizon, collected.ts);
  }

  /// Called after each block.
  void applied(ShardState state, Now now) {
    keepAllIfCutOff(now);
    lastBlockMicros = OptionalLong.of(now.monotonicMicros());
    if (state.horizonSlot() > (permitted.isEmpty() ? collected : permitted.getLast()).slot) {
      permitted.add(new Mark(state.horizonSlot(), state.horizon(), now.monotonicMicros()));
    }
  }

  private void keepAllIfCutOff(Now now) {
    if (lastBlockMicros.stream().allMatch(last -> now.monotonicMicros() - last > CUT_OFF_MICROS)) {
      claims.add(Timestamp.ZERO, now);
    }
  }

  /// Returns the slot up to which the next flush may collect, and refuses earlier reads from now
  /// on. The previous flush must be durable.
  long advance(long slotMax, Now now) {
    keepAllIfCutOff(now);
    Timestamp dayAgo =
        Timestamp.ofMicros(now.wallMicros()).minusMillis(Limits.SNAPSHOT_KEPT_MILLIS_MAX);
    Timestamp needed = Timestamp.max(claims.oldest(now), dayAgo);
    long durableSlot = collected.slot;
    while (!permitted.isEmpty()
        && permitted.getFirst().slot <= slotMax
        && !permitted.getFirst().ts.isAfter(needed)
        && now.monotonicMicros() - permitted.getFirst().appliedMicros > DELAY_MICROS) {
      collected = permitted.removeFirst();
    }
    if (stored.get(collected.slot).isEmpty()) {
      stored.names().stream()
          .filter(name -> RecordTable.number(name) != durableSlot)
          .forEach(stored::delete);
      stored.put(collected.slot, new Encoder().timestamp(collected.ts).toBytes());
    }
    return collected.slot;
  }
}
