package meridian.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.server.host.NodeView;
import org.junit.jupiter.api.Test;

class ShutdownHandoverTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  private final List<NodeId> asked = new ArrayList<>();
  private final ShutdownHandover handover = new ShutdownHandover(SELF, (_, to) -> asked.add(to));

  @Test
  void aNodeWaitsUntilItsSuccessorHasABallot() {
    assertTrue(handover.advance(view(SELF, true), _ -> true, 0));
    assertTrue(handover.advance(view(SELF, false), _ -> true, 600));
    assertFalse(handover.advance(view(SECOND, false), _ -> true, 700));
    assertEquals(List.of(SECOND), asked);
  }

  @Test
  void aFailedTransferIsRepeatedWithAnotherMember() {
    for (long millis : List.of(0L, 20L, 600L)) {
      assertTrue(handover.advance(view(SELF, true), _ -> true, millis));
    }
    assertEquals(List.of(SECOND, THIRD), asked);
  }

  @Test
  void aNodeWithoutConnectedMembersDoesNotWait() {
    assertFalse(handover.advance(view(SELF, true), SELF::equals, 0));
    assertEquals(List.of(), asked);
  }

  @Test
  void aNodeWaitsOnlyIfAMajorityIsConnected() {
    var five = view(SELF, true, List.of(SELF, SECOND, THIRD, new NodeId(4), new NodeId(5)));
    assertFalse(handover.advance(five, SECOND::equals, 0));
    assertTrue(handover.advance(five, List.of(SECOND, THIRD)::contains, 0));
  }

  private static List<NodeView.Replica> view(NodeId leader, boolean serves) {
    return view(leader, serves, List.of(SELF, SECOND, THIRD));
  }

  private static List<NodeView.Replica> view(NodeId leader, boolean serves, List<NodeId> members) {
    var changes =
        new NodeView.Changes(
            0,
            0,
            new TreeMap<>(),
            Optional.empty(),
            false,
            Optional.empty(),
            ShardId.DIRECTORY,
            false);
    return List.of(
        new NodeView.Replica(
            new ShardId(1),
            KeyRange.ALL,
            new Ballot(1, leader),
            serves,
            false,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            Optional.empty(),
            Configuration.first(members),
            serves,
            changes,
            false,
            Optional.empty()));
  }
}
