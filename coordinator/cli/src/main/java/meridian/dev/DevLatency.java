package meridian.dev;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.ReadOptions;
import meridian.config.ClusterFile;
import meridian.config.LeaderConfig;
import meridian.latency.LatencyKind;
import meridian.latency.LatencyPlan;
import meridian.latency.LatencyRow;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.paxos.FastPathSettings;
import meridian.program.Program;
import meridian.runtime.Cluster;

/// The real-time counterpart of `simulate --latency`. It uses real nodes, files and streams, delays
/// each stream by half the round trip between its regions, and runs a client beside each node.
final class DevLatency {
  /// The number of unmeasured warm-up rounds. During them, connections open, coordinators learn
  /// each shard's leader and fast-path voters, and the JVM compiles hot code.
  private static final int WARM_UP = 2;

  private static final int ROUNDS = 3;
  private static final long LEADERS_MILLIS_MAX = 20_000;
  private static final double NANOS_PER_MICRO = 1e3;
  private static final Duration STALENESS = Duration.ofSeconds(3);
  private static final Executor THREADS = Thread::startVirtualThread;

  private final LatencyPlan plan;
  private final int replicas;
  private final DevCluster cluster;

  private DevLatency(LatencyPlan plan, int replicas, DevCluster cluster) {
    this.plan = plan;
    this.replicas = replicas;
    this.cluster = cluster;
  }

  /// Measures each region, shard count and request kind with three replicas, and also with five if
  /// there are enough regions.
  ///
  /// @param folder the directory for temporary files
  /// @param stay stops the clusters if the process is terminated early
  static List<LatencyRow> table(
      LatencyPlan.Regions where, FastPathSettings fastPath, Path folder, DevLifecycle stay)
      throws IOException, InterruptedException {
    List<LatencyRow> rows = new ArrayList<>();
    for (int replicas : List.of(3, 5)) {
      if (replicas <= where.names().size()) {
        LatencyPlan plan = new LatencyPlan(where.matrix(), where.names(), replicas);
        List<Cluster.Member> members = new ArrayList<>();
        for (int region = 0; region < plan.regions.size(); region++) {
          members.add(
              new Cluster.Member(
                  LatencyPlan.server(region), plan.regions.get(region), "127.0.0.1", 0));
        }
        ClusterFile file =
            new ClusterFile("latency-" + replicas, members, plan.layout, LeaderConfig.STAY);
        Path data = folder.resolve(String.valueOf(replicas));
        DevPlan dev = new DevPlan(file, data, Optional.of(where.matrix()), fastPath);
        try (DevCluster cluster = stay.start(dev)) {
          cluster.awaitLeaders(LEADERS_MILLIS_MAX);
          rows.addAll(new DevLatency(plan, replicas, cluster).measure());
        }
      }
    }
    return rows;
  }

  private List<LatencyRow> measure() throws InterruptedException, IOException {
    List<LatencyRow> rows = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<List<LatencyRow>>> regions = new ArrayList<>();
      for (int region = 0; region < plan.regions.size(); region++) {
        int here = region;
        regions.add(threads.submit(() -> from(here)));
      }
      for (Future<List<LatencyRow>> region : regions) {
        rows.addAll(region.get());
      }
      return rows;
    } catch (ExecutionException failed) {
      throw new IOException("a region could not be measured: " + failed.getCause(), failed);
    }
  }

  /// Measures sequential requests from a client beside the region's node.
  private List<LatencyRow> from(int region) {
    Cluster.Member node = cluster.members().get(region);
    String uri = "meridian://" + node.address();
    Map<LatencyKind, SortedMap<Integer, List<LatencyRow.Sample>>> samples =
        new EnumMap<>(LatencyKind.class);
    try (Database database = Meridian.connect(uri, Options.defaults())) {
      for (LatencyKind kind : LatencyKind.values()) {
        for (int round = 0; round < WARM_UP + ROUNDS; round++) {
          for (List<Integer> shards : plan.runsOfShards(kind.where(region))) {
            double micros = timeRequest(database, kind, keys(shards, region + "/" + round));
            if (round >= WARM_UP) {
              samples
                  .computeIfAbsent(kind, k -> new TreeMap<>())
                  .computeIfAbsent(shards.size(), n -> new ArrayList<>())
                  .add(sample(region, shards, micros));
            }
          }
        }
      }
    }
    List<LatencyRow> rows = new ArrayList<>();
    samples.forEach(
        (kind, byShards) ->
            byShards.forEach(
                (shards, of) ->
                    rows.add(
                        LatencyRow.of(
                            kind.label, plan.regions.get(region).name(), shards, replicas, of))));
    return rows;
  }

  private static List<Key> keys(List<Integer> shards, String rest) {
    return shards.stream().map(shard -> LatencyPlan.key(shard, rest)).toList();
  }

  /// @return the request's latency in microseconds
  private static double timeRequest(Database database, LatencyKind kind, List<Key> keys) {
    long begun = System.nanoTime();
    switch (kind) {
      case COMMIT ->
          database.transact(
              tx -> {
                keys.forEach(key -> tx.put(key, Value.utf8("measured")));
                return keys.size();
              });
      case READ -> database.getAll(keys);
      case SNAPSHOT -> database.read(ReadOptions.stale(STALENESS), tx -> tx.getAll(keys));
      case PROGRAM -> database.execute(LatencyKind.program(keys));
      case PROGRAM_HOT -> {
        // Two programs contend for the same keys. Measure until the later one finishes.
        Program program = LatencyKind.program(keys);
        var other = CompletableFuture.supplyAsync(() -> database.execute(program), THREADS);
        database.execute(program);
        other.join();
      }
    }
    return (System.nanoTime() - begun) / NANOS_PER_MICRO;
  }

  private LatencyRow.Sample sample(int region, List<Integer> places, double micros) {
    NodeId coordinator = LatencyPlan.coordinator(region);
    long withLeader = 0;
    long ofAny = 0;
    for (int place : places) {
      ShardId shard = LatencyPlan.shard(place);
      NodeId leader = cluster.leader(shard).orElse(plan.replicas(shard).getFirst());
      withLeader = Math.max(withLeader, plan.boundLeader(coordinator, shard, leader));
      ofAny = Math.max(ofAny, plan.boundAny(coordinator, shard));
    }
    return new LatencyRow.Sample(micros, withLeader, ofAny, OptionalLong.empty());
  }
}
