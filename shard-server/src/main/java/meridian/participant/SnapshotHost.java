package meridian.participant;

import java.util.Optional;
import meridian.log.Ballot;
import meridian.state.ShardState;
import meridian.validation.SnapshotReads;

/// Connects snapshot reads to a Multi-Paxos group.

record SnapshotHost(Group group, ShardState shardState) implements SnapshotReads.Host {
  @Override
  public Optional<Ballot> leaderElsewhere() {
    return group.leading().isEmpty() ? Optional.of(group.promised()) : Optional.empty();
  }

  @Override
  public long pageSlot() {
    return ReadSlots.marked(shardState.slot(), shardState.barrier(), group);
  }
}
