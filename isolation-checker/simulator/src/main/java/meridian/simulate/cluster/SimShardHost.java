package meridian.simulate.cluster;

import java.util.List;
import meridian.control.LocalClusterMap;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.participant.group.ProtectedTimestamps;
import meridian.runtime.GatekeeperView;
import meridian.shard.IdleShards;
import meridian.shard.ShardHost;
import meridian.shard.placement.GatheringHost;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.StaticShardHost;
import meridian.storage.Feature;

/// Gives the shards of a [SimProcess] access to its enabled features, identity and control plane.
final class SimShardHost implements ShardHost {
  private final SimulatedCluster cluster;
  private final NodeMachine machine;
  private final GatekeeperView features;
  private final LocalClusterMap local;
  private final GatheringHost gathering;
  private final IdleShards.Policy idlePolicy;

  SimShardHost(
      SimulatedCluster cluster,
      NodeMachine machine,
      GatekeeperView features,
      LocalClusterMap local,
      SeededRandom chance) {
    this.cluster = cluster;
    this.machine = machine;
    this.features = features;
    this.local = local;
    boolean isEager = cluster.has(DisruptionKind.EAGER_PLACEMENT);
    this.gathering =
        isEager ? new SimLeaderGathering(chance.split("gathering")) : StaticShardHost.NO_GATHERING;
    this.idlePolicy =
        isEager
            ? new IdleShards.Policy(1, chance.split("idle").pick(List.of(50_000L, 500_000L)))
            : IdleShards.Policy.DEFAULT;
  }

  @Override
  public boolean isInUse(Feature feature) {
    return features.isInUse(feature);
  }

  @Override
  public boolean allowsReferences() {
    return true;
  }

  @Override
  public NodeId serverOf(NodeId node) {
    return cluster.serverOf(node);
  }

  /// Always false: a simulated disk is only lost as a whole, together with its identity.
  @Override
  public boolean hasLostStores() {
    return false;
  }

  @Override
  public boolean hasReplacedDisk(NodeId server) {
    return features.hasReplacedDisk(server);
  }

  @Override
  public boolean isListed() {
    return local.listsSelf();
  }

  @Override
  public ProtectedTimestamps protectedTimestamps() {
    return local.feeds().current();
  }

  @Override
  public boolean followsLoadByDefault() {
    return features.isInUse(Feature.LOAD_FOLLOWING);
  }

  @Override
  public Signer ledgerKey() {
    return machine.volume().ledgerKey();
  }

  @Override
  public IdleShards.Policy idlePolicy() {
    return idlePolicy;
  }

  @Override
  public GatheringHost gathering() {
    return gathering;
  }

  @Override
  public boolean allowsDormancy() {
    return cluster.has(DisruptionKind.EAGER_PLACEMENT);
  }
}
