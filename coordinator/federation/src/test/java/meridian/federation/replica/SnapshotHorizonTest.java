package meridian.federation.replica;

import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.local;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.storage.Version;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D19: a replica keeps its readers' snapshots, although the chain logs none of their claims.
@Tag("slow")
class SnapshotHorizonTest {
  private static final Key A = Key.utf8("a");

  private final TestReplicas net = new TestReplicas(List.of(S1));
  private final TestReplicas.Site site = net.site(4, S1);
  private Timestamp snapshot;

  @BeforeEach
  void overwriteASnapshot() {
    count();
    snapshot = site.replica.state().ctsMax();
    count();
  }

  @Test
  void aSnapshotIsKeptUntilItsReaderHasFinished() {
    pass(20, true);
    assertKept();
    pass(6, false);
    assertTrue(snapshot.isBefore(site.replica.horizon(KeyRange.point(A))));
    assertEquals(Optional.empty(), site.replica.state().versions().asOf(A, snapshot));
  }

  @Test
  void aRestartedReplicaWaitsForItsReaders() {
    pass(20, true);
    site.restart();
    assertKept();
    net.run(500);
    pass(2, false);
    net.skip(12_000); // Two renewals are lost, and the third is slow.
    // A busy shard would collect now, since it keeps no recent states (rule D16).
    site.replica.snapshotHorizon().advance(Long.MAX_VALUE, net.now());
    assertKept();
    pass(6, true);
    assertKept();
  }

  @Test
  void aSnapshotOutlastsAPauseOfAllServers() {
    pass(20, true);
    net.skip(100_000);
    pass(2, false);
    pass(6, true);
    assertKept();
  }

  @Test
  void aSnapshotOutlastsAnOutageOfItsServer() {
    net.drops = packet -> packet.from() == 4 || packet.to() == 4;
    net.run(3_000);
    pass(20, false);
    site.restart();
    net.drops = _ -> false;
    net.run(2_000);
    pass(6, true);
    assertKept();
  }

  /// A busy shard keeps no recent states that would delay the collection (rule D16).
  @Test
  void theClaimOfASnapshotThatWasJustOpenedHasTimeToArrive() {
    while (!snapshot.isBefore(site.replica.state().horizon())) {
      pass(1, false);
    }
    var horizon = site.replica.snapshotHorizon();
    assertEquals(0, horizon.advance(Long.MAX_VALUE, net.now()));
    pass(2, false);
    pass(6, true);
    assertKept();
  }

  @Test
  void aReaderHoldsTheHorizonForADayAtMost() {
    pass(20, true);
    net.skip(25 * 3_600_000L);
    pass(5, true);
    assertTrue(snapshot.isBefore(site.replica.horizon(KeyRange.point(A))));
  }

  /// Rule D22: the peers have collected the snapshot, so only the damaged key loses it.
  @Test
  void aRepairKeepsTheSnapshotOfAllOtherKeys() {
    Key damaged = Key.utf8("a0");
    Key later = Key.utf8("a1");
    for (int round = 0; round < 2; round++) {
      snapshot = round == 0 ? snapshot : site.replica.state().ctsMax();
      for (Key key : List.of(A, damaged, later)) {
        net.submit(local(net.id(1), List.of(), new Write.Put(key, Value.number(round + 1))));
      }
      net.run(50);
    }
    pass(20, true);
    assertTrue(site.disk.corruptVersion(S1, damaged, new Random(1)));
    pass(4, true);
    assertEquals(List.of(), site.disk.findDamage());

    for (int restarts = 0; restarts < 2; restarts++) {
      assertKept();
      assertFalse(snapshot.isBefore(site.replica.horizon(KeyRange.point(later))));
      assertEquals(
          Optional.of(Value.number(1)),
          site.replica.state().versions().asOf(later, snapshot).flatMap(Version::value));
      assertTrue(snapshot.isBefore(site.replica.horizon(KeyRange.point(damaged))));
      site.restart();
    }
  }

  private void count() {
    net.submit(increment(net.id(1), "a"));
    net.run(50);
  }

  /// Lets periods of 10 s pass, before each of which the reader may renew its claim.
  private void pass(int periods, boolean renews) {
    for (int i = 0; i < periods; i++) {
      if (renews) {
        site.replica.snapshotHorizon().keep(snapshot, net.now());
      }
      net.skip(9_600);
    }
  }

  private void assertKept() {
    assertTrue(snapshot.isBefore(site.replica.state().horizon()));
    assertFalse(snapshot.isBefore(site.replica.horizon(KeyRange.point(A))));
    assertEquals(
        Optional.of(Value.number(1)),
        site.replica.state().versions().asOf(A, snapshot).flatMap(Version::value));
  }
}
