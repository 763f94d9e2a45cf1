package meridian.latency;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.paxos.Distances;
import meridian.runtime.RegionMatrix;
import meridian.shard.Layout;

/// Where everything is in a measurement of latency: a server, a coordinator and a client in each
/// region, and a shard led from each region whose replicas are in the regions nearest to it.
public final class LatencyPlan {
  /// Which regions, and how far apart.
  public record Regions(RegionMatrix matrix, List<RegionId> names) {
    public Regions {
      names = List.copyOf(names);
    }

    /// @param wanted the names of some; none for all that there are
    /// @throws IllegalArgumentException if one is unknown, or there are fewer than three
    public static Regions of(List<String> wanted) {
      RegionMatrix matrix = RegionMatrix.load();
      List<RegionId> names =
          wanted.isEmpty()
              ? List.copyOf(matrix.regions())
              : wanted.stream().map(matrix::require).distinct().toList();
      if (names.size() < 3) {
        throw new IllegalArgumentException("--regions needs three or more different regions");
      }
      return new Regions(matrix, names);
    }

    /// @throws IllegalArgumentException if it is not one of these
    public RegionId require(String name) {
      return names.stream()
          .filter(region -> region.name().equals(name))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "--load-from must be one of the regions measured, " + names + ": " + name));
    }
  }

  static final long COORDINATORS_FROM = 70_000;
  static final long CLIENTS_FROM = 80_000;

  private static final int PARTICIPANTS_MAX = 4;
  private static final long WITHIN_REGION_MICROS = 50;

  public final List<RegionId> regions;
  public final Layout layout;
  private final RegionMatrix matrix;

  /// @param replicas how many each shard has; at most as many as there are regions
  public LatencyPlan(RegionMatrix matrix, List<RegionId> regions, int replicas) {
    this.matrix = matrix;
    this.regions = List.copyOf(regions);
    List<ShardMap.Shard> shards = new ArrayList<>();
    for (int i = 0; i < regions.size(); i++) {
      KeyRange range =
          new KeyRange(
              i == 0 ? Key.EMPTY : key(i, ""),
              i == regions.size() - 1 ? Optional.empty() : Optional.of(key(i + 1, "")));
      shards.add(new ShardMap.Shard(new ShardId(i + 1), range, 1, group(i, replicas)));
    }
    this.layout = new Layout(new ShardMap(1, shards), group(0, Math.min(3, replicas)));
  }

  /// A key of the shard that is led from a region.
  public static Key key(int region, String rest) {
    return Key.utf8((char) ('a' + region) + rest);
  }

  private List<NodeId> group(int leader, int replicas) {
    List<Integer> byDistance = new ArrayList<>();
    for (int i = 0; i < regions.size(); i++) {
      byDistance.add(i);
    }
    byDistance.sort(Comparator.comparingLong(i -> i == leader ? -1 : way(leader, i)));
    return byDistance.stream().limit(replicas).map(LatencyPlan::server).toList();
  }

  /// The shard that is led from a region at first.
  public static ShardId shard(int region) {
    return new ShardId(region + 1);
  }

  public static NodeId server(int region) {
    return new NodeId(region + 1L);
  }

  public static NodeId coordinator(int region) {
    return new NodeId(COORDINATORS_FROM + region);
  }

  public static NodeId client(int region) {
    return new NodeId(CLIENTS_FROM + region);
  }

  public int region(NodeId node) {
    long number = node.number();
    long base =
        number >= CLIENTS_FROM ? CLIENTS_FROM : number >= COORDINATORS_FROM ? COORDINATORS_FROM : 1;
    return (int) (number - base);
  }

  public long way(NodeId from, NodeId to) {
    return way(region(from), region(to));
  }

  private long way(int from, int to) {
    return from == to
        ? WITHIN_REGION_MICROS
        : matrix.rttMicros(regions.get(from), regions.get(to)) / 2;
  }

  /// The shards, by the region that each is led from at first, of which every run of one to four
  /// neighbours is to be measured, round the corner, too.
  ///
  /// @param here the region in which each must have a replica, if that is wanted
  public List<List<Integer>> runsOfShards(Optional<Integer> here) {
    List<Integer> shards =
        IntStream.range(0, regions.size())
            .filter(
                shard ->
                    here.isEmpty() || replicas(shard(shard)).contains(server(here.orElseThrow())))
            .boxed()
            .toList();
    List<List<Integer>> runs = new ArrayList<>();
    for (int length = 1; length <= Math.min(PARTICIPANTS_MAX, shards.size()); length++) {
      for (int first = 0; first < shards.size(); first++) {
        List<Integer> run = new ArrayList<>();
        for (int i = 0; i < length; i++) {
          run.add(shards.get((first + i) % shards.size()));
        }
        Collections.sort(run);
        runs.add(run);
      }
    }
    return runs;
  }

  /// Between the servers.
  public Distances distances() {
    List<NodeId> servers = new ArrayList<>();
    for (int i = 0; i < regions.size(); i++) {
      servers.add(server(i));
    }
    return Distances.between(servers, (from, to) -> 2 * way(from, to));
  }

  public SortedMap<NodeId, Long> distances(NodeId from) {
    SortedMap<NodeId, Long> distances = new TreeMap<>();
    for (int i = 0; i < regions.size(); i++) {
      distances.put(server(i), 2 * way(from, server(i)));
    }
    return distances;
  }

  /// The least time in which a coordinator could learn that a majority with the present leader is
  /// durable: the leader's own word, and enough followers', asked directly or by the leader.
  public long boundLeader(NodeId coordinator, ShardId shard, NodeId leader) {
    return boundLeader(this::way, coordinator, replicas(shard), leader);
  }

  /// The same anywhere.
  ///
  /// @param way how long a message takes from one node to another, in microseconds
  /// @param replicas two or more, the leader among them
  public static long boundLeader(
      ToLongBiFunction<NodeId, NodeId> way,
      NodeId coordinator,
      List<NodeId> replicas,
      NodeId leader) {
    long there = way.applyAsLong(coordinator, leader);
    long[] followers =
        replicas.stream()
            .filter(node -> !node.equals(leader))
            .mapToLong(
                node -> {
                  long back = way.applyAsLong(node, coordinator);
                  return Math.min(2 * back, there + way.applyAsLong(leader, node) + back);
                })
            .sorted()
            .toArray();
    return Math.max(2 * there, followers[replicas.size() / 2 - 1]);
  }

  /// The same of any majority.
  public long boundAny(NodeId coordinator, ShardId shard) {
    long[] all =
        replicas(shard).stream().mapToLong(node -> 2 * way(coordinator, node)).sorted().toArray();
    return all[all.length / 2];
  }

  public List<NodeId> replicas(ShardId shard) {
    return layout.map().find(shard).orElseThrow().replicas();
  }
}
