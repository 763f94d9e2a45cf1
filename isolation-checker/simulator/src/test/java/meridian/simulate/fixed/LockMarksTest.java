package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.node.Input;
import meridian.shard.Tuning;
import meridian.txn.CallbackResult;
import meridian.txn.StatementReads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Holders of a row lock exclude each other without any turn (rule L17).
@Tag("slow")
class LockMarksTest {
  private static final Key GROUP = Key.utf8("locks/");
  private static final Key OTHER = Key.utf8("other");

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);
  private final FourServers servers = new FourServers(cluster);

  private SteppedTxn hold(List<Key> rows) {
    return mark(new SteppedTxn(cluster, 0), rows);
  }

  private SteppedTxn share(List<Key> rows) {
    return mark(new SteppedTxn(cluster, 0), rows, true);
  }

  private SteppedTxn mark(SteppedTxn txn, List<Key> rows) {
    return mark(txn, rows, false);
  }

  private SteppedTxn mark(SteppedTxn txn, List<Key> rows, boolean isShared) {
    StatementReads statement = txn.attempt.beginStatement();
    statement.mark(rows, _ -> GROUP, isShared);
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
  void sharersExcludeOnlyExclusiveHolders() {
    SteppedTxn first = share(List.of(A));
    SteppedTxn second = share(List.of(A));
    SteppedTxn exclusive = hold(List.of(A));
    assertTrue(first.commits(OTHER));
    assertTrue(second.commits(OTHER));
    assertFalse(exclusive.commits(OTHER));

    SteppedTxn late = share(List.of(A));
    SteppedTxn bystander = share(List.of(Z));
    assertTrue(hold(List.of(A)).commits(OTHER));
    assertFalse(late.commits(OTHER));
    assertTrue(bystander.commits(OTHER));
  }

  @Test
  void aFullTransactionExcludesTheOtherMode() {
    List<Key> rows = IntStream.range(0, 200).mapToObj(n -> Key.utf8(n + " row")).toList();
    SteppedTxn sharer = share(rows.subList(7, 8));
    assertTrue(fill(hold(rows)).commits(OTHER));
    assertFalse(sharer.commits(OTHER));

    SteppedTxn exclusive = hold(rows.subList(7, 8));
    assertTrue(fill(share(rows)).commits(OTHER));
    assertFalse(exclusive.commits(OTHER));
  }

  @Test
  void aLockDoesNotChangeItsRow() {
    SteppedTxn reader = new SteppedTxn(cluster, 1).read(A);
    assertTrue(hold(List.of(A)).commits(OTHER));
    assertTrue(reader.commits(Z));
  }

  @Test
  void aFullTransactionStillCommitsAndExcludes() {
    // Each row has a block of its own, so only the deletion of the group fits.
    List<Key> rows = IntStream.range(0, 200).mapToObj(n -> Key.utf8(n + " row")).toList();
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

  @Test
  void blocksOfMarksExcludeOnlyTheirRows() {
    // These rows fill 40 blocks, and leave one row of the first block to others.
    List<Key> rows = IntStream.range(101, 500).mapToObj(n -> Key.utf8("row " + n)).toList();
    List<Key> others = List.of(Key.utf8("row 100"), Key.utf8("row 500"));
    SteppedTxn large = crowd(hold(rows));
    assertTrue(hold(others).commits(OTHER));
    SteppedTxn bystander = hold(others);
    SteppedTxn rival = hold(rows.subList(20, 21));
    assertTrue(large.commits(OTHER));
    assertTrue(bystander.commits(OTHER));
    assertFalse(rival.commits(OTHER));

    SteppedTxn late = crowd(hold(rows));
    assertTrue(hold(rows.subList(20, 21)).commits(OTHER));
    assertFalse(late.commits(OTHER));
  }

  @Test
  void aFullBlockHasOneMark() {
    List<Key> rows =
        IntStream.range(0, 256).mapToObj(n -> Key.wrap(new byte[] {'r', (byte) n})).toList();
    Key mark = Key.utf8("locks/ra");
    SteppedTxn reader = new SteppedTxn(cluster, 1).read(mark);
    SteppedTxn rival = hold(List.of(Key.utf8("ra")));
    assertTrue(hold(rows).commits(OTHER));
    assertTrue(reader.commits(Z));
    assertFalse(rival.commits(OTHER));

    SteppedTxn late = hold(rows);
    assertTrue(hold(rows.subList(255, 256)).commits(OTHER));
    assertFalse(late.commits(OTHER));

    reader = new SteppedTxn(cluster, 1).read(mark);
    SteppedTxn bystander = hold(rows.subList(0, 1));
    assertTrue(hold(rows.subList(1, 256)).commits(OTHER));
    assertFalse(reader.commits(Z));
    assertTrue(bystander.commits(OTHER));
  }

  @Test
  void scatteredLocksDoNotConflictWithTheirNeighbors() {
    List<Key> even = IntStream.range(50, 250).mapToObj(n -> Key.utf8("row " + 2 * n)).toList();
    List<Key> odd = IntStream.range(50, 250).mapToObj(n -> Key.utf8("row " + (2 * n + 1))).toList();
    SteppedTxn large = crowd(hold(even).lock(A));
    assertTrue(hold(odd).commits(OTHER));
    SteppedTxn neighbor = hold(odd);
    SteppedTxn rival = hold(even.subList(20, 21));
    assertTrue(large.commits(OTHER));
    assertTrue(neighbor.commits(OTHER));
    assertFalse(rival.commits(OTHER));

    SteppedTxn late = crowd(hold(even).lock(A));
    assertTrue(hold(odd).commits(OTHER));
    assertTrue(hold(even.subList(20, 21)).commits(OTHER));
    assertFalse(late.commits(OTHER));
  }

  /// Otherwise the marks make a transaction time out that has read its rows in time.
  @Test
  void marksTakeFewerRoundTripsThanAScanOfTheirRows() {
    List<Key> rows = IntStream.range(0, 20_000).mapToObj(n -> Key.utf8(n + " row")).toList();
    var large = new SteppedTxn(cluster, 0);
    StatementReads statement = large.attempt.beginStatement();
    statement.mark(rows, _ -> GROUP, false);
    List<CallbackResult<Boolean>> answers = new ArrayList<>();
    statement.readMarks(answers::add);
    // The scan needs 20 round trips of 80 ms.
    cluster.run(SECONDS);
    assertEquals(List.of(new CallbackResult.Ok<>(true)), answers);

    assertTrue(hold(rows.subList(2_500, 2_501)).commits(OTHER));
    assertFalse(large.commits(OTHER));
  }

  @Test
  void aHolderOutlastsASplitThatMovesItsMarks() {
    SteppedTxn holder = hold(List.of(A)).lock(A);
    // The second lock has a previous holder, which has committed after the first was taken.
    SteppedTxn previous = hold(List.of(Z));
    previous.attempt.delete(OTHER);
    previous.attempt.commit();
    servers.await("the commit", () -> previous.end != null);
    mark(holder, List.of(Z));
    moveMarks();
    assertTrue(holder.commits(A));
  }

  @Test
  void aSplitDoesNotHideARival() {
    SteppedTxn holder = hold(List.of(A)).lock(A);
    assertTrue(hold(List.of(A)).commits(OTHER));
    moveMarks();
    assertFalse(holder.commits(A));
  }

  private void moveMarks() {
    servers.cede(1, 3, KeyRange.of(Key.utf8("h"), Key.utf8("m")), ThreeRegions.SERVERS, () -> {});
    cluster.run(3 * SECONDS);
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
    var shard = new ShardId(1);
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
