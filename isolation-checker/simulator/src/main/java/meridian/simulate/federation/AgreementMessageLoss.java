package meridian.simulate.federation;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementMessage.ChainReply;
import meridian.federation.agreement.AgreementMessage.PrePrepare;
import meridian.federation.node.EnvelopeCodec;
import meridian.federation.replica.ReplicaMessage;
import meridian.ledger.format.InvalidChain;
import meridian.model.Loops;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Envelope;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork;
import meridian.simulate.kernel.World;

/// Drops the messages of one phase of agreement, which random loss rarely does.
final class AgreementMessageLoss implements SimNetwork.Tampering {
  private record Loss(ShardId shard, List<NodeId> receivers, Class<?> phase) {
    /// Whether to drop a message. Fetched blocks are dropped too, since they would soon make up for
    /// the lost messages.
    boolean covers(NodeId to, Envelope envelope) {
      try {
        return receivers.contains(to)
            && EnvelopeCodec.open(envelope) instanceof ReplicaMessage.Consensus consensus
            && consensus.shard().equals(shard)
            && (phase.isInstance(consensus.message()) || consensus.message() instanceof ChainReply);
      } catch (InvalidChain garbled) {
        return false;
      }
    }
  }

  private static final List<Class<?>> PHASES =
      List.of(PrePrepare.class, AgreementMessage.Prepare.class, AgreementMessage.Commit.class);

  private final World world;
  private final SimNetwork.Tampering links;
  private final SeededRandom chance;
  private final List<Loss> active = new ArrayList<>();

  /// @param links delays the messages that are not dropped
  AgreementMessageLoss(World world, SimNetwork.Tampering links) {
    this.links = links;
    this.world = world;
    this.chance = world.chance("lost phases");
    world.network().tamper(this);
  }

  void begin(ShardId shard, List<NodeId> receivers, long micros) {
    world.tally().count("fault: lost phase");
    var loss = new Loss(shard, receivers, chance.pick(PHASES));
    active.add(loss);
    world.after(micros, () -> active.remove(loss));
  }

  @Override
  public List<Long> delays(NodeId from, NodeId to, Message message) {
    return message instanceof Envelope envelope
            && Loops.any(active, loss -> loss.covers(to, envelope))
        ? List.of()
        : links.delays(from, to, message);
  }
}
