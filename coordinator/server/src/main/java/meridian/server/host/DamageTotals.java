package meridian.server.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.model.ShardId;

/// Adds up the damage counters of a node's replicas. A sum over the current replicas would fall
/// when one is removed, which monitoring takes for a restart.
public final class DamageTotals {
  /// @param damagesMet how often stored data was found damaged
  /// @param repairsStored how often it was replaced by a peer's copy
  public record Counts(long damagesMet, long repairsStored) {
    static final Counts ZERO = new Counts(0, 0);
  }

  private Map<ShardId, Counts> last = Map.of();
  private volatile Counts totals = Counts.ZERO;

  DamageTotals() {}

  /// Processes one status sample, on the node's thread.
  void observe(List<NodeView.Replica> replicas) {
    Map<ShardId, Counts> current = new HashMap<>();
    for (NodeView.Replica replica : replicas) {
      if (replica.damagesMet() > 0 || replica.repairsStored() > 0) {
        current.put(replica.shard(), new Counts(replica.damagesMet(), replica.repairsStored()));
      }
    }
    observe(current);
  }

  void observe(Map<ShardId, Counts> current) {
    current.forEach(
        (shard, now) -> {
          Counts before = last.getOrDefault(shard, Counts.ZERO);
          totals =
              new Counts(
                  totals.damagesMet + increase(before.damagesMet, now.damagesMet),
                  totals.repairsStored + increase(before.repairsStored, now.repairsStored));
        });
    last = current;
  }

  /// A lower count is that of a new replica of the same shard.
  private static long increase(long before, long now) {
    return now < before ? now : now - before;
  }

  /// Thread-safe.
  Counts totals() {
    return totals;
  }
}
