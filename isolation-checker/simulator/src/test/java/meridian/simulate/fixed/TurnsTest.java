package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.StatementReads;
import meridian.txn.Turns;
import org.junit.jupiter.api.Test;

/// Directed schedules for turns (rules L10 to L15), with production clients and servers in virtual
/// time.
class TurnsTest {
  private static final Key B = Key.utf8("b");

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);

  private SteppedTxn begin(int place) {
    return new SteppedTxn(cluster, place);
  }

  @Test
  void aLiveHolderKeepsItsTurnEvenFromAnOlderWaiter() {
    SteppedTxn older = begin(0);
    SteppedTxn holder = begin(1).lock(A);
    older.lock(A);
    cluster.run(20 * SECONDS);
    assertEquals("waiting", older.state);
    assertTrue(holder.commits(A));
    assertTrue(older.commits(A));
    assertEquals(2, cluster.sum());
  }

  @Test
  void aDeadClientLosesItsTurnAndItsPlacesWithinTwoSeconds() {
    begin(1).lock(A);
    begin(1).lock(A);
    SteppedTxn waiter = begin(0).lock(A);
    cluster.world.machine(ThreeRegions.CLIENTS.get(1)).destroy();
    cluster.run(2 * SECONDS);
    assertEquals("locked", waiter.state);
  }

  @Test
  void aReadForUpdateFailsIfItsKeysExceedTheLimit() {
    SteppedTxn greedy = begin(0).lock(largeKeys(0, 300));
    assertTrue(greedy.state.contains("at most 1 MiB"), greedy.state);
  }

  @Test
  void aReadForUpdateFailsIfTheShardHasNoRoom() {
    SteppedTxn last = begin(0).lock(largeKeys(0, 250));
    for (int i = 1; i < 12 && last.state.equals("locked"); i++) {
      last = begin(0).lock(largeKeys(i, 250));
    }
    assertTrue(last.state.contains("no room for further locks"), last.state);
  }

  private static Key[] largeKeys(int group, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Key.utf8("a%d/%d/%s".formatted(group, i, "x".repeat(4_000))))
        .toArray(Key[]::new);
  }

  @Test
  void aRollbackPassesTheTurnToTheOldestWaiter() {
    SteppedTxn holder = begin(0).lock(A);
    SteppedTxn older = begin(0);
    SteppedTxn younger = begin(0).lock(A);
    older.lock(A);
    holder.attempt.rollback();
    cluster.run(SECONDS / 5);
    assertEquals(List.of("locked", "waiting"), List.of(older.state, younger.state));
  }

  @Test
  void aWriterThatHasReadTheKeyIsRefused() {
    SteppedTxn holder = begin(0).lock(A);
    assertFalse(begin(1).commits(A));
    assertTrue(holder.commits(A));
  }

  @Test
  void aBlindWritePassesAndFailsTheHoldersValidation() {
    SteppedTxn holder = begin(0).lock(A);
    SteppedTxn blind = begin(1);
    blind.attempt.put(A, Value.number(10));
    assertTrue(blind.commits(A));
    assertFalse(holder.commits(A));
    assertEquals(11, cluster.sum());
  }

  @Test
  void aHolderKeepsItsTurnAtANewLeader() {
    SteppedTxn holder = begin(0).lock(A);
    SteppedTxn waiter = begin(0).lock(A);
    cluster.world.machine(ThreeRegions.SERVERS.get(1)).destroy();
    cluster.run(6 * SECONDS);
    assertEquals("waiting", waiter.state);
    assertTrue(holder.commits(A));
    assertTrue(waiter.commits(A));
  }

  @Test
  void onlyTheYoungestOfADeadlockAcrossShardsFails() {
    SteppedTxn oldest = begin(0).lock(A);
    SteppedTxn middle = begin(1).lock(Z);
    SteppedTxn youngest = begin(0).lock(B);
    youngest.lock(A);
    oldest.lock(Z);
    cluster.run(3 * SECONDS);
    assertEquals("waiting", youngest.state, "a chain is no deadlock");
    middle.lock(B);
    assertTrue(youngest.state.contains("deadlock"), youngest.state);
    assertTrue(middle.commits(Z));
    assertTrue(oldest.commits(Z));
  }

  /// The waiter's last report, that it waits for the holder, can arrive after it has got the turn.
  @Test
  void aHolderThatQueuesAgainIsInNoDeadlock() {
    for (long phaseMicros = 0; phaseMicros < Turns.RENEWAL_MICROS; phaseMicros += 50_000) {
      SteppedTxn older = begin(1);
      SteppedTxn younger = begin(0);
      StatementReads statement = younger.attempt.beginStatement();
      statement.lock(List.of(A), Turns.Terms.FIRM, 0, _ -> {});
      cluster.run(SECONDS);
      older.lock(A);
      cluster.run(phaseMicros);
      statement.release(List.of(A));
      younger.lock(A);
      assertEquals(List.of("locked", "waiting"), List.of(older.state, younger.state));
      younger.attempt.rollback();
      assertTrue(older.commits(A));
    }
  }

  @Test
  void aClaimOfTwoShardsHoldsNothingInTheSecondWhileItWaitsInTheFirst() {
    begin(0).lock(A);
    begin(0).lock(Z, A);
    assertEquals("locked", begin(1).lock(Z).state);
  }

  @Test
  void aBoundedWaitEndsAndTheFirstToCommitWins() {
    for (boolean isHolderFirst : List.of(true, false)) {
      SteppedTxn holder = begin(0).lockImplicitly(A);
      SteppedTxn waiter = begin(0).lockImplicitly(A);
      cluster.run(3 * SECONDS);
      assertEquals("waiting", waiter.state);
      cluster.run(2 * SECONDS);
      assertTrue((isHolderFirst ? holder : waiter).commits(A));
      assertFalse((isHolderFirst ? waiter : holder).commits(A));
    }
  }

  @Test
  void aBoundedWaitDoesNotTakeAFirmTurn() {
    SteppedTxn holder = begin(0).lock(A);
    SteppedTxn waiter = begin(0).lockImplicitly(A);
    cluster.run(5 * SECONDS);
    assertEquals("unlocked", waiter.state);
    assertFalse(waiter.commits(A));
    assertTrue(holder.commits(A));
  }

  @Test
  void aCheckedKeyMayChangeButNotDisappear() {
    assertTrue(begin(1).commits(Z));
    SteppedTxn first = checkingExistenceOf(Z);
    assertTrue(begin(1).commits(Z));
    assertTrue(first.commits(A));

    SteppedTxn second = checkingExistenceOf(Z);
    SteppedTxn deleter = begin(1);
    deleter.attempt.delete(Z);
    assertTrue(deleter.commits(B));
    assertFalse(second.commits(A));
  }

  private SteppedTxn checkingExistenceOf(Key key) {
    SteppedTxn txn = begin(0).lock(A);
    StatementReads statement = txn.attempt.beginStatement();
    txn.attempt.get(key, _ -> statement.forget(_ -> true, List.of(), List.of(key)));
    cluster.run(SECONDS);
    return txn;
  }
}
