package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.federation.archive.ArchiveMessage;
import meridian.federation.entry.Request;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.validate.TestParts;
import meridian.model.Timestamp;
import meridian.node.Now;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule T32: servers that need pruned blocks transfer the state.
@Tag("slow")
class PrunedChainTest extends MembershipSchedules {
  @Test
  void aQuorumCanRelyOnAServerThatHasMissedPrunedBlocks() {
    federation = new SimulatedFederation(FIRST.withRules(2));
    federation.machine(3).crash();
    federation.put(1, "old", "a");
    for (int server : List.of(1, 2)) {
      request(server, new Request.Retain(federation.now(), Timestamp.MAX, true));
    }
    assertEquals(1, replica(1).archive().prunableBelow());
    federation.skip(1_000_000);
    federation.run(11_000);
    long below = replica(1).archive().prunableBelow();
    assertTrue(below > 1);
    List.of(1, 2, 4).forEach(server -> request(server, new Request.Prune(federation.now(), below)));
    assertEquals(below, replica(2).archive().firstHeight());

    deliver(
        4, 1, new ReplicaMessage.Archival(TestParts.S1, new ArchiveMessage.Pruned(Long.MAX_VALUE)));
    federation.run(10);
    assertTrue(replica(1).isAvailable());

    federation.machine(4).crash();
    federation.machine(3).boot();
    federation.run(10_000);
    federation.put(3, "new", "b");
    assertEquals(List.of("old"), federation.get(3, "a"));
    assertEquals(below, replica(3).archive().firstHeight());
  }

  private void request(int server, Request request) {
    assertEquals(
        Optional.empty(),
        replica(server).submit(request, new Now(0, 1_000 * federation.now().millis())));
    federation.run(200);
  }
}
