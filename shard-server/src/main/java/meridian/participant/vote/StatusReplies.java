package meridian.participant.vote;

import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.TxnStatus;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.node.Effects;
import meridian.participant.group.ReplicatedLog;
import meridian.state.ShardState;

/// Sends coordinators the chosen status of transactions.
///
/// A rebuilt shard cannot trust every stored outcome (rule N21). The rebuild makes the survivors'
/// entries chosen, including commits that never reached a majority. If the keys of such a commit
/// had already migrated, their new owner lacks its writes, so no client may be told of the commit.
public final class StatusReplies {
  private final ReplicatedLog group;
  private final ShardState shardState;
  private final Leadership leadership;

  public StatusReplies(ReplicatedLog group, ShardState shardState, Leadership leadership) {
    this.group = group;
    this.shardState = shardState;
    this.leadership = leadership;
  }

  /// Sends a transaction's status to a coordinator. A rebuilt shard may redirect the coordinator or
  /// send nothing, in which case the coordinator asks again.
  public void send(NodeId coordinator, TxnId txn, TxnStatus chosen, Effects out) {
    ShardId shard = shardState.shard();
    if (!group.configuration().isAfterRebuild() || shard.equals(ShardId.DIRECTORY)) {
      out.send(coordinator, new CoordinatorMessage.Status(shard, txn, chosen));
    } else if (leadership.voter().isEmpty()) {
      // Redirect to the leader, which alone checks the log for lost migrations.
      out.send(
          coordinator,
          new CoordinatorMessage.NotLeader(shard, group.promised(), Optional.of(txn), 0));
    } else if (!leadership.isInDoubt() && shardState.barrier().equals(group.logBallot())) {
      // Answer only once this leader's first entry is applied. Until then, its state may not show
      // which outcomes the rebuild has made unreliable.
      boolean isTrusted = txn.begin().isAfter(shardState.watermark());
      TxnStatus status = isTrusted ? chosen : new TxnStatus.Forgotten();
      out.send(coordinator, new CoordinatorMessage.Status(shard, txn, status));
    }
  }
}
