package meridian.directory;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.directory.ClusterMap.Node;
import meridian.directory.ClusterMap.Shard;
import meridian.directory.ClusterMap.State;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.Key;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.paxos.RoundTripMatrix;
import org.junit.jupiter.api.Test;

/// Tests the rebalancer on random clusters with one failed server, which is dead or never finishes
/// a copy (rule N10). It must complete every move that the healthy servers allow, and then stop.
class ConvergenceTest {
  private static final List<RegionId> REGIONS =
      Stream.of("a", "b", "c", "d").map(RegionId::new).toList();
  private static final int MOVES_MAX = 40;

  @Test
  void everyPossiblePolicyAndDrainIsCompleted() {
    for (int seed = 1; seed <= Integer.getInteger("convergence.seeds", 100); seed++) {
      Cluster cluster = new Cluster(seed);
      cluster.run();
      cluster.check();
    }
  }

  private static final class Cluster {
    private final int seed;
    private final NodeId failed;
    private final boolean isDead;
    private final Optional<Policy> policy;
    private ClusterMap map;
    private int moves;

    Cluster(int seed) {
      this.seed = seed;
      var random = new SplittableRandom(seed);
      map = Maps.ofServers(random.nextInt(5, 10));
      for (Node node : map.nodes().values()) {
        RegionId region = REGIONS.get(random.nextInt(REGIONS.size()));
        State state = random.nextInt(7) == 0 ? State.DRAINING : State.IN;
        map = map.with(new Node(node.id(), region, node.address(), node.disk(), state));
      }
      var servers = new ArrayList<>(map.nodes().keySet());
      for (ShardId shard : map.shards().keySet()) {
        Collections.shuffle(servers, random);
        var members = List.copyOf(servers.subList(0, random.nextInt(4) == 0 ? 5 : 3));
        map = map.with(shard, new Configuration(1, members, List.of()));
      }
      failed = servers.get(random.nextInt(servers.size()));
      isDead = random.nextBoolean();
      map = map.with(new Automation(Duration.ofSeconds(random.nextBoolean() ? 60 : 0), true));
      var regions = REGIONS.stream().filter(_ -> random.nextInt(4) > 0).toList();
      policy =
          possible(
              new Policy(
                  Key.EMPTY,
                  regions,
                  1 + 2 * random.nextInt(3),
                  random.nextBoolean(),
                  false,
                  Optional.of(REGIONS.get(random.nextInt(REGIONS.size())))
                      .filter(_ -> seed % 3 == 0)));
      map = map.with(map.wishes().with(Key.EMPTY, policy));
    }

    private Optional<Policy> possible(Policy wanted) {
      try {
        new ReplicaPlanner(map, server -> !server.equals(failed)).check(wanted);
        return Optional.of(wanted);
      } catch (ChangeRefusedException _) {
        return Optional.empty();
      }
    }

    private boolean isUp(NodeId server) {
      return !isDead || !server.equals(failed);
    }

    /// Runs the rebalancer until it is idle. Time skips ahead while it has no work or waits for a
    /// stalled copy.
    void run() {
      ReplicaMover mover =
          new ReplicaMover(
              seed % 2 == 0 ? ReplicaMover.Limits.DEFAULT : new ReplicaMover.Limits(1, 1));
      ClusterMeasurements reports = ClusterMeasurements.NONE;
      long nowMillis = 0;
      for (int step = 0, idle = 0; step < 300 && idle < 4; step++) {
        List<ReplicaMover.Action> actions = mover.next(map, this::isUp, reports, nowMillis);
        reports =
            ClusterMeasurements.merged(
                actions.stream().map(action -> apply(action.order())).toList());
        idle = actions.isEmpty() ? idle + 1 : 0;
        nowMillis += actions.isEmpty() || !reports.shards().isEmpty() ? 2_000_000 : 500;
      }
    }

    private ClusterMeasurements apply(MembershipOrder order) {
      Shard shard = map.shard(order.shard()).orElseThrow();
      var lags = new TreeMap<NodeId, Long>();
      order.members().forEach(member -> lags.put(member, member.equals(failed) ? 9L : 0L));
      shard.members().forEach(lags::remove);
      if (lags.containsKey(failed)) {
        var none = new ClusterMeasurements.Amount(0, Optional.empty());
        var report =
            new ClusterMeasurements.Shard(Ballot.ZERO, shard.shard().range(), none, 0, none, lags);
        return new ClusterMeasurements(
            new TreeMap<>(Map.of(order.shard(), report)), RoundTripMatrix.UNKNOWN, new TreeMap<>());
      }
      if (!order.members().equals(shard.members())) {
        moves++;
        map =
            map.with(
                order.shard(), new Configuration(order.present() + 1, order.members(), List.of()));
      }
      return ClusterMeasurements.NONE;
    }

    void check() {
      ReplicaPlanner planner = new ReplicaPlanner(map, this::isUp);
      assertTrue(moves <= MOVES_MAX, () -> describe("replicas keep moving"));
      assertTrue(policy.map(planner::isMet).orElse(true), () -> describe("the policy is unmet"));
      var healthy = map.nodes().keySet().stream().filter(any -> !any.equals(failed)).toList();
      for (Shard shard : map.shards().values()) {
        for (NodeId from : shard.members().stream().filter(this::mustLeave).toList()) {
          for (NodeId to : healthy) {
            assertThrows(
                ChangeRefusedException.class,
                () -> planner.move(shard.shard().id(), from, to),
                () -> describe(from + " could still move a replica to " + to));
          }
        }
      }
    }

    private boolean mustLeave(NodeId server) {
      return map.node(server).orElseThrow().state() != State.IN
          || (!isUp(server) && !map.automation().replaceAfter().isZero());
    }

    private String describe(String problem) {
      return "seed %d, %s %s: %s in %s"
          .formatted(seed, failed, isDead ? "dead" : "stalled", problem, map);
    }
  }
}
