package meridian.assembly;

import java.util.Map;
import java.util.random.RandomGenerator;
import meridian.coordinate.Coordinator;
import meridian.coordinate.CoordinatorHost;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.Router;
import meridian.model.Hlc;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.Timestamp;
import meridian.node.ClockRule;
import meridian.node.Now;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardHost;
import meridian.shard.ShardLayout;
import meridian.shard.ShardNode;
import meridian.shard.Tuning;

/// Builds nodes for production, simulation, latency measurement and state-space exploration.
///
/// @param layout the cluster's initial shard layout
/// @param roundTripMicros the round-trip times to the servers, where known before the first message
/// @param rule the clock-bound settings in the node's stored cluster map
public record NodeAssembly(
    NodeId self,
    RegionId region,
    ShardLayout layout,
    Tuning tuning,
    CoordinatorLimits limits,
    Map<NodeId, Long> roundTripMicros,
    ClockRule rule,
    CoordinatorHost host) {

  /// Builds a server: its shards, and a coordinator that shares their clock.
  public ServerNode server(
      RecoveredStores stores, ShardHost shardHost, RandomGenerator random, Now now) {
    Hlc hlc = clock(stores.clockBound());
    return new ServerNode(
        self, shards(hlc, stores, shardHost, random, now), coordinator(hlc), host.serverOf());
  }

  /// Builds a coordinator that runs without a server.
  ///
  /// @param servers the number of servers in the cluster file
  public CoordinatorNode standalone(int servers) {
    Hlc hlc = clock(Timestamp.ZERO);
    return new CoordinatorNode(self, coordinator(hlc), hlc, servers, host);
  }

  /// Builds only the shards of a server, for runs that step coordinators separately.
  public ShardNode shards(
      Hlc hlc, RecoveredStores stores, ShardHost shardHost, RandomGenerator random, Now now) {
    return new ShardNode(self, layout, tuning, hlc, stores, shardHost, random, now);
  }

  /// Builds only a coordinator. The caller supplies the cluster's time.
  public Coordinator coordinator(Hlc hlc) {
    return new Coordinator(
        self,
        region,
        hlc,
        new Router(layout, roundTripMicros),
        limits.within(tuning.settings().outcomeMillis()),
        rule,
        host);
  }

  public Hlc clock(Timestamp floor) {
    return new Hlc(floor, tuning.clockOffsetMillisMax());
  }
}
