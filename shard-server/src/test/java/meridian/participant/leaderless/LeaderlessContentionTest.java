package meridian.participant.leaderless;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import org.junit.jupiter.api.Test;

/// Conflicts affect only their own keys, unless they are spread over the shard (rule O15).
class LeaderlessContentionTest {
  private final LeaderlessFixture fixture = LeaderlessFixture.inPeriod(3);

  private TxnPart write(String key) {
    return fixture.write(new Write.Put(Key.utf8(key), Value.EMPTY));
  }

  /// Sends two concurrent writers of each key to the leader.
  private void contend(int keys) {
    for (int i = 0; i < 2 * keys; i++) {
      fixture.prepare(write("busy" + i / 2), fixture.all);
    }
    fixture.run(200, fixture.all);
  }

  @Test
  void aFewBusyKeysLeaveTheOthersLeaderless() {
    for (int round = 0; round < 4; round++) {
      contend(6);
    }
    assertEquals(Optional.empty(), fixture.obstacle());
    fixture.prove(write("other"), B, C);
  }

  @Test
  void oneClientThatAlwaysNeedsTheLeaderLeavesTheOthersLeaderless() {
    for (int i = 0; i < 30; i++) {
      fixture.prepare(fixture.at(fixture.clock(), write("own" + i % 10)), fixture.all);
      fixture.run(50, fixture.all);
    }
    assertEquals(Optional.empty(), fixture.obstacle());
    fixture.prove(write("other"), B, C);
  }

  @Test
  void widespreadContentionSuspendsPeriodsWhileItLasts() {
    contend(7);
    assertFalse(fixture.isInPeriod(A));
    fixture.run(6_000, fixture.all);
    contend(7);
    fixture.run(6_000, fixture.all);
    assertEquals(Optional.of(LeaderlessObstacle.CONTENTION), fixture.obstacle());
    fixture.run(4_500, fixture.all);
    assertTrue(fixture.isInPeriod(A));
    assertEquals(Optional.empty(), fixture.obstacle());
  }

  @Test
  void removingThePolicyEndsTheSuspension() {
    contend(7);
    fixture.setPolicy(false);
    fixture.run(2_500, fixture.all);
    assertEquals(Optional.empty(), fixture.obstacle());
    fixture.setPolicy(true);
    fixture.run(500, fixture.all);
    assertTrue(fixture.isInPeriod(A));
  }

  @Test
  void anOvertakenScanReservesOnlyItsRange() {
    var range = new Observed(KeyRange.from(Key.utf8("m")), fixture.net.slot(A));
    TxnPart scan = fixture.part(fixture.clock().minusMillis(1_500), List.of(SHARD), List.of(range));
    fixture.prove(write("n"), fixture.all);
    fixture.assertRefused(fixture.prepare(scan, fixture.all), A);

    fixture.run(1_000, fixture.all);
    assertEquals(0, fixture.logged(Command.ReleaseClaims.class, A).count());
    assertFalse(fixture.votesFor(write("o"), B));
    fixture.prove(write("a"), B, C);

    fixture.run(1_500, fixture.all);
    fixture.prove(write("o"), B, C);
  }
}
