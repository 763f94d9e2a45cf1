package meridian.simulate.federation;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import meridian.federation.node.EnvelopeCodec;
import meridian.federation.testbed.SlowLink;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.node.Envelope;
import meridian.simulate.kernel.SimNetwork;

/// Sends the envelopes between members over [SlowLink]s, if the plan limits their bandwidth.
final class LimitedBandwidth implements SimNetwork.Tampering {
  /// A wait that shows a queue, since it is longer than a small envelope takes.
  private static final long CONGESTED_MICROS = 100_000;

  private final FederatedCluster cluster;
  private final Map<NodeId, Map<NodeId, SlowLink>> links = new TreeMap<>();

  LimitedBandwidth(FederatedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public List<Long> delays(NodeId from, NodeId to, Message message) {
    OptionalLong limit = cluster.plan().bytesPerSecond();
    if (limit.isEmpty()
        || FederatedPlan.memberOf(from) == FederatedPlan.memberOf(to)
        || !(EnvelopeCodec.wrap(message) instanceof Envelope envelope)) {
      return List.of(0L);
    }
    long now = cluster.world().nowMicros();
    OptionalLong arrival =
        links
            .computeIfAbsent(from, _ -> new TreeMap<>())
            .computeIfAbsent(to, _ -> new SlowLink(limit.getAsLong()))
            .send(envelope.body(), now);
    if (arrival.isEmpty()) {
      return List.of();
    }
    long micros = arrival.getAsLong() - now;
    if (micros > CONGESTED_MICROS) {
      cluster.count(FederatedCoveragePoint.CONGESTED_ENVELOPES);
    }
    return List.of(micros);
  }
}
