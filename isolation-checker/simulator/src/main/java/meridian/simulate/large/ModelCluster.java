package meridian.simulate.large;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.directory.Automation;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMeasurements;
import meridian.directory.OperatorSettings;
import meridian.directory.ReplicaMover;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.directory.ShardBoundaries;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.paxos.RoundTripMatrix;
import meridian.simulate.cluster.InitialClusterConfig;
import meridian.simulate.kernel.SeededRandom;

/// Servers that carry out membership requests without running a protocol. A copy takes as long as
/// its shard's size requires, and concurrent copies share the bandwidth of their sender and their
/// target.
final class ModelCluster {
  /// Three replicas need a fourth region, or nothing could replace a lost one.
  static final int REGIONS = 4;

  static final int REPLICAS = 3;

  /// The measured speed of a replica copy.
  private static final long BYTES_PER_MILLI = 22_000;

  private record Copy(MembershipOrder order, NodeId from, NodeId to, long bytesLeft) {}

  private final SortedMap<ShardId, ClusterMeasurements.Shard> sizes = new TreeMap<>();
  private final SortedMap<ShardId, Copy> copies = new TreeMap<>();
  private final Set<NodeId> down = new HashSet<>();
  private final ClusterMap first;

  /// Creates a balanced cluster. Servers take their regions in turn, and shards have 256 to 512
  /// MiB.
  ModelCluster(int servers, int shards, SeededRandom chance) {
    List<NodeId> nodes = new ArrayList<>();
    SortedMap<NodeId, ClusterMap.Node> entries = new TreeMap<>();
    for (int i = 1; i <= servers; i++) {
      var id = new NodeId(i);
      nodes.add(id);
      entries.put(
          id,
          new ClusterMap.Node(
              id,
              new RegionId("r" + region(id)),
              InitialClusterConfig.address(i),
              0,
              ClusterMap.State.IN));
    }
    Map<NodeId, Integer> counts = new HashMap<>();
    SortedMap<ShardId, ClusterMap.Shard> all = new TreeMap<>();
    SortedSet<Key> boundaries = new TreeSet<>();
    for (int i = 0; i <= shards; i++) {
      var id = new ShardId(i);
      KeyRange keys =
          i == 0
              ? KeyRange.ALL
              : new KeyRange(
                  firstKey(i), i == shards ? Optional.empty() : Optional.of(firstKey(i + 1)));
      keys.end().ifPresent(boundaries::add);
      all.put(
          id,
          new ClusterMap.Shard(new ShardMap.Shard(id, keys, 1, place(nodes, counts, chance)), 0));
      var bytes =
          new ClusterMeasurements.Amount(chance.between(256 << 20, 511 << 20), Optional.empty());
      sizes.put(
          id,
          new ClusterMeasurements.Shard(
              Ballot.ZERO,
              keys,
              bytes,
              0,
              new ClusterMeasurements.Amount(0, Optional.empty()),
              new TreeMap<>()));
    }
    this.first =
        new ClusterMap(
                1,
                entries,
                all,
                OperatorSettings.NONE,
                new ShardBoundaries(Migrations.NONE, boundaries, Optional.empty()))
            .with(Automation.DEFAULT);
  }

  /// Chooses the emptiest servers of different regions, and breaks ties at random.
  private static List<NodeId> place(
      List<NodeId> nodes, Map<NodeId, Integer> counts, SeededRandom chance) {
    Collections.shuffle(nodes, chance);
    nodes.sort(Comparator.comparingInt(node -> counts.getOrDefault(node, 0)));
    Set<Long> regions = new HashSet<>();
    List<NodeId> members =
        nodes.stream().filter(node -> regions.add(region(node))).limit(REPLICAS).toList();
    members.forEach(node -> counts.merge(node, 1, Integer::sum));
    return members;
  }

  private static Key firstKey(int shard) {
    return shard == 1 ? Key.EMPTY : Key.utf8(String.format(Locale.ROOT, "%024d", shard));
  }

  static long region(NodeId node) {
    return node.number() % REGIONS;
  }

  ClusterMap firstMap() {
    return first;
  }

  ClusterMeasurements reports() {
    return new ClusterMeasurements(sizes, RoundTripMatrix.UNKNOWN, new TreeMap<>());
  }

  void lose(List<NodeId> servers) {
    down.addAll(servers);
  }

  boolean isUp(NodeId server) {
    return !down.contains(server);
  }

  /// Starts a copy, unless the request is a repetition.
  void order(MembershipOrder order, ClusterMap map) {
    List<NodeId> members = map.shard(order.shard()).orElseThrow().members();
    List<NodeId> targets =
        order.members().stream().filter(node -> !members.contains(node)).toList();
    Invariant.check(
        targets.size() == 1 && isUp(targets.getFirst()),
        "%s does not move one replica to a running server",
        order);
    NodeId sender = members.stream().filter(this::isUp).findFirst().orElseThrow();
    long bytes = Objects.requireNonNull(sizes.get(order.shard())).bytes().total();
    Copy copy =
        copies.computeIfAbsent(
            order.shard(), _ -> new Copy(order, sender, targets.getFirst(), bytes));
    Invariant.check(copy.order().equals(order), "%s competes with %s", order, copy.order());
  }

  /// Lets time pass, and returns the configurations that the finished copies have led to.
  Map<ShardId, Configuration> advance(long millis) {
    Map<NodeId, Integer> sending = new HashMap<>();
    Map<NodeId, Integer> receiving = new HashMap<>();
    ReplicaMover.Limits limits = ReplicaMover.Limits.DEFAULT;
    for (Copy copy : copies.values()) {
      Invariant.check(
          sending.merge(copy.from(), 1, Integer::sum) <= limits.outgoing()
              && receiving.merge(copy.to(), 1, Integer::sum) <= limits.incoming(),
          "%s exceeds a server's limit",
          copy);
    }
    Map<ShardId, Configuration> settled = new TreeMap<>();
    for (Copy copy : List.copyOf(copies.values())) {
      MembershipOrder order = copy.order();
      int sharers =
          Math.max(sending.getOrDefault(copy.from(), 1), receiving.getOrDefault(copy.to(), 1));
      long left = copy.bytesLeft() - millis * BYTES_PER_MILLI / sharers;
      if (left > 0) {
        copies.put(order.shard(), new Copy(order, copy.from(), copy.to(), left));
      } else {
        copies.remove(order.shard());
        settled.put(
            order.shard(), new Configuration(order.present() + 1, order.members(), List.of()));
      }
    }
    return settled;
  }

  /// How long a copy of a shard takes if no other runs.
  long soloMillis(ShardId shard) {
    return Objects.requireNonNull(sizes.get(shard)).bytes().total() / BYTES_PER_MILLI;
  }
}
