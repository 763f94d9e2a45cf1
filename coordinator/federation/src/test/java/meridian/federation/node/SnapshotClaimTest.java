package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule G5: a server has one claim on the chain, which must cover all its readers.
@Tag("slow")
class SnapshotClaimTest extends MembershipSchedules {
  private static final int SERVER = 3;
  private static final Timestamp OLDER = Timestamp.ofMillis(1);
  private static final Timestamp NEWER = Timestamp.ofMillis(2);

  @Test
  void aClaimOutlastsTwoLostRenewals() {
    claim(NEWER, 14_000);
    claim(OLDER, 16_000);
    claim(NEWER, 17_000);
    assertEquals(OLDER, loggedClaim());
    claim(NEWER, 15_000);
    assertEquals(NEWER, loggedClaim());
  }

  @Test
  void aRestartedServerWaitsForItsOlderReader() {
    claim(OLDER, 6_000);
    restart();
    for (int renewal = 0; renewal < 4; renewal++) {
      claim(NEWER, 10_000);
      assertEquals(OLDER, loggedClaim());
    }
    claim(NEWER, 10_000);
    assertEquals(NEWER, loggedClaim());
  }

  @Test
  void frequentRestartsDoNotProlongAnObsoleteClaim() {
    claim(OLDER, 6_000);
    for (int restarts = 0; restarts < 4; restarts++) {
      restart();
      claim(NEWER, 10_000);
    }
    assertEquals(NEWER, loggedClaim());
  }

  @Test
  void anOlderClaimDoesNotWaitForTheNextRenewal() {
    claim(NEWER, 1_000);
    claim(OLDER, 6_000);
    assertEquals(OLDER, loggedClaim());
  }

  /// Rule D19: the claim has expired during the outage, so only the replica keeps the snapshot.
  @Test
  void aSnapshotIsReadBelowTheChainsHorizon() {
    federation.put(1, "old", "a");
    federation.run(500);
    Timestamp snapshot = federation.now();
    federation.run(100);
    federation.put(1, "new", "a");
    claim(snapshot, 500);
    for (long outageMillis : List.of(11_000L, 200_000L)) {
      federation.skip(outageMillis);
      federation.run(1_500);
    }
    assertTrue(snapshot.isBefore(replica(SERVER).state().horizon()));
    assertEquals(
        List.of("old"),
        SimulatedFederation.values(federation.read(SERVER, Reading.Mode.NEAREST, snapshot, "a")));
  }

  private void restart() {
    federation.machine(SERVER).crash();
    federation.machine(SERVER).boot();
    federation.run(2_000);
  }

  private void claim(Timestamp snapshot, long thenWaitMillis) {
    federation.tell(SERVER, new ClientMessage.KeepSnapshot(1, snapshot));
    federation.run(thenWaitMillis);
  }

  private Timestamp loggedClaim() {
    var state = replica(1).validatorState();
    return state.retention().claimOf(new NodeId(SERVER), state.head().header().time());
  }
}
