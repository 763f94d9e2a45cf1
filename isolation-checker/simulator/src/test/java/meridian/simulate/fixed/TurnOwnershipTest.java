package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Key;
import meridian.model.TxnId;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.ClientMessage;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import org.junit.jupiter.api.Test;

/// Tests who may write during another transaction's turn, and when a turn ends (rules L11, L12).
class TurnOwnershipTest {
  private static final Key B = Key.utf8("b");

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);

  private SteppedTxn begin(int place) {
    return new SteppedTxn(cluster, place);
  }

  @Test
  void repeatedCommitsDoNotPassAnotherTransactionsTurn() {
    SteppedTxn holder = begin(1).lock(A);
    assertFalse(begin(0).lock(Z).commits(A));
    assertTrue(holder.commits(A));
  }

  @Test
  void aDisplacedHolderDoesNotPassTheTurnOfAnotherKey() {
    SteppedTxn displaced = begin(0).lockImplicitly(A);
    SteppedTxn successor = begin(0).lockImplicitly(A);
    cluster.run(5 * SECONDS);
    assertEquals("locked", successor.state);
    SteppedTxn holder = begin(1).lock(B);
    assertFalse(displaced.commits(B));
    assertTrue(holder.commits(B));
  }

  /// A release that the next claim overtakes is ignored, which has the same effect as its loss.
  @Test
  void renewalsMakeUpForAReleaseThatWasLostBeforeTheNextClaim() {
    SteppedTxn txn = begin(0).lock(A);
    SteppedTxn waiter = begin(1).lock(A);
    cluster
        .world
        .network()
        .tamper(
            (_, _, message) ->
                message instanceof ClientMessage.KeepTurns ? List.of() : List.of(0L));
    cluster.world.after(100_000, () -> cluster.world.network().tamper((_, _, _) -> List.of(0L)));
    txn.attempt.beginStatement().release(List.of(A));
    txn.lock(B);
    cluster.run(3 * SECONDS);
    assertEquals("locked", waiter.state);
  }

  /// Retries with strict reads claim nothing, like those of release 0.3.0.
  @Test
  void aClientThatNeverClaimsDoesNotStarve() {
    SteppedTxn holder = begin(0).lockImplicitly(A);
    List<TxnResult> results = new ArrayList<>();
    cluster.transact(
        1,
        TxnOptions.within(10 * SECONDS).reading(TxnOptions.Reads.STRICT),
        tx -> tx.add(A, 1, _ -> tx.commit()),
        results::add);
    cluster.run(11 * SECONDS);
    assertInstanceOf(TxnEnd.Committed.class, results.getFirst().end());
    assertEquals(TxnId.OFTEN, results.getFirst().attempts());
    assertFalse(holder.commits(A));
    assertEquals(1, cluster.sum());
  }

  @Test
  void aClosedConnectionGivesUpItsTurnsAndPlacesAtOnce() {
    begin(1).lock(A);
    SteppedTxn closed = begin(1).lock(A);
    SteppedTxn waiter = begin(0).lock(A);
    cluster.session(1).letGoOfAll();
    cluster.run(SECONDS / 2);
    assertNotEquals("waiting", closed.state);
    assertEquals("locked", waiter.state);
  }

  @Test
  void aReadForUpdateFailsInsteadOfReturningAnOutdatedValue() {
    SteppedTxn txn = begin(0).read(A);
    assertTrue(begin(1).commits(A));
    txn.lock(A);
    assertTrue(txn.state.contains("READ_CONFLICT"), txn.state);
  }
}
