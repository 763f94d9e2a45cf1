package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.federation.membership.Configuration;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.federation.validate.TestParts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D14: member 5 replaces member 2, while server 3 loses its state and member 4 is faulty.
@Tag("slow")
class HaltedHandoverTest extends MembershipSchedules {
  private static final Configuration START = FIRST.withRules(2);

  @Tag("extended")
  @Test
  void aDepartingMemberSuppliesAShardThatHasHalted() {
    federation = SimulatedFederation.withPeerPorts(START);
    federation.put(1, "old", "a");
    federation.drop((to, message) -> (to.number() == 3 || to.number() == 4) && isForS1(message));
    federation.add(newcomer(5), changeMembers(1, 3, 4, 5));
    federation.machine(4).crash();
    restartWithDamagedTables(3);
    federation.drop((_, _) -> false);
    awaitState(3, 30);
    awaitState(5, 60);
    federation.machine(2).crash();
    federation.run(8_000);
    assertEquals(List.of("old"), federation.get(3, "a"));
    federation.put(5, "new", "a");
  }

  @Test
  void aDepartedMemberConfirmsNothingOnceTheShardHasSwitched() {
    federation = new SimulatedFederation(START);
    federation.put(1, "old", "a");
    federation.drop((to, message) -> to.number() == 3 && isForS1(message));
    federation.add(newcomer(5));
    changeMembers(1, 3, 4, 5);
    federation.run(5_000);
    List<Query> checks = new ArrayList<>();
    dropPieces(
        (from, reply) -> {
          if (reply.query() instanceof Query.StillBefore query) {
            checks.add(query);
            deliver(
                4, 3, new ReplicaMessage.StateReply(TestParts.S1, PieceReply.answer(query, true)));
            return from.number() == 4;
          }
          reply.body().ifPresent(body -> forge(reply.query(), body));
          return true;
        });
    restartWithDamagedTables(3);
    for (int seconds = 0; checks.isEmpty(); seconds++) {
      assertTrue(seconds < 70, "the earlier members are never asked");
      federation.run(1_000);
    }
    federation.run(4_000);
    assertTrue(replica(3).needsState());
    federation.drop((_, _) -> false);
    awaitState(3, 30);
    assertEquals(List.of("old"), federation.get(3, "a"));
  }
}
