package meridian.watch.replica;

import meridian.entry.Ballot;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.participant.group.Group;
import meridian.validation.WorkLimits;

/// What a [ChangeRequestHandler] needs from its replica, besides the state.
public interface WatchedReplica {
  /// The keys that the replica owns according to its applied log.
  KeyRange keys();

  WorkLimits limits();

  /// The ballot of the leader that closes timestamps on request, or `Ballot.ZERO` if none does.
  Ballot closingLeader();

  /// Tells a coordinator which shards own the keys now.
  void redirect(NodeId coordinator, Effects out);

  /// A replica of a Paxos group.
  record OfGroup(Group group) implements WatchedReplica {
    @Override
    public KeyRange keys() {
      return group.keys();
    }

    @Override
    public WorkLimits limits() {
      return group.currentSettings().budgets();
    }

    @Override
    public Ballot closingLeader() {
      return group.promised();
    }

    @Override
    public void redirect(NodeId coordinator, Effects out) {
      group.sendMap(coordinator, out);
    }
  }
}
