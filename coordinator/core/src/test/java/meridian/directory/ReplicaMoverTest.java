package meridian.directory;

import static meridian.directory.Maps.S0;
import static meridian.directory.Maps.S1;
import static meridian.directory.Maps.S2;
import static meridian.directory.Maps.configuration;
import static meridian.directory.Maps.in;
import static meridian.directory.Maps.n;
import static meridian.directory.Maps.nodes;
import static meridian.directory.ReplicaMover.STALL_TIMEOUT_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.directory.ClusterMap.State;
import meridian.directory.ReplicaPlanner.MembershipOrder;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.paxos.RoundTripMatrix;
import org.junit.jupiter.api.Test;

/// Tests when a membership change is continued, and when it is withdrawn so that it cannot block
/// others (rule N10).
class ReplicaMoverTest {
  private static final long REPLACE_AFTER_MILLIS = 5_000;
  private static final MembershipOrder DRAIN = new MembershipOrder(S0, 0, nodes(1, 4, 3));
  private static final MembershipOrder WITHDRAWAL = new MembershipOrder(S0, 0, nodes(1, 2, 3));

  private final ReplicaMover mover = new ReplicaMover(new ReplicaMover.Limits(1, 1));
  private final TreeSet<NodeId> down = new TreeSet<>();
  private ClusterMeasurements reports = ClusterMeasurements.NONE;
  private ClusterMap map =
      in(State.DRAINING, 2, Maps.ofServers(5))
          .with(new Automation(Duration.ofMillis(REPLACE_AFTER_MILLIS), false));

  private Optional<ReplicaMover.Action> action(long millis) {
    var actions = mover.next(map, node -> !down.contains(node), reports, millis);
    assertTrue(actions.size() <= 1, actions::toString);
    return actions.stream().findFirst();
  }

  private MembershipOrder next(long millis) {
    return action(millis).orElseThrow().order();
  }

  private void reportCopy(long bytes, long lag) {
    reportCopies(bytes, Map.of(n(4), lag));
  }

  private void reportCopies(long bytes, Map<NodeId, Long> lags) {
    ClusterMeasurements.Amount size = new ClusterMeasurements.Amount(bytes, Optional.empty());
    ClusterMeasurements.Amount load = new ClusterMeasurements.Amount(0, Optional.empty());
    var report =
        new ClusterMeasurements.Shard(
            Ballot.ZERO, KeyRange.ALL, size, 0, load, new TreeMap<>(lags));
    reports =
        new ClusterMeasurements(
            new TreeMap<>(Map.of(S0, report)), RoundTripMatrix.UNKNOWN, new TreeMap<>());
  }

  @Test
  void anOrderWithoutProgressIsWithdrawnAndAnotherServerIsTried() {
    assertEquals(DRAIN, next(0));
    reportCopy(0, 700);
    assertEquals(DRAIN, next(1_000));
    assertEquals(DRAIN, next(1_000 + STALL_TIMEOUT_MILLIS));
    assertEquals(WITHDRAWAL, next(1_001 + STALL_TIMEOUT_MILLIS));
    assertEquals(new MembershipOrder(S0, 0, nodes(1, 5, 3)), next(1_002 + STALL_TIMEOUT_MILLIS));
  }

  @Test
  void aPolicyTriesAnotherServerAfterAStall() {
    wantFiveReplicas(Key.EMPTY);
    assertEquals(new MembershipOrder(S0, 0, nodes(1, 2, 3, 4, 5)), next(0));
    reportCopies(0, Map.of(n(4), 700L, n(5), 0L));
    next(0);
    assertEquals(WITHDRAWAL, next(STALL_TIMEOUT_MILLIS + 1));
    assertEquals(new MembershipOrder(S0, 0, nodes(1, 2, 3, 5, 6)), next(STALL_TIMEOUT_MILLIS + 2));
  }

  @Test
  void aSplitForAPolicyAvoidsAFullServer() throws ChangeRefusedException {
    Key prefix = Key.utf8("x");
    wantFiveReplicas(prefix);
    reports =
        new ClusterMeasurements(
            new TreeMap<>(), RoundTripMatrix.UNKNOWN, new TreeMap<>(Map.of(n(4), 9L)));
    List<NodeId> founders =
        new ReplicaPlanner(map, any -> true, reports)
            .founders(map.shard(S2).orElseThrow(), KeyRange.prefix(prefix), 10);
    assertEquals(nodes(1, 2, 3, 5, 6), founders.stream().sorted().toList());
  }

  @Test
  void aPolicyDropsADeadMemberThatWouldLeaveNoMajority() {
    map = Maps.ofServers(4);
    var regions = nodes(3, 4).stream().map(id -> map.node(id).orElseThrow().region()).toList();
    map =
        map.with(
            map.wishes().with(Key.EMPTY, Optional.of(new Policy(Key.EMPTY, regions, 1, false))));
    down.add(n(3));
    assertEquals(nodes(4), next(0).members());
  }

  @Test
  void spreadingLeavesADeadMemberOfAnUncrowdedRegion() {
    var region = map.node(n(1)).orElseThrow().region();
    map = map.with(new ClusterMap.Node(n(2), region, new HostPort("h2", 1), 2, State.IN));
    map = map.with(new Automation(Duration.ZERO, true));
    down.add(n(3));
    assertEquals(nodes(1, 4, 3), next(0).members());
  }

  @Test
  void aDrainPrefersAServerWithFreeSpace() {
    reports =
        new ClusterMeasurements(
            new TreeMap<>(), RoundTripMatrix.UNKNOWN, new TreeMap<>(Map.of(n(4), 0L)));
    assertEquals(new MembershipOrder(S0, 0, nodes(1, 5, 3)), next(0));
  }

  @Test
  void balancingSpreadsThreeReplicasThatShareARegion() {
    var region = map.node(n(1)).orElseThrow().region();
    for (int i : List.of(2, 3)) {
      map = map.with(new ClusterMap.Node(n(i), region, new HostPort("h" + i, 1), i, State.IN));
    }
    map = map.with(new Automation(Duration.ZERO, true));
    assertEquals(nodes(1, 4, 5), next(0).members().stream().sorted().toList());
  }

  @Test
  void aStalledRemovalOfReplicasYieldsToOtherShards() {
    wantOneReplica();
    assertEquals(new MembershipOrder(S0, 0, nodes(1)), next(0));
    assertEquals(WITHDRAWAL, next(2 * STALL_TIMEOUT_MILLIS));
    assertEquals(S0, next(2 * STALL_TIMEOUT_MILLIS).shard());
    assertEquals(WITHDRAWAL, next(5 * STALL_TIMEOUT_MILLIS));
    assertEquals(S1, next(5 * STALL_TIMEOUT_MILLIS).shard());
  }

  @Test
  void aStalledReplacementIsRetriedBeforeARemovalOfReplicas() {
    wantOneReplica();
    map = map.with(new Automation(Duration.ofMillis(REPLACE_AFTER_MILLIS), false));
    map = map.with(S1, Maps.configuration(1, 1)).with(S2, Maps.configuration(1, 1));
    down.add(n(2));
    next(0);
    assertEquals(WITHDRAWAL, next(REPLACE_AFTER_MILLIS));
    assertEquals(DRAIN, next(REPLACE_AFTER_MILLIS));
    assertEquals(WITHDRAWAL, next(2 * STALL_TIMEOUT_MILLIS));
    assertEquals(DRAIN, next(2 * STALL_TIMEOUT_MILLIS + ReplicaMover.COOLDOWN_MILLIS));
  }

  @Test
  void aPolicyRemovesTheReplicaOfAFullServer() {
    wantOneReplica();
    reports =
        new ClusterMeasurements(
            new TreeMap<>(), RoundTripMatrix.UNKNOWN, new TreeMap<>(Map.of(n(1), 0L)));
    assertEquals(new MembershipOrder(S0, 0, nodes(2)), next(0));
  }

  private void wantOneReplica() {
    var policy = new Policy(Key.EMPTY, List.of(), 1, false);
    map = Maps.ofServers(4);
    map = map.with(map.wishes().with(Key.EMPTY, Optional.of(policy)));
  }

  private void wantFiveReplicas(Key prefix) {
    map = Maps.ofServers(6);
    map = map.with(map.wishes().with(prefix, Optional.of(new Policy(prefix, List.of(), 5, false))));
  }

  @Test
  void aShardThatCannotMoveDoesNotHoldUpTheOthers() {
    down.add(n(5));
    assertEquals(DRAIN, next(0));
    assertEquals(WITHDRAWAL, next(STALL_TIMEOUT_MILLIS + 1));
    assertEquals(S1, next(STALL_TIMEOUT_MILLIS + 2).shard());
    map = map.with(S1, configuration(1, 1, 4, 3)).with(S2, configuration(1, 1, 4, 3));
    long again = STALL_TIMEOUT_MILLIS + 1 + ReplicaMover.COOLDOWN_MILLIS;
    assertEquals(Optional.empty(), action(again - 1));
    assertEquals(DRAIN, next(again));
    assertEquals(DRAIN, next(again + 2 * STALL_TIMEOUT_MILLIS), "the second attempt has more time");
  }

  /// The backoff of one of the two targets has always expired, so the shard could retry forever.
  @Test
  void aShardThatStallsOnSeveralServersYieldsToTheOthers() {
    assertEquals(DRAIN, next(0));
    assertEquals(WITHDRAWAL, next(STALL_TIMEOUT_MILLIS + 1));
    assertEquals(S0, next(STALL_TIMEOUT_MILLIS + 2).shard());
    assertEquals(WITHDRAWAL, next(4 * STALL_TIMEOUT_MILLIS));
    assertEquals(S1, next(4 * STALL_TIMEOUT_MILLIS + 1).shard());
    map = map.with(S1, configuration(1, 1, 4, 3)).with(S2, configuration(1, 1, 4, 3));
    assertEquals(DRAIN, next(4 * STALL_TIMEOUT_MILLIS + 2));
  }

  /// The first target's backoff has expired by the time the second one stalls.
  @Test
  void aServerThatHasNotStalledIsTriedBeforeOneThatHas() {
    map = in(State.DRAINING, 2, Maps.ofServers(6));
    map = map.with(S1, configuration(1, 1, 6, 3)).with(S2, configuration(1, 1, 6, 3));
    assertEquals(DRAIN, next(0));
    assertEquals(WITHDRAWAL, next(STALL_TIMEOUT_MILLIS + 1));
    assertEquals(new MembershipOrder(S0, 0, nodes(1, 5, 3)), next(STALL_TIMEOUT_MILLIS + 2));
    assertEquals(WITHDRAWAL, next(4 * STALL_TIMEOUT_MILLIS));
    assertEquals(new MembershipOrder(S0, 0, nodes(1, 6, 3)), next(4 * STALL_TIMEOUT_MILLIS + 1));
  }

  @Test
  void anOrderIsKeptWhileItsCopyGainsOrALargeStateIsUnderWay() {
    assertEquals(DRAIN, next(0)); // A copy that is reported before the order counts as foreign.

    for (long round = 0; round < 10; round++) {
      reportCopy(0, 1_000 - round);
      assertEquals(DRAIN, next(round * STALL_TIMEOUT_MILLIS));
    }
    reportCopy(512L << 20, 5_000);
    assertEquals(DRAIN, next(20 * STALL_TIMEOUT_MILLIS));
  }

  @Test
  void aDeadServerIsReplacedBeforeADrainGoesOn() {
    assertEquals(DRAIN, next(0));
    reportCopy(0, 0);
    down.add(n(3));
    assertEquals(DRAIN, next(1_000));
    assertEquals(WITHDRAWAL, next(1_000 + REPLACE_AFTER_MILLIS));
    ReplicaMover.Action replacement = action(1_500 + REPLACE_AFTER_MILLIS).orElseThrow();
    assertEquals(new MembershipOrder(S0, 0, nodes(1, 2, 4)), replacement.order());
    assertTrue(replacement.news().orElseThrow().startsWith("n3 has been unreachable"));
  }

  @Test
  void undoingADrainWithdrawsItsOrder() {
    assertEquals(DRAIN, next(0));
    map = in(State.IN, 2, map);
    assertEquals(WITHDRAWAL, next(500));
    assertEquals(Optional.empty(), action(1_000));
  }

  @Test
  void anOrderIsWithdrawnWhenItsTargetIsDrained() {
    assertEquals(DRAIN, next(0));
    map = in(State.DRAINING, 4, map);
    assertEquals(WITHDRAWAL, next(500));
  }

  @Test
  void balancingWaitsForACopyOnlyWhileItsTargetIsUp() {
    map = in(State.IN, 2, map);
    var full = map.node(n(1)).orElseThrow();
    var empty = new ClusterMap.Node(n(5), full.region(), new HostPort("h5", 1), 5, State.IN);
    map = map.with(empty).with(new Automation(Duration.ZERO, true));
    reportCopy(0, 700);
    assertEquals(Optional.empty(), action(0));
    down.add(n(4));
    assertTrue(next(500).members().contains(n(5)));
  }

  @Test
  void aRetiredMemberLosesItsReplicas() {
    map = in(State.RETIRED, 2, map);
    assertEquals(DRAIN, next(0));
  }

  @Test
  void aMemberThatTheMapLacksIsReplacedLikeADeadOne() {
    map =
        Maps.ofServers(4)
            .with(S1, configuration(1, 1, 2, 9))
            .with(new Automation(Duration.ofMillis(REPLACE_AFTER_MILLIS), true));
    down.add(n(9));
    assertEquals(Optional.empty(), action(0));
    assertEquals(new MembershipOrder(S1, 1, nodes(1, 2, 4)), next(REPLACE_AFTER_MILLIS));
  }
}
