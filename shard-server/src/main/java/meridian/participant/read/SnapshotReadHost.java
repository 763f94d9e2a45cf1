package meridian.participant.read;

import java.util.Optional;
import meridian.entry.Ballot;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.state.ShardState;
import meridian.validation.SnapshotReads;

/// Connects snapshot reads to a Multi-Paxos group.

record SnapshotReadHost(Group group, ShardState shardState) implements SnapshotReads.Host {
  @Override
  public Optional<Ballot> leaderElsewhere() {
    return group.leading().isEmpty() ? Optional.of(group.promised()) : Optional.empty();
  }

  @Override
  public long pageSlot() {
    return RebuiltShardReadGuard.marked(shardState.slot(), shardState.barrier());
  }
}
