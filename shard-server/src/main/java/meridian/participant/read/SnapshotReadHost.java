package meridian.participant.read;

import java.util.Optional;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.state.ShardState;
import meridian.validation.SnapshotReads;

/// Connects snapshot reads to a Multi-Paxos group.

record SnapshotReadHost(Group group, ShardState shardState, RequestedClosings closings)
    implements SnapshotReads.Host {
  @Override
  public Optional<Ballot> leaderElsewhere() {
    return group.leading().isEmpty() ? Optional.of(group.promised()) : Optional.empty();
  }

  /// Asks the leader, unless a clock bound makes it close timestamps ahead anyway (rule K28).
  @Override
  public void requestClosing(Timestamp at, Effects out) {
    if (group.currentSettings().closedLagMillis() <= 0) {
      return;
    }
    NodeId leader = group.promised().leader();
    if (group.leading().isPresent()) {
      closings.add(at);
    } else if (leader.isServer() && !leader.equals(group.self())) {
      out.send(leader, new ParticipantMessage.CloseWanted(shardState.shard(), KeyRange.NONE, at));
    }
  }

  @Override
  public long pageSlot() {
    return RebuiltShardReadGuard.marked(shardState.slot(), shardState.barrier());
  }
}
