package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.node.Input;
import meridian.shard.Tuning;
import meridian.txn.StatementReads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Holders of a row lock exclude each other without any turn (rule L17).
@Tag("slow")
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
    assertExclusion();
  }

  private void assertExclusion() {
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

  @Test
  void rangesOfMarksExcludeOnlyTheirRows() {
    List<Key> rows = IntStream.range(100, 300).mapToObj(n -> Key.utf8("row " + n)).toList();
    List<Key> beyond = List.of(Key.utf8("row 300"));
    SteppedTxn large = crowd(hold(rows));
    assertTrue(hold(beyond).commits(OTHER));
    SteppedTxn bystander = hold(beyond);
    SteppedTxn rival = hold(rows.subList(7, 8));
    assertTrue(large.commits(OTHER));
    assertTrue(bystander.commits(OTHER));
    assertFalse(rival.commits(OTHER));

    SteppedTxn late = crowd(hold(rows));
    assertTrue(hold(rows.subList(7, 8)).commits(OTHER));
    assertFalse(late.commits(OTHER));
  }

  /// Leaves room for 250 further keys.
  private static SteppedTxn crowd(SteppedTxn txn) {
    for (int n = 250; n < Limits.TXN_KEYS_MAX; n++) {
      txn.attempt.delete(Key.utf8("big " + n));
    }
    return txn;
  }

  @Test
  void aRestartDoesNotHideARivalOfADeletedMark() {
    assertTrue(hold(List.of(A)).commits(OTHER));
    SteppedTxn holder = hold(List.of(A)).lock(A);
    assertTrue(hold(List.of(A)).commits(OTHER));
    for (var id : ThreeRegions.SERVERS) {
      cluster.world.machine(id).crash();
      cluster.world.machine(id).boot();
    }
    cluster.run(8 * SECONDS);
    assertFalse(holder.commits(A));
    assertTrue(holder.end.toString().contains("READ_CONFLICT"), holder.end.toString());
  }

  @Test
  void collectedMarksStillExclude() {
    assertTrue(hold(List.of(A)).commits(OTHER));
    cluster.run(85 * SECONDS);
    SteppedTxn first = hold(List.of(A));
    SteppedTxn second = hold(List.of(A));
    cluster.run(40 * SECONDS);
    assertTrue(first.commits(OTHER));
    assertFalse(second.commits(OTHER));
  }

  @Test
  void leaderlessMarksExclude() {
    var shard = new ShardId(2);
    var servers = new FourServers(cluster);
    var mapped =
        new Input.Mapped(
            ThreeRegions.LAYOUT.map(),
            ThreeRegions.SERVERS,
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            List.of(shard));
    cluster.world.machines().forEach(machine -> machine.arrive(mapped));
    servers.await(
        "policy",
        () -> servers.replicas(shard).allMatch(one -> one.shardState().leaderless().isPresent()));
    assertExclusion();
    assertExclusion();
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
