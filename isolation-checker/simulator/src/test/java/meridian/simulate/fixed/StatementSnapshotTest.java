package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.CallbackResult;
import meridian.txn.StatementReads;
import org.junit.jupiter.api.Test;

/// A commit must notice the writes between a statement's snapshot and its reads of that snapshot,
/// even without a turn (rule L10).
class StatementSnapshotTest {
  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);

  private SteppedTxn begin(int place) {
    return new SteppedTxn(cluster, place);
  }

  @Test
  void anUpdateAfterTheSnapshotIsNotLost() {
    SteppedTxn txn = begin(0);
    txn.attempt.beginStatement().readNewSnapshot();
    cluster.run(SECONDS / 2);
    assertTrue(begin(1).commits(A));
    long increments = txn.commits(A) ? 2 : 1;
    assertEquals(increments, cluster.sum());
  }

  @Test
  void anAnswerThatIsNotStrictIsValidated() {
    SteppedTxn txn = begin(0);
    StatementReads statement = txn.attempt.beginStatement();
    statement.readAtLeaders();
    statement.preferStrictReads();
    // A scan with a limit visits two shards one after the other.
    txn.attempt.rows(txn.attempt.scan(KeyRange.of(A, Z.next()), 5, false), _ -> {});
    cluster.run(SECONDS);
    assertTrue(begin(1).commits(A));
    assertFalse(isFresh(statement));

    statement.forget(_ -> true, List.of(), List.of());
    statement.readNewSnapshot();
    txn.read(A);
    assertTrue(txn.attempt.buffer().get(A).isPresent());
    assertTrue(begin(1).commits(A));
    assertTrue(isFresh(statement), "further writes must not starve the statement");
  }

  @Test
  void aStatementThatFindsANewRowInEachRunEnds() {
    assertTrue(begin(1).commits(A));
    SteppedTxn txn = begin(0);
    StatementReads statement = txn.attempt.beginStatement();
    boolean isFinal = false;
    for (int run = 0; run < 3 && !isFinal; run++) {
      Key row = run < 2 ? Key.utf8("job " + run) : Z;
      statement.forget(_ -> true, List.of(), List.of());
      statement.readNewSnapshot();
      txn.read(row);
      assertTrue(begin(1).commits(row));
      isFinal = isFresh(statement);
    }
    assertTrue(isFinal, "starved");
  }

  @Test
  void aRowThatTheApplicationSeesIsCheckedBeforeTheCommit() {
    SteppedTxn txn = begin(0);
    StatementReads statement = txn.attempt.beginStatement();
    statement.readAtLeaders();
    txn.read(A);
    assertTrue(begin(1).commits(A));
    assertTrue(isFresh(statement, List.of(KeyRange.point(A)), false));
    assertFalse(isFresh(statement, List.of(KeyRange.point(A)), true));
  }

  private boolean isFresh(StatementReads statement) {
    return isFresh(statement, List.of(), false);
  }

  private boolean isFresh(StatementReads statement, List<KeyRange> validated, boolean isShown) {
    var answers = new ArrayList<CallbackResult<Boolean>>();
    statement.checkFreshness(
        _ -> true, validated, _ -> isShown, _ -> KeyRange.of(A, Z.next()), answers::add);
    cluster.run(4 * SECONDS);
    return ((CallbackResult.Ok<Boolean>) answers.getFirst()).value();
  }

  @Test
  void aCheckedKeyMayNotDisappearAfterTheSnapshot() {
    assertTrue(begin(1).commits(Z));
    SteppedTxn child = begin(0).lock(A);
    StatementReads statement = child.attempt.beginStatement();
    statement.readNewSnapshot();
    cluster.run(SECONDS / 2);

    SteppedTxn deleter = begin(1);
    deleter.attempt.delete(Z);
    assertTrue(deleter.commits(Key.utf8("b")));

    child.read(Z);
    assertTrue(child.attempt.buffer().get(Z).isPresent());
    statement.forget(_ -> true, List.of(), List.of(Z));
    statement.end();
    assertFalse(child.commits(A));
  }
}
