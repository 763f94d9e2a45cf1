package meridian.simulate.federation.byzantine;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.block.BlockVote;
import meridian.federation.block.Phase;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.node.ByzantineFault;
import meridian.federation.replica.ReplicaMessage;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// An attack that sends prepare and commit votes for every block that the server learns of, and
/// sometimes proposes two blocks at one height.

final class Equivocation implements Attack {
  private final AttackContext attacker;
  private ByzantineFault fault = ByzantineFault.OFF;
  private final Set<List<Record>> supported = new LinkedHashSet<>();

  Equivocation(AttackContext attacker) {
    this.attacker = attacker;
  }

  ByzantineFault fault() {
    return fault;
  }

  @Override
  public void tick(Timestamp now) {
    if (attacker.chance().percent(15)) {
      fault = attacker.chance().flip() ? ByzantineFault.TWINS : ByzantineFault.OFF;
    }
  }

  @Override
  public boolean admits(NodeId from, Message message) {
    if (message instanceof ReplicaMessage.Consensus(ShardId shard, AgreementMessage inner)) {
      if (inner instanceof PrePrepare proposal) {
        support(from, shard, proposal.vote().vote(), proposal.signature());
      } else if (inner instanceof AgreementMessage.Prepare prepare) {
        support(from, shard, prepare.vote().vote(), prepare.leaderSignature());
      }
    }
    return true;
  }

  /// Sends a peer votes for whichever block that peer has voted for.
  private void support(
      NodeId peer, ShardId shard, BlockVote vote, ReplicaSignature leaderSignature) {
    if (supported.add(List.of(peer, vote))) {
      attacker.count(AttackKind.EQUIVOCATION);
      var commit = new BlockVote(Phase.COMMIT, vote.view(), vote.height(), vote.block());
      attacker.send(
          peer,
          new ReplicaMessage.Consensus(
              shard, new AgreementMessage.Prepare(attacker.sign(shard, vote), leaderSignature)));
      attacker.send(
          peer,
          new ReplicaMessage.Consensus(
              shard, new AgreementMessage.Commit(attacker.sign(shard, commit))));
    }
  }

  /// Drops the underlying replica's own votes, which would expose the equivocation to most peers
  /// before it has an effect.
  @Override
  public Optional<Message> rewrite(NodeId to, Message message) {
    boolean isVote =
        message instanceof ReplicaMessage.Consensus(_, AgreementMessage inner)
            && (inner instanceof AgreementMessage.Commit
                || inner instanceof AgreementMessage.Prepare);
    return isVote ? Optional.empty() : Optional.of(message);
  }
}
