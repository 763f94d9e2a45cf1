package meridian.shard.placement;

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

/// Tests rule B15 while servers join and restart.
class PartialPartitionMembersTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final NodeId WITHOUT_REPLICAS = new NodeId(4);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final Set<NodeId> HOLDERS = Set.of(A, B, C);
  private static final List<NodeId> NODES = List.of(A, B, C, WITHOUT_REPLICAS, COORDINATOR);
  private static final long STEP_MICROS = 50_000;

  private final Map<NodeId, Reachability> reach = new TreeMap<>();
  private final Map<NodeId, PartialPartitions> nodes = new TreeMap<>();
  private BiPredicate<NodeId, NodeId> isCut = (_, _) -> false;
  private long micros;

  PartialPartitionMembersTest() {
    NODES.forEach(this::start);
    pass(3_000);
  }

  @Test
  void aLeaderYieldsIfAStandaloneCoordinatorMissesIt() {
    cut(A, COORDINATOR);
    pass(5_000);
    assertTrue(nodes.get(A).reachesMore(C, now()));
  }

  /// A new or drained server still coordinates for its clients and its gateway.
  @Test
  void aLeaderYieldsIfAServerWithoutReplicasMissesIt() {
    cut(A, WITHOUT_REPLICAS);
    pass(5_000);
    assertTrue(nodes.get(A).reachesMore(C, now()));
  }

  /// A restarted server dials the others at once, but must wait to be dialled by a coordinator.
  /// That pauses for up to 1.5 s between attempts, and pings up to 0.5 s after the greeting.
  @Test
  void aRestartedServerIsNotAvoidedBecauseOfACoordinatorsBackoff() {
    isCut = (one, _) -> one.equals(A);
    pass(10_000);
    start(A);
    cut(A, COORDINATOR);
    pass(2_000);
    isCut = (_, _) -> false;
    pass(5_000);
    assertFalse(nodes.get(C).isAvoided(A, now()));
  }

  private void start(NodeId id) {
    reach.put(id, new Reachability(id));
    nodes.put(id, new PartialPartitions(id, reach.get(id)));
  }

  private void cut(NodeId first, NodeId second) {
    isCut = (one, other) -> one.equals(first) && other.equals(second);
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
        NODES.stream()
            .filter(other -> other.isServer() && connects(id, other))
            .forEach(reach.get(id)::answeredPing);
        reach.get(id).tick(() -> HOLDERS, now());
        var out = new Effects();
        nodes.get(id).tick(HOLDERS, now(), out);
        deliver(id, out);
      }
    }
  }

  private void deliver(NodeId from, Effects sent) {
    for (Effects.Send send : sent.sendsAhead()) {
      if (connects(from, send.to())) {
        var out = new Effects();
        nodes.get(send.to()).on((ServerMessage.Unreachable) send.message(), from, now(), out);
        deliver(send.to(), out);
      }
    }
  }
}
