package meridian.simulate.cluster;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.directory.ClockRows;
import meridian.directory.ClusterMap;
import meridian.identity.Gatekeeper;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.net.HostPort;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.Input;
import meridian.participant.group.Settings;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;

/// The initial configuration of a simulated cluster, which production reads from the cluster file.
public interface InitialClusterConfig {
  ClusterMap firstMap();

  ShardLayout layout();

  Tuning tuning();

  /// The clock bound until an operator sets another.
  ClockBound clocks();

  /// Returns an initial map with each server in its own region.
  static ClusterMap mapOf(int servers, ShardLayout layout) {
    SortedMap<NodeId, ClusterMap.Node> nodes = new TreeMap<>();
    for (int i = 1; i <= servers; i++) {
      NodeId id = new NodeId(i);
      nodes.put(
          id, new ClusterMap.Node(id, new RegionId("r" + i), address(i), 0, ClusterMap.State.IN));
    }
    SortedMap<ShardId, ClusterMap.Shard> all = new TreeMap<>();
    layout.shards().forEach(shard -> all.put(shard.id(), new ClusterMap.Shard(shard, 0)));
    return new ClusterMap(0, nodes, all);
  }

  default SortedSet<NodeId> founders() {
    return new TreeSet<>(firstMap().nodes().keySet());
  }

  default Gatekeeper.ConfiguredRole seat(NodeId server) {
    boolean holdsSoleReplica =
        layout().shards().stream().anyMatch(shard -> shard.replicas().equals(List.of(server)));
    return new Gatekeeper.ConfiguredRole(
        server,
        founders(),
        holdsSoleReplica,
        layout().shards().stream().map(ShardMap.Shard::replicas).toList());
  }

  default ClockRule clockRule(ClusterMap map) {
    return ClockRows.rule(map, clocks());
  }

  default ClockBound clocksWantedBy(ClusterMap map) {
    return clocks();
  }

  /// Converts a map to the input that delivers it to a node.
  default Input.Mapped mapped(ClusterMap map) {
    ClockRule rule = clockRule(map);
    Settings closing = tuning().withClockBound(rule.bound()).settings();
    var clocks = new Input.Mapped.Clocks(rule, closing.closedLagMillis(), closing.closeMicros());
    return new Input.Mapped(
        map.shardMap(),
        map.directory(),
        Optional.empty(),
        Optional.of(clocks).filter(any -> rule.isChanged()),
        map.configurations(),
        map.leaderlessShards(),
        map.preferredLeaders());
  }

  static HostPort address(long machine) {
    return new HostPort("machine" + machine, 7101);
  }
}
