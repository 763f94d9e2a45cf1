package meridian.coordinate.commit;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.state.ByteIndex;
import meridian.state.PackedTxnIds;

/// Caches recent commits without programs, like an [OutcomeCache] but without an object for each.
/// Cached outcomes survive young collections, and copying them would dominate a leader's pauses.
final class PackedCommits {
  /// What a coordinator must remember of a commit.
  record Commit(Timestamp ts, List<ShardId> participants) {}

  /// Commits that are evicted together.
  private static final class Generation {
    private final ByteIndex ids = new ByteIndex();
    private final Map<List<ShardId>, List<ShardId>> distinctParticipants = new LinkedHashMap<>();
    private final List<List<ShardId>> participants = new ArrayList<>();
    private long[] timestamps = new long[2];
    private long lastPutMicros;

    void put(byte[] id, Commit commit, Now now) {
      lastPutMicros = now.monotonicMicros();
      int number = ids.add(id);
      if (number < participants.size()) {
        return; // A transaction has only one outcome.
      }
      if (number == timestamps.length) {
        timestamps = Arrays.copyOf(timestamps, 2 * number);
      }
      timestamps[number] = commit.ts().packed();
      participants.add(distinctParticipants.computeIfAbsent(commit.participants(), same -> same));
    }

    Optional<Commit> find(byte[] id) {
      int number = ids.find(id);
      return number == ByteIndex.ABSENT
          ? Optional.empty()
          : Optional.of(new Commit(new Timestamp(timestamps[number]), participants.get(number)));
    }
  }

  private final CoordinatorLimits limits;
  private Generation current = new Generation();
  private Generation previous = new Generation();

  PackedCommits(CoordinatorLimits limits) {
    this.limits = limits;
  }

  Optional<Commit> find(TxnId txn) {
    byte[] id = PackedTxnIds.pack(txn);
    return current.find(id).or(() -> previous.find(id));
  }

  void put(TxnId txn, Commit commit, Now now) {
    if (current.ids.size() >= limits.inFlightMax()) {
      rotate();
    }
    current.put(PackedTxnIds.pack(txn), commit, now);
  }

  /// Evicts a generation once its newest commit has expired.
  void tick(Now now) {
    while (isExpired(previous, now) && previous.ids.size() + current.ids.size() > 0) {
      rotate();
    }
  }

  private boolean isExpired(Generation generation, Now now) {
    return generation.ids.size() == 0
        || now.monotonicMicros() - generation.lastPutMicros > limits.rememberMicros();
  }

  private void rotate() {
    previous = current;
    current = new Generation();
  }
}
