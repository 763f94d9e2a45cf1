package meridian.server.host;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import meridian.config.LiveSettings;
import meridian.config.NodeConfig;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.participant.group.ProtectedTimestamps;
import meridian.runtime.GatekeeperView;
import meridian.shard.IdleShards;
import meridian.shard.ShardHost;
import meridian.shard.placement.GatheringHost;
import meridian.storage.Feature;

/// Gives a node's shards the state of its process.
record ProcessShardHost(
    NodeConfig config,
    GatekeeperView features,
    ControlPlaneService map,
    UnaryOperator<NodeId> servers,
    boolean hasLostStores,
    Supplier<Signer> key)
    implements ShardHost {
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
    return servers.apply(node);
  }

  @Override
  public boolean hasReplacedDisk(NodeId server) {
    return features.hasReplacedDisk(server);
  }

  @Override
  public boolean isListed() {
    return map.listsSelf();
  }

  @Override
  public ProtectedTimestamps protectedTimestamps() {
    return map.feeds().current();
  }

  @Override
  public boolean followsLoadByDefault() {
    return LiveSettings.followsLoadByDefault(config.cluster(), map.map(), features::isInUse);
  }

  @Override
  public Signer ledgerKey() {
    return key.get();
  }

  @Override
  public IdleShards.Policy idlePolicy() {
    return IdleShards.Policy.DEFAULT;
  }

  @Override
  public GatheringHost gathering() {
    return new ProcessLeaderGatheringHost(
        config.node().orElseThrow(), config.cluster().leaders(), map::map);
  }

  @Override
  public boolean allowsDormancy() {
    return map.map().wishes().isEnabled(LiveSettings.ALLOW_DORMANCY);
  }
}
