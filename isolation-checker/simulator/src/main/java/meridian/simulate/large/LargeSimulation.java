package meridian.simulate.large;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import meridian.directory.AutoSplitter;
import meridian.directory.ClusterMap;
import meridian.directory.MigrationThrottle;
import meridian.directory.ReplicaMover;
import meridian.model.Invariant;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.report.SimulationFailed;

/// Takes a large cluster through the loss of a server, and then of its whole region. After each
/// loss, every shard must regain its replicas in three regions, and the planners must come to rest.
public final class LargeSimulation {
  public static final int SERVERS = 100;
  public static final int SHARDS = 10_000;

  /// Production plans every 500 ms. Longer rounds make a run cheaper, and its repairs slower.
  private static final long ROUND_MILLIS = 10_000;

  private static final int ROW_BYTES_MAX = 64 << 10;

  /// The result of one phase.
  ///
  /// @param moves includes those that balance the load afterwards
  /// @param repairSeconds the virtual time from the first move until no replica is missing
  /// @param serialSeconds the time that the same copies would take one after another
  /// @param planMillis the mean real time of a planning round
  /// @param readMillis the mean real time to read the changed map
  public record Phase(
      String name,
      int lostReplicas,
      int moves,
      int concurrentMoves,
      long repairSeconds,
      long serialSeconds,
      long planMillis,
      long readMillis,
      int largestRowBytes) {
    public String line() {
      return ("%s: %d replicas restored in %d s (one at a time: %d s); %d moves, up to %d at once;"
              + " planning round %d ms, map read %d ms, largest map row %d bytes")
          .formatted(
              name,
              lostReplicas,
              repairSeconds,
              serialSeconds,
              moves,
              concurrentMoves,
              planMillis,
              readMillis,
              largestRowBytes);
    }

    public String json() {
      return new JsonObject()
          .put("phase", name)
          .put("lostReplicas", lostReplicas)
          .put("moves", moves)
          .put("concurrentMoves", concurrentMoves)
          .put("repairSeconds", repairSeconds)
          .put("serialSeconds", serialSeconds)
          .put("planMillis", planMillis)
          .put("readMillis", readMillis)
          .put("largestRowBytes", largestRowBytes)
          .encode();
    }
  }

  private final ModelCluster cluster;
  private final LongSupplier realNanos;
  private final StoredMap stored = new StoredMap();
  private final ReplicaMover mover = new ReplicaMover(ReplicaMover.Limits.DEFAULT);
  private final AutoSplitter splitter = new AutoSplitter();
  private ClusterMap map;
  private long nowMillis;

  private LargeSimulation(ModelCluster cluster, LongSupplier realNanos) {
    this.cluster = cluster;
    this.realNanos = realNanos;
    this.map = cluster.firstMap();
  }

  /// @param realNanos a clock for the reported costs, which does not affect the run
  /// @param results receives each phase as it ends
  /// @throws SimulationFailed if a check fails
  public static void run(
      long seed, int servers, int shards, LongSupplier realNanos, Consumer<Phase> results) {
    var chance = new SeededRandom(seed);
    var run = new LargeSimulation(new ModelCluster(servers, shards, chance), realNanos);
    List<NodeId> nodes = List.copyOf(run.map.nodes().keySet());
    NodeId server = chance.pick(nodes);
    try {
      results.accept(run.lose("server lost", List.of(server)));
      results.accept(
          run.lose(
              "region lost",
              nodes.stream()
                  .filter(node -> ModelCluster.region(node) == ModelCluster.region(server))
                  .toList()));
    } catch (Invariant.Broken failure) {
      throw new SimulationFailed(
          seed,
          String.valueOf(failure.getMessage()),
          "meridian simulate --large --seed " + seed,
          failure);
    }
  }

  private Phase lose(String name, List<NodeId> servers) {
    cluster.lose(servers);
    var planning = new LongSummaryStatistics();
    var reading = new LongSummaryStatistics();
    List<ShardId> lost = incompleteShards();
    Invariant.check(
        timed(planning, this::plan).isEmpty(), "replicas move before the servers count as lost");
    nowMillis += map.automation().replaceAfter().toMillis();
    long repairMillis = 0;
    int moves = 0;
    int concurrent = 0;
    for (var actions = timed(planning, this::plan);
        !actions.isEmpty();
        actions = timed(planning, this::plan)) {
      actions.forEach(action -> cluster.order(action.order(), map));
      concurrent = Math.max(concurrent, actions.size());
      repairMillis +=
          map.shards().values().stream().anyMatch(this::isIncomplete) ? ROUND_MILLIS : 0;
      moves += advance(reading);
      Invariant.check(
          moves <= 2 * lost.size(), "%s moves for %s lost replicas", moves, lost.size());
    }
    Invariant.check(
        incompleteShards().isEmpty(), "%s lack a replica or a region", incompleteShards());
    Invariant.check(
        stored.largestRowBytes() <= ROW_BYTES_MAX, "a row has %s bytes", stored.largestRowBytes());
    return new Phase(
        name,
        lost.size(),
        moves,
        concurrent,
        repairMillis / 1_000,
        lost.stream().mapToLong(cluster::soloMillis).sum() / 1_000,
        Math.round(planning.getAverage() / 1e6),
        Math.round(reading.getAverage() / 1e6),
        stored.largestRowBytes());
  }

  private List<ReplicaMover.Action> plan() {
    var pace = new MigrationThrottle(Duration.ZERO, Timestamp.ofMillis(nowMillis));
    var cut =
        splitter
            .next(map, cluster::isUp, cluster.reports(), pace, nowMillis)
            .map(AutoSplitter.Step::why);
    Invariant.check(cut.isEmpty(), "a needless split or merge: %s", cut);
    return mover.next(map, cluster::isUp, cluster.reports(), nowMillis);
  }

  /// Lets one round pass, and returns the number of finished moves.
  private int advance(LongSummaryStatistics reading) {
    nowMillis += ROUND_MILLIS;
    var settled = cluster.advance(ROUND_MILLIS);
    ClusterMap next = map.withConfigurations(settled);
    stored.write(next);
    map = timed(reading, () -> stored.read(map));
    Invariant.check(map.equals(next), "the stored map differs from the written one");
    return settled.size();
  }

  private List<ShardId> incompleteShards() {
    return map.shards().values().stream()
        .filter(this::isIncomplete)
        .map(shard -> shard.shard().id())
        .toList();
  }

  private boolean isIncomplete(ClusterMap.Shard shard) {
    return shard.members().stream()
            .filter(cluster::isUp)
            .map(ModelCluster::region)
            .distinct()
            .count()
        < ModelCluster.REPLICAS;
  }

  private <T> T timed(LongSummaryStatistics nanos, Supplier<T> work) {
    long began = realNanos.getAsLong();
    T result = work.get();
    nanos.accept(realNanos.getAsLong() - began);
    return result;
  }
}
