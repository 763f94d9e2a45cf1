package meridian.simulate.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.latency.LatencyKind;
import meridian.latency.LatencyPlan;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.Input;
import meridian.paxos.FastPathSettings;
import meridian.shard.Tuning;
import meridian.simulate.fixed.ThreeRegions;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.World;
import meridian.simulate.workload.RecordingTransaction;
import meridian.txn.ClientMessage;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The latency and throughput of leaderless shards, in virtual time. `-Dmeridian.figures` measures
/// more cases for longer, and prints the results.
@Tag("slow")
class LeaderlessSpeedTest {
  private static final boolean PRINTS = System.getProperty("meridian.figures") != null;
  private static final long SECONDS = 1_000_000;
  private static final List<String> REGIONS =
      List.of("oregon", "belgium", "taiwan", "iowa", "sydney");

  /// Writes one fresh key after another to one shard through each region's coordinator. Every
  /// region has a replica of every shard, and leads one.
  private static final class Writers implements Observer {
    private record Write(int region, int shard, long beganMicros) {}

    final LatencyPlan plan;
    final World world;

    /// The ratios of commit latency to the round trip to the nearest live majority, by region and
    /// shard.
    final Map<String, DoubleSummaryStatistics> ratios = new TreeMap<>();

    private final Map<Long, Write> pending = new TreeMap<>();
    private long lastId;

    /// The newest timestamp of any message.
    private Timestamp clock = Timestamp.ZERO;

    Writers(int replicas, boolean isLeaderless) {
      var where = LatencyPlan.Regions.of(REGIONS.subList(0, replicas));
      plan = new LatencyPlan(where.matrix(), where.names(), replicas);
      world = new LatencyCluster(plan, FastPathSettings.NEAREST, false, 1).world();
      world.observe(this);
      world.machines().forEach(Machine::boot);
      if (isLeaderless) {
        LatencyCluster.makeLeaderless(world, plan.layout);
      }
      run(3);
    }

    void run(long seconds) {
      world.runUntil(world.nowMicros() + seconds * SECONDS);
    }

    void start(int region) {
      IntStream.range(0, plan.regions.size()).forEach(shard -> write(region, shard));
    }

    private void write(int region, int shard) {
      long id = ++lastId;
      pending.put(id, new Write(region, shard, world.nowMicros()));
      Machine coordinator = world.machine(LatencyPlan.coordinator(region));
      var commit =
          LatencyKind.COMMIT.request(id, region, List.of(LatencyPlan.key(shard, "/" + id)), clock);
      coordinator.arrive(new Input.Deliver(LatencyPlan.client(region), Timestamp.ZERO, commit));
    }

    @Override
    public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
      clock = Timestamp.max(clock, stamp);
      if (message instanceof ClientMessage.Ended ended) {
        LatencyKind.COMMIT.check(ended);
        Write write = Objects.requireNonNull(pending.remove(ended.id()));
        ratios
            .computeIfAbsent(
                write.region() + "/" + write.shard(), _ -> new DoubleSummaryStatistics())
            .accept(ratio(write));
        world.after(0, () -> write(write.region(), write.shard()));
      }
    }

    private double ratio(Write write) {
      long[] roundTrips =
          plan.distances(LatencyPlan.coordinator(write.region())).entrySet().stream()
              .filter(server -> !world.machine(server.getKey()).isDestroyed())
              .mapToLong(Map.Entry::getValue)
              .sorted()
              .toArray();
      return (double) (world.nowMicros() - write.beganMicros())
          / roundTrips[plan.regions.size() / 2];
    }

    /// Returns the largest latency ratio, including commits that are still pending.
    double slowest() {
      return Stream.concat(
              ratios.values().stream().map(DoubleSummaryStatistics::getMax),
              pending.values().stream().map(this::ratio))
          .max(Double::compare)
          .orElseThrow();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void aCommitTakesOneRoundTripToTheNearestMajorityWhereverTheLeaderIs(int replicas) {
    var writers = new Writers(replicas, true);
    IntStream.range(0, replicas).forEach(writers::start);
    writers.run(5); // With fewer commits, the network's jitter decides the worst mean.
    double worst =
        writers.ratios.values().stream()
            .mapToDouble(DoubleSummaryStatistics::getAverage)
            .max()
            .orElseThrow();
    print(
        "%d replicas: mean of the worst region and leader %.3f, slowest commit %.3f",
        replicas, worst, writers.slowest());
    assertEquals(replicas * replicas, writers.ratios.size());
    assertTrue(worst >= 1 && worst <= 1.05, writers.ratios::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void theLossOfAServerDelaysNoCommit(int replicas) {
    for (int lost = 0; lost < (PRINTS ? replicas : 1); lost++) {
      double slowest = slowestWithout(lost, new Writers(replicas, true));
      print("%d replicas without %s: slowest commit %.3f", replicas, REGIONS.get(lost), slowest);
      // The simulated network delays a message by up to an eighth.
      assertTrue(slowest <= 1.125, slowest + " round trips without " + REGIONS.get(lost));
    }
  }

  @Test
  void theLossOfALeaderDelaysTheCommitsOfALeaderBasedShard() {
    double slowest = slowestWithout(0, new Writers(3, false));
    print("3 leader-based replicas without oregon: slowest commit %.3f", slowest);
    assertTrue(slowest > 2, slowest + " round trips");
  }

  private static double slowestWithout(int lost, Writers writers) {
    IntStream.range(0, writers.plan.regions.size())
        .filter(region -> region != lost)
        .forEach(writers::start);
    writers.run(1);
    writers.world.machine(LatencyPlan.server(lost)).destroy();
    writers.run(4);
    return writers.slowest();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void busyKeysCommitNearlyAsOftenAsInALeaderBasedShard(boolean reads) {
    long leaderBased = busyCommits(false, reads);
    long leaderless = busyCommits(true, reads);
    print(
        "64 clients on 10 keys, %s: %d commits against %d, %.3f",
        reads ? "read and write" : "write",
        leaderless,
        leaderBased,
        (double) leaderless / leaderBased);
    assertTrue(
        leaderBased > 50 && leaderless >= 0.9 * leaderBased,
        leaderless + " against " + leaderBased);
  }

  /// Returns the number of commits under contention. The run includes the fallback to a leader
  /// (rule O15).
  private static long busyCommits(boolean isLeaderless, boolean reads) {
    var cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);
    if (isLeaderless) {
      LatencyCluster.makeLeaderless(cluster.world, ThreeRegions.LAYOUT);
    }
    cluster.run(SECONDS);
    var commits = new AtomicLong();
    for (int client = 0; client < 64; client++) {
      contend(cluster, client % 2, new Random(client), reads, commits);
    }
    cluster.run((PRINTS ? 15 : 6) * SECONDS);
    return commits.get();
  }

  private static void contend(
      ThreeRegions cluster, int place, Random random, boolean reads, AtomicLong commits) {
    Key key = Key.utf8("a" + random.nextInt(10));
    TxnBody body =
        attempt -> {
          var tx = new RecordingTransaction(attempt);
          Runnable write =
              () -> {
                tx.write(key, "v");
                tx.commit();
              };
          if (reads) {
            tx.read(key, _ -> write.run());
          } else {
            write.run();
          }
        };
    cluster.transact(
        place,
        TxnOptions.within(30 * SECONDS),
        body,
        result -> {
          commits.addAndGet(result.end() instanceof TxnEnd.Committed ? 1 : 0);
          cluster.world.after(0, () -> contend(cluster, place, random, reads, commits));
        });
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void print(String format, Object... values) {
    if (PRINTS) {
      System.out.println(String.format(Locale.ROOT, format, values));
    }
  }
}
