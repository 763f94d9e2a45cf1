package meridian.shard.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.node.Reachability;
import meridian.paxos.ServerMessage;
import org.junit.jupiter.api.Test;

/// Tests which servers count as unreachable (rule C22), and which should lead then (rule B15).
class PartialPartitionsTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final List<NodeId> NODES = List.of(A, B, C, COORDINATOR);
  private static final long STEP_MICROS = 50_000;

  private final Map<NodeId, Reachability> reach = new TreeMap<>();
  private final Map<NodeId, PartialPartitions> servers = new TreeMap<>();
  private BiPredicate<NodeId, NodeId> isCut = (_, _) -> false;
  private long micros;
  private int reports;
  private boolean hasPreferredC;

  PartialPartitionsTest() {
    for (NodeId id : NODES) {
      reach.put(id, new Reachability(id));
      servers.put(id, new PartialPartitions(id, reach.get(id)));
    }
    pass(3_000);
  }

  @Test
  void aHealthyClusterSendsNothing() {
    pass(10_000);
    assertEquals(0, reports);
  }

  @Test
  void aPauseOfTheProcessMakesNoServerUnreachable() {
    reach.get(A).tick(() -> Set.copyOf(ALL), new Now(micros + STEP_MICROS, micros + STEP_MICROS));
    reach.get(A).tick(() -> Set.copyOf(ALL), new Now(2 * micros, 2 * micros));
    assertEquals(Set.of(), reach.get(A).unreachable());
  }

  @Test
  void onlyTheServerThatReachesBothSidesIsBetter() {
    isCut = (one, other) -> one.equals(A) && other.equals(B);
    pass(3_000);

    assertTrue(servers.get(A).reachesMore(C, now()));
    assertTrue(servers.get(B).reachesMore(C, now()));
    assertFalse(servers.get(C).reachesMore(A, now()));
    assertFalse(servers.get(A).isAvoided(C, now()));
  }

  @Test
  void aServerThatACoordinatorMissesYieldsUntilTheLinkIsBack() {
    isCut = (one, other) -> one.equals(A) && other.equals(COORDINATOR);
    pass(3_000);
    assertTrue(servers.get(A).reachesMore(C, now()));
    assertTrue(servers.get(C).isAvoided(A, now()));
    assertFalse(servers.get(B).reachesMore(C, now()));

    isCut = (_, _) -> false;
    pass(2_000);
    reports = 0;
    pass(1_000);
    assertFalse(servers.get(A).reachesMore(C, now()));
    assertEquals(0, reports);
  }

  @Test
  void serversCountBeforeCoordinators() {
    isCut =
        (one, other) ->
            (one.equals(A) && other.equals(B)) || (one.equals(C) && other.equals(COORDINATOR));
    pass(3_000);
    assertTrue(servers.get(A).reachesMore(C, now()));
    assertFalse(servers.get(C).reachesMore(A, now()));
  }

  @Test
  void aCrashThatServersNoticeAtDifferentTimesMovesNoLeader() {
    isCut = (one, other) -> one.equals(A) && other.equals(B);
    pass(500);
    isCut = (one, _) -> one.equals(B);
    pass(10_000);

    assertFalse(hasPreferredC);
    assertFalse(servers.get(C).isAvoided(A, now()));
  }

  @Test
  void leadersStayAwayFromALinkThatHasJustFailed() {
    isCut = (one, other) -> one.equals(A) && other.equals(B);
    pass(3_000);
    isCut = (_, _) -> false;
    pass(25_000);
    assertTrue(servers.get(C).isAvoided(A, now()));

    pass(6_000);
    assertFalse(servers.get(C).isAvoided(A, now()));
  }

  private Now now() {
    return new Now(micros, micros);
  }

  private boolean connects(NodeId one, NodeId other) {
    return !isCut.test(one, other) && !isCut.test(other, one);
  }

  private void pass(long millis) {
    for (long end = micros + 1_000 * millis; micros < end; ) {
      micros += STEP_MICROS;
      for (NodeId id : NODES) {
        ALL.stream().filter(other -> connects(id, other)).forEach(reach.get(id)::answeredPing);
        reach.get(id).tick(() -> Set.copyOf(ALL), now());
        var out = new Effects();
        servers.get(id).tick(Set.copyOf(ALL), now(), out);
        deliver(id, out);
      }
      hasPreferredC |= servers.get(A).reachesMore(C, now());
    }
  }

  private void deliver(NodeId from, Effects sent) {
    for (Effects.Send send : sent.sendsAhead()) {
      reports++;
      if (connects(from, send.to())) {
        var out = new Effects();
        servers.get(send.to()).on((ServerMessage.Unreachable) send.message(), from, now(), out);
        deliver(send.to(), out);
      }
    }
  }
}
