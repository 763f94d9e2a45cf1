package meridian.simulate.workload;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.shard.ShardReplica;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.state.ShardState;
import meridian.storage.RangeTombstone;

/// Checks that the cost of range deletions does not grow with the retained history (rules X13,
/// X17). A run is too short for such a cost to exhaust a limit, so this inspects the replicas.
final class RangeDeletionCostChecks {
  private final Map<ShardState, Observation> observations = new LinkedHashMap<>();

  void check(SimulatedCluster cluster) {
    List<ShardState> states = cluster.replicas().map(ShardReplica::shardState).toList();
    observations.keySet().retainAll(states);
    for (ShardState state : states) {
      Observation observation = observations.computeIfAbsent(state, Observation::new);
      state.versions().tombstones().stream().forEach(observation::check);
    }
  }

  /// Checks the range tombstones of one replica's [ShardState]. A restart or state transfer starts
  /// a new observation, because it clears the replica's cache of empty ranges.
  private static final class Observation {
    private final ShardState state;
    private long slot;

    /// The range of the last tombstone that was applied during the observation.
    private KeyRange deleted = KeyRange.NONE;

    Observation(ShardState state) {
      this.state = state;
      this.slot = state.slot();
    }

    void check(RangeTombstone tombstone) {
      if (tombstone.unswept().isEmpty()) {
        Invariant.check(
            tombstone.sweptSlot() > 0,
            "%s keeps the completely swept %s",
            state.shard(),
            tombstone);
      } else if (tombstone.slot() > slot) {
        Invariant.check(
            state.extents().of(tombstone.range(), tombstone.ts()).stream()
                .allMatch(part -> part.isPoint() || !part.overlaps(deleted)),
            "%s scans the dead keys of %s again for %s",
            state.shard(),
            deleted,
            tombstone);
        slot = tombstone.slot();
        // The target of a migration cannot know which of these keys the source has written since.
        deleted = slot == state.attachedSlot() ? KeyRange.NONE : tombstone.range();
      }
    }
  }
}
