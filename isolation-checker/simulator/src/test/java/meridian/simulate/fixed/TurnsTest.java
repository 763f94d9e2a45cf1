package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import meridian.model.Key;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.StatementReads;
import meridian.txn.Turns;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Test;

/// Directed schedules for turns (rules L10 to L15), with production clients and servers in virtual
/// time.
class TurnsTest {
  private static final Key B = Key.utf8("b");

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);

  /// A transaction of one attempt, which the test drives step by step.
  private final class Txn {
    Attempt attempt;
    String state = "begun";
    TxnEnd end;

    Txn(int place) {
      cluster.transact(
          place,
          TxnOptions.within(60 * SECONDS).atMost(1),
          begun -> attempt = begun,
          result -> end = result.end());
      cluster.run(20_000);
    }

    Txn lock(Key... keys) {
      state = "waiting";
      attempt.getAllForUpdate(
          List.of(keys),
          answer ->
              state =
                  answer instanceof CallbackResult.Failed<?>(var why)
                      ? why.getMessage()
                      : "locked");
      cluster.run(SECONDS);
      return this;
    }

    Txn lockImplicitly(Key key) {
      state = "waiting";
      StatementReads statement = attempt.beginStatement();
      statement.lock(
          List.of(key),
          Turns.Terms.IMPLICIT,
          0,
          _ -> state = statement.holds(key) ? "locked" : "unlocked");
      cluster.run(SECONDS);
      return this;
    }

    /// Increments a key, and returns whether the transaction has committed.
    boolean commits(Key key) {
      attempt.add(key, 1, _ -> attempt.commit());
      cluster.run(2 * SECONDS);
      assertNotNull(end);
      return end instanceof TxnEnd.Committed;
    }
  }

  @Test
  void aLiveHolderKeepsItsTurnEvenFromAnOlderWaiter() {
    Txn older = new Txn(0);
    Txn holder = new Txn(1).lock(A);
    older.lock(A);
    cluster.run(20 * SECONDS);
    assertEquals("waiting", older.state);
    assertTrue(holder.commits(A));
    assertTrue(older.commits(A));
    assertEquals(2, cluster.sum());
  }

  @Test
  void aDeadClientLosesItsTurnAndItsPlacesWithinTwoSeconds() {
    new Txn(1).lock(A);
    new Txn(1).lock(A);
    Txn waiter = new Txn(0).lock(A);
    cluster.world.machine(ThreeRegions.CLIENTS.get(1)).destroy();
    cluster.run(2 * SECONDS);
    assertEquals("locked", waiter.state);
  }

  @Test
  void aRollbackPassesTheTurnToTheOldestWaiter() {
    Txn holder = new Txn(0).lock(A);
    Txn older = new Txn(0);
    Txn younger = new Txn(0).lock(A);
    older.lock(A);
    holder.attempt.rollback();
    cluster.run(SECONDS / 5);
    assertEquals(List.of("locked", "waiting"), List.of(older.state, younger.state));
  }

  @Test
  void aWriterThatHasReadTheKeyIsRefused() {
    Txn holder = new Txn(0).lock(A);
    assertFalse(new Txn(1).commits(A));
    assertTrue(holder.commits(A));
  }

  @Test
  void aBlindWritePassesAndFailsTheHoldersValidation() {
    Txn holder = new Txn(0).lock(A);
    Txn blind = new Txn(1);
    blind.attempt.put(A, Value.number(10));
    assertTrue(blind.commits(A));
    assertFalse(holder.commits(A));
    assertEquals(11, cluster.sum());
  }

  @Test
  void aHolderKeepsItsTurnAtANewLeader() {
    Txn holder = new Txn(0).lock(A);
    Txn waiter = new Txn(0).lock(A);
    cluster.world.machine(ThreeRegions.SERVERS.get(1)).destroy();
    cluster.run(6 * SECONDS);
    assertEquals("waiting", waiter.state);
    assertTrue(holder.commits(A));
    assertTrue(waiter.commits(A));
  }

  @Test
  void onlyTheYoungestOfADeadlockAcrossShardsFails() {
    Txn oldest = new Txn(0).lock(A);
    Txn middle = new Txn(1).lock(Z);
    Txn youngest = new Txn(0).lock(B);
    youngest.lock(A);
    oldest.lock(Z);
    cluster.run(3 * SECONDS);
    assertEquals("waiting", youngest.state, "a chain is no deadlock");
    middle.lock(B);
    assertTrue(youngest.state.contains("deadlock"), youngest.state);
    assertTrue(middle.commits(Z));
    assertTrue(oldest.commits(Z));
  }

  @Test
  void aClaimOfTwoShardsHoldsNothingInTheSecondWhileItWaitsInTheFirst() {
    new Txn(0).lock(A);
    new Txn(0).lock(Z, A);
    assertEquals("locked", new Txn(1).lock(Z).state);
  }

  @Test
  void aBoundedWaitEndsAndTheFirstToCommitWins() {
    for (boolean isHolderFirst : List.of(true, false)) {
      Txn holder = new Txn(0).lockImplicitly(A);
      Txn waiter = new Txn(0).lockImplicitly(A);
      cluster.run(3 * SECONDS);
      assertEquals("waiting", waiter.state);
      cluster.run(2 * SECONDS);
      assertTrue((isHolderFirst ? holder : waiter).commits(A));
      assertFalse((isHolderFirst ? waiter : holder).commits(A));
    }
  }

  @Test
  void aBoundedWaitDoesNotTakeAFirmTurn() {
    Txn holder = new Txn(0).lock(A);
    Txn waiter = new Txn(0).lockImplicitly(A);
    cluster.run(5 * SECONDS);
    assertEquals("unlocked", waiter.state);
    assertFalse(waiter.commits(A));
    assertTrue(holder.commits(A));
  }

  @Test
  void aCheckedKeyMayChangeButNotDisappear() {
    assertTrue(new Txn(1).commits(Z));
    Txn first = checkingExistenceOf(Z);
    assertTrue(new Txn(1).commits(Z));
    assertTrue(first.commits(A));

    Txn second = checkingExistenceOf(Z);
    Txn deleter = new Txn(1);
    deleter.attempt.delete(Z);
    assertTrue(deleter.commits(B));
    assertFalse(second.commits(A));
  }

  private Txn checkingExistenceOf(Key key) {
    Txn txn = new Txn(0).lock(A);
    StatementReads statement = txn.attempt.beginStatement();
    txn.attempt.get(key, _ -> statement.forget(_ -> true, List.of(), List.of(key)));
    cluster.run(SECONDS);
    return txn;
  }
}
