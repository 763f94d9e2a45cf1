package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.StatementReads;
import org.junit.jupiter.api.Test;

/// Holders of a row lock exclude each other without any turn (rule L17).
class LockMarksTest {
  private static final Key GROUP = Key.utf8("marks/");
  private static final Key OTHER = Key.utf8("other");

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);

  private SteppedTxn hold(List<Key> rows) {
    var txn = new SteppedTxn(cluster, 0);
    StatementReads statement = txn.attempt.beginStatement();
    statement.mark(rows, _ -> GROUP);
    statement.readMarks(_ -> {});
    cluster.run(SECONDS);
    return txn;
  }

  @Test
  void theSecondOfTwoHoldersFails() {
    SteppedTxn first = hold(List.of(A));
    SteppedTxn second = hold(List.of(A));
    SteppedTxn bystander = hold(List.of(Z));
    assertTrue(first.commits(OTHER));
    assertFalse(second.commits(OTHER));
    assertTrue(bystander.commits(OTHER));
    assertTrue(hold(List.of(A)).commits(OTHER));
  }

  @Test
  void aLockDoesNotChangeItsRow() {
    SteppedTxn reader = new SteppedTxn(cluster, 1).read(A);
    assertTrue(hold(List.of(A)).commits(OTHER));
    assertTrue(reader.commits(Z));
  }

  @Test
  void aFullTransactionStillCommitsAndExcludes() {
    List<Key> rows = IntStream.range(0, 200).mapToObj(n -> Key.utf8("row " + n)).toList();
    SteppedTxn small = hold(rows.subList(7, 8));
    assertTrue(fill(hold(rows)).commits(OTHER));
    assertFalse(small.commits(OTHER));

    SteppedTxn large = fill(hold(rows));
    assertTrue(hold(rows.subList(7, 8)).commits(OTHER));
    assertFalse(large.commits(OTHER));
  }

  /// Leaves less than a kilobyte for further writes.
  private static SteppedTxn fill(SteppedTxn txn) {
    for (int n = 0; n < 10; n++) {
      txn.attempt.put(
          Key.utf8("big " + n),
          Value.of(new byte[Math.toIntExact(Limits.TXN_BYTES_MAX / 10L) - 100]));
    }
    return txn;
  }
}
