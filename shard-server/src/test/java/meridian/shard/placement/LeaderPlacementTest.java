package meridian.shard.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.entry.Electorate;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.FastPathSettings;
import meridian.paxos.RoundTripMatrix;
import org.junit.jupiter.api.Test;

/// Tests how a leader decides to move, or to change its electorate.
class LeaderPlacementTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final List<NodeId> GROUP = List.of(A, B, C);
  private static final long SECONDS = 1_000_000;

  /// Returns the round-trip time: 60 ms between A and B, 100 ms between A and C, and 80 ms between
  /// B and C.
  private static long roundTrip(NodeId from, NodeId to) {
    if (from.equals(to)) {
      return 0;
    }
    long sum = from.number() + to.number();
    return sum == 3 ? 60_000 : sum == 4 ? 100_000 : 80_000;
  }

  private static final RoundTripMatrix DISTANCES =
      RoundTripMatrix.between(GROUP, LeaderPlacementTest::roundTrip);

  private final PlacementPolicy policy =
      new PlacementPolicy(true, DISTANCES, new TreeMap<>(), 5_000, 10, 30 * SECONDS);
  private LeaderPlacement placement = placement(policy, FastPathSettings.OFF);
  private long micros = 1;

  /// Selects the nodes with enough disk space.
  private Predicate<NodeId> hasRoom = node -> true;

  private static LeaderPlacement placement(PlacementPolicy policy, FastPathSettings fastPath) {
    return new LeaderPlacement(SHARD, policy, fastPath, GROUP);
  }

  /// Simulates one second with the given request counts from coordinators at these nodes, and
  /// returns the proposed move.
  private Optional<LeaderPlacement.Move> second(Map<NodeId, Long> requests) {
    return second(Electorate.EMPTY, _ -> true, requests);
  }

  private Optional<LeaderPlacement.Move> second(
      Electorate present, Predicate<NodeId> isReady, Map<NodeId, Long> requests) {
    new TreeMap<>(requests)
        .forEach(
            (node, count) ->
                placement.reported(node, count, new TreeMap<>(DISTANCES.from(node)), micros));
    micros += SECONDS;
    return placement.nextMove(A, present, isReady, hasRoom, true, micros);
  }

  private int secondsUntil(LeaderPlacement.Move wanted, Map<NodeId, Long> requests) {
    for (int i = 1; i < 300; i++) {
      Optional<LeaderPlacement.Move> move = second(requests);
      if (move.isPresent()) {
        assertEquals(wanted, move.get());
        return i;
      }
    }
    throw new AssertionError("nothing moved");
  }

  @Test
  void aLeaderOutsideTheLeaderRegionHandsOverToAReadyMemberThere() {
    placement.prefer(List.of(B, C));
    assertEquals(Optional.empty(), second(Electorate.EMPTY, A::equals, Map.of()));
    micros += LeaderPlacement.PIN_MICROS;
    assertEquals(Optional.empty(), second(Electorate.EMPTY, A::equals, Map.of()));
    assertEquals(
        Optional.of(new LeaderPlacement.Move.To(C)), second(Electorate.EMPTY, C::equals, Map.of()));
  }

  @Test
  void aLeaderInTheLeaderRegionIgnoresDistantLoad() {
    placement.prefer(List.of(A));
    staysFor(60, Map.of(C, 100L));
  }

  private void staysFor(int seconds, Map<NodeId, Long> requests) {
    for (int i = 0; i < seconds; i++) {
      assertEquals(Optional.empty(), second(requests), "after s: " + i);
    }
  }

  @Test
  void aLeaderMovesToWhereItsLoadIsOnceItHasStayedForAWhile() {
    int rest = (int) (policy.restMicros() / SECONDS);
    assertEquals(rest + 1, secondsUntil(new LeaderPlacement.Move.To(C), Map.of(C, 50L)));
    // If the successor does not take over, the leader waits before it tries again.
    assertEquals(rest, secondsUntil(new LeaderPlacement.Move.To(C), Map.of(C, 50L)));
  }

  /// With these loads, moving the leader would save too little latency.
  @Test
  void whatSavesLittleMovesNobody() {
    staysFor(100, Map.of(A, 12L, B, 11L));
    staysFor(100, Map.of(A, 100L, C, 6L));
  }

  /// While the old load at A still has some weight, B is best for both loads.
  @Test
  void afterAShiftOldLoadIsForgottenInTime() {
    staysFor(60, Map.of(A, 50L));
    int seconds = secondsUntil(new LeaderPlacement.Move.To(B), Map.of(C, 50L));
    assertTrue(seconds > 2 && seconds < 30, "moved after s: " + seconds);
  }

  @Test
  void aHandfulOfRequestsMovesNobody() {
    staysFor(100, Map.of(C, 1L));
  }

  @Test
  void nobodyMovesToOneThatIsDownOrFarBehind() {
    for (int i = 0; i < 100; i++) {
      Optional<LeaderPlacement.Move> move =
          second(Electorate.EMPTY, node -> !node.equals(C), Map.of(C, 50L));
      assertTrue(move.isEmpty() || move.get().equals(new LeaderPlacement.Move.To(B)));
    }
  }

  @Test
  void wherePlacementIsOffOrDistancesAreNotKnownLoadMovesNobody() {
    for (PlacementPolicy other :
        List.of(
            PlacementPolicy.withDefaults(false, DISTANCES, new TreeMap<>()),
            PlacementPolicy.withDefaults(true, RoundTripMatrix.UNKNOWN, new TreeMap<>()))) {
      placement = placement(other, FastPathSettings.OFF);
      staysFor(100, Map.of(C, 50L));
    }
  }

  @Test
  void aPinWinsOverLoadAndAnOperatorsOverTheFiles() {
    SortedMap<ShardId, NodeId> pins = new TreeMap<>(Map.of(SHARD, B));
    placement =
        placement(PlacementPolicy.withDefaults(true, DISTANCES, pins), FastPathSettings.OFF);
    assertEquals(3, secondsUntil(new LeaderPlacement.Move.To(B), Map.of(C, 50L)));
    placement.pin(A);
    staysFor(100, Map.of(C, 50L));
    placement.pin(new NodeId(9));
    assertEquals(Optional.of(A), placement.pinned(), "one that is no replica");
    placement.pin(NodeId.NONE);
    assertEquals(Optional.empty(), placement.pinned());
    assertEquals(1, secondsUntil(new LeaderPlacement.Move.To(C), Map.of(C, 50L)));
  }

  @Test
  void aPinHoldsWhereLoadDecidesNothing() {
    SortedMap<ShardId, NodeId> pins = new TreeMap<>(Map.of(SHARD, C));
    placement =
        placement(
            PlacementPolicy.withDefaults(false, RoundTripMatrix.UNKNOWN, pins),
            FastPathSettings.OFF);
    assertEquals(3, secondsUntil(new LeaderPlacement.Move.To(C), Map.of()));
  }

  /// F1: so that a full disk does not stop the shard, the leader tries each successor in turn,
  /// regardless of load and pins. Each gets time to take over.
  @Test
  void aLeaderWithoutRoomAsksWhoeverHasSome() {
    placement.pin(A);
    hasRoom = node -> !node.equals(A);
    Map<NodeId, Long> none = Map.of();
    assertEquals(Optional.of(new LeaderPlacement.Move.To(B)), second(none));
    assertEquals(Optional.empty(), second(none));
    assertEquals(Optional.of(new LeaderPlacement.Move.To(C)), second(none));
    assertEquals(Optional.empty(), second(none));
    assertEquals(Optional.of(new LeaderPlacement.Move.To(B)), second(none));

    hasRoom = node -> false;
    staysFor(10, none);
    hasRoom = node -> !node.equals(A);
    Predicate<NodeId> onlyB = node -> node.equals(B);
    assertEquals(
        Optional.of(new LeaderPlacement.Move.To(B)), second(Electorate.EMPTY, onlyB, none));
  }

  /// F1: a leader with a full disk would refuse writes.
  @Test
  void neitherAPinNorLoadMovesALeaderToAFullDisk() {
    hasRoom = node -> node.equals(A);
    placement.pin(C);
    staysFor(100, Map.of(C, 50L));
    hasRoom = node -> true;
    assertEquals(1, secondsUntil(new LeaderPlacement.Move.To(C), Map.of(C, 50L)));
  }

  /// F1: attempts to return are spaced out, so that a disk that repeatedly fills and empties cannot
  /// make the leader oscillate.
  @Test
  void theFirstReplicaLeadsAgainWhenItHasRoomAgain() {
    PlacementPolicy off = PlacementPolicy.OFF;
    placement = new LeaderPlacement(SHARD, off, FastPathSettings.OFF, List.of(C, A, B));
    staysFor(100, Map.of());
    hasRoom = node -> !node.equals(C);
    staysFor(100, Map.of());
    hasRoom = node -> true;
    assertEquals(1, secondsUntil(new LeaderPlacement.Move.To(C), Map.of()));
    int rest = (int) (off.restMicros() / SECONDS);
    assertEquals(rest, secondsUntil(new LeaderPlacement.Move.To(C), Map.of()));
    placement.pin(A);
    staysFor(100, Map.of());
  }

  /// This happens after a rolling restart.
  @Test
  void theFirstReplicaLeadsAgainWhenItIsBack() {
    PlacementPolicy off = PlacementPolicy.OFF;
    placement = new LeaderPlacement(SHARD, off, FastPathSettings.OFF, List.of(C, A, B));
    staysFor(100, Map.of());
    Predicate<NodeId> allButC = node -> !node.equals(C);
    assertEquals(Optional.empty(), second(Electorate.EMPTY, allButC, Map.of()));
    assertEquals(1, secondsUntil(new LeaderPlacement.Move.To(C), Map.of()));
  }

  /// For load at the follower C, the votes of A and C arrive sooner than those of A and B.
  @Test
  void aLeaderThatStaysChoosesTheElectorateThatSuitsItsLoad() {
    SortedMap<ShardId, NodeId> pins = new TreeMap<>(Map.of(SHARD, A));
    RoundTripMatrix far =
        RoundTripMatrix.between(
            GROUP, (from, to) -> roundTrip(from, to) + (from.equals(to) ? 0 : 100_000));
    placement =
        placement(
            PlacementPolicy.withDefaults(true, far, pins),
            FastPathSettings.NEAREST.withDistances(far));
    SortedMap<NodeId, Long> fromC = new TreeMap<>(Map.of(A, 60_000L, B, 150_000L, C, 0L));
    Optional<LeaderPlacement.Move> move = Optional.empty();
    for (int i = 0; i < 100 && move.isEmpty(); i++) {
      placement.reported(C, 50, fromC, micros);
      micros += SECONDS;
      move = placement.nextMove(A, new Electorate(List.of(A, B)), _ -> true, hasRoom, true, micros);
    }
    assertEquals(Optional.of(new LeaderPlacement.Move.Elect(new Electorate(List.of(A, C)))), move);
  }

  /// No distances are configured; the coordinators at the replicas measure them.
  @Test
  void whereDistancesAreMeasuredLoadDecidesAsWhereTheyAreConfigured() {
    placement =
        placement(
            PlacementPolicy.withDefaults(true, RoundTripMatrix.UNKNOWN, new TreeMap<>()),
            FastPathSettings.OFF);
    staysFor(100, Map.of(C, 50L));
    placement.reported(A, 0, new TreeMap<>(DISTANCES.from(A)), micros);
    placement.reported(B, 0, new TreeMap<>(DISTANCES.from(B)), micros);
    assertEquals(1, secondsUntil(new LeaderPlacement.Move.To(C), Map.of(C, 50L)));
  }

  /// The electorate adapts to the load even if leaders are not configured to follow it.
  @Test
  void anElectorateSuitsItsLoadThoughTheLeaderStays() {
    placement =
        placement(
            PlacementPolicy.withDefaults(false, RoundTripMatrix.UNKNOWN, new TreeMap<>()),
            FastPathSettings.NEAREST);
    SortedMap<NodeId, Long> fromLoad = new TreeMap<>(Map.of(A, 60_000L, B, 150_000L, C, 1_000L));
    for (int i = 0; i < 100; i++) {
      placement.reported(new NodeId(77), 50, fromLoad, micros);
      Optional<LeaderPlacement.Move> move =
          second(new Electorate(List.of(A, B)), _ -> true, Map.of(A, 0L, B, 0L, C, 0L));
      if (move.isPresent()) {
        assertEquals(new LeaderPlacement.Move.Elect(new Electorate(List.of(A, C))), move.get());
        return;
      }
    }
    throw new AssertionError("it kept the electorate that is far from its load");
  }

  /// A minimal electorate needs all its members for a quorum.
  @Test
  void anElectorateWithAMemberThatIsDownIsReplaced() {
    placement =
        placement(
            PlacementPolicy.withDefaults(true, DISTANCES, new TreeMap<>(Map.of(SHARD, A))),
            FastPathSettings.NEAREST.withDistances(DISTANCES));
    SortedMap<NodeId, Long> from = new TreeMap<>(Map.of(A, 80_000L, B, 90_000L, C, 85_000L));
    Optional<LeaderPlacement.Move> move = Optional.empty();
    for (int i = 0; i < 100 && move.isEmpty(); i++) {
      placement.reported(new NodeId(77), 50, from, micros);
      micros += SECONDS;
      move =
          placement.nextMove(
              A, new Electorate(List.of(A, B)), node -> !node.equals(B), hasRoom, true, micros);
    }
    assertEquals(Optional.of(new LeaderPlacement.Move.Elect(new Electorate(List.of(A, C)))), move);
  }

  private void useDefault(RoundTripMatrix distances) {
    placement =
        placement(
            PlacementPolicy.withDefaults(false, distances, new TreeMap<>()), FastPathSettings.OFF);
    placement.followLoadByDefault(true);
  }

  @Test
  void byDefaultOnlyShardsThatSpanRegionsFollowTheirLoad() {
    useDefault(RoundTripMatrix.between(GROUP, (_, _) -> 1_000));
    assertTrue(placement.isUnconstrained());
    useDefault(DISTANCES);
    assertEquals(31, secondsUntil(new LeaderPlacement.Move.To(C), Map.of(C, 50L)));
  }

  @Test
  void byDefaultOnlyAShardWithoutLoadReturnsToItsFirstReplica() {
    for (long requests : List.of(0L, 1_000L)) {
      useDefault(DISTANCES);
      assertEquals(
          Optional.empty(), placement.nextMove(B, Electorate.EMPTY, C::equals, hasRoom, true, 0));
      placement.reported(B, requests, DISTANCES.from(B), 30 * SECONDS);
      assertEquals(
          requests == 0 ? Optional.of(new LeaderPlacement.Move.To(A)) : Optional.empty(),
          placement.nextMove(B, Electorate.EMPTY, _ -> true, hasRoom, true, 31 * SECONDS));
    }
  }
}
