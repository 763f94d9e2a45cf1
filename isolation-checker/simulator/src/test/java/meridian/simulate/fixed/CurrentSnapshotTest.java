package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.Entry;
import meridian.txn.Moment;
import meridian.txn.Projection;
import meridian.txn.Reading;
import meridian.txn.StatementReads;
import meridian.txn.Stretch;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import org.junit.jupiter.api.Test;

/// The reads of an explicit transaction are right without its commit (rules S19 to S22). The keys
/// `A` and `B` are in one shard, and `Z` is in another.
class CurrentSnapshotTest {
  private static final Key B = Key.utf8("b");
  private static final String CONFLICT = "conflict";
  private static final Moment ALL_SHARDS = new Moment.Current(false, _ -> KeyRange.ALL);

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);

  /// Runs the cluster until an operation has reported its result, and no longer.
  private <T> T await(Consumer<Consumer<T>> operation) {
    var results = new ArrayList<T>();
    operation.accept(results::add);
    for (long waited = 0; results.isEmpty(); waited += 1_000) {
      assertTrue(waited < 20 * SECONDS, "no result");
      cluster.run(1_000);
    }
    return results.getFirst();
  }

  private static <T> T value(CallbackResult<T> result) {
    return ((CallbackResult.Ok<T>) result).value();
  }

  /// Commits in a session of its own, with a timestamp that is ahead of the clocks.
  private void putAhead(long aheadMillis, int number, Key... keys) {
    var writer = new CausalContext();
    writer.saw(cluster.session(0).now().plusMillis(aheadMillis));
    TxnResult result =
        await(
            done ->
                cluster
                    .session(0)
                    .transact(
                        writer,
                        TxnOptions.within(10 * SECONDS),
                        tx -> {
                          List.of(keys).forEach(key -> tx.put(key, Value.number(number)));
                          tx.commit();
                        },
                        done));
    assertInstanceOf(TxnEnd.Committed.class, result.end());
  }

  private void put(int number, Key... keys) {
    putAhead(0, number, keys);
  }

  private Attempt begin(Moment moment) {
    TxnOptions once = TxnOptions.within(60 * SECONDS).atMost(1).readingAsOf(moment);
    return await(
        begun -> cluster.session(1).transact(new CausalContext(), once, begun::accept, _ -> {}));
  }

  private String get(Attempt txn, Key key) {
    return shown(await(then -> txn.getAll(List.of(key), then)));
  }

  private String getForUpdate(Attempt txn, Key key) {
    return shown(await(then -> txn.getAllForUpdate(List.of(key), then)));
  }

  private static String shown(CallbackResult<List<Optional<Entry>>> result) {
    return switch (result) {
      case CallbackResult.Ok<List<Optional<Entry>>>(var found) ->
          found.getFirst().map(row -> "" + row.value().asNumber().orElseThrow()).orElse("absent");
      case CallbackResult.Failed<List<Optional<Entry>>>(var why) ->
          String.valueOf(why.getMessage()).contains("has changed") ? CONFLICT : why.toString();
    };
  }

  @Test
  void aSnapshotIncludesACommitThatIsAheadOfAllClocks() {
    putAhead(1_500, 1, A);
    assertEquals("1", get(begin(Moment.CURRENT), A));
  }

  @Test
  void aCeilingWaitsForTheDecisionOfAnAcknowledgedCommit() {
    putAhead(1_800, 1, Z);
    put(2, A, Z); // Only the vote of the second shard is ahead.
    assertEquals("2", get(begin(Moment.CURRENT), A));
  }

  @Test
  void aTimestampAfterAllCommitsIsThatOfTheNewestShard() {
    putAhead(1_500, 1, Z);
    Timestamp at =
        value(
            await(
                done ->
                    cluster
                        .session(1)
                        .afterAllCommits(new CausalContext(), KeyRange.ALL, 5 * SECONDS, done)));
    assertEquals("1", get(begin(new Moment.Exactly(at)), Z));
  }

  @Test
  void laterReadsOfTheSameShardKeepTheSnapshot() {
    put(1, A, B);
    Attempt txn = begin(Moment.CURRENT);
    assertEquals("1", get(txn, A));
    put(2, A, B);
    assertEquals("1", get(txn, B));
  }

  @Test
  void aSnapshotAdvancesToTheCeilingOfAnotherShard() {
    putAhead(1_800, 1, Z);
    Attempt txn = begin(Moment.CURRENT);
    assertEquals("absent", get(txn, A));
    assertEquals("1", get(txn, Z));
  }

  private long count(Attempt txn, Key first, Key last) {
    var range =
        new Reading.Range(KeyRange.of(first, last.next()), 0, false, Projection.Plain.COUNT);
    CallbackResult<Stretch> counted = await(then -> txn.stretch(range, then));
    assertTrue(value(counted).isSummary());
    return value(counted).tally().rows();
  }

  @Test
  void aSnapshotAdvancesOnlyIfItsCountsAreTheSame() {
    put(1, A);
    Attempt unchanged = begin(Moment.CURRENT);
    assertEquals(1, count(unchanged, A, B));
    put(1, Z);
    assertEquals("1", get(unchanged, Z));

    Attempt changed = begin(Moment.CURRENT);
    assertEquals(1, count(changed, A, B));
    put(2, B, Z);
    assertEquals(CONFLICT, get(changed, Z));
  }

  @Test
  void aSnapshotThatCannotAdvanceReadsOnlyWhatIsStillCurrent() {
    Key y = Key.utf8("y");
    put(1, A, y, Z);
    Attempt txn = begin(Moment.CURRENT);
    assertEquals("1", get(txn, A));
    put(2, A, Z);
    assertEquals("1", get(txn, y));
    assertEquals(CONFLICT, get(txn, Z));
  }

  @Test
  void aSnapshotOfSeveralShardsNeverConflictsInThem() {
    put(1, A, Z);
    Attempt txn = begin(ALL_SHARDS);
    assertEquals("1", get(txn, A));
    put(2, A, Z);
    assertEquals("1", get(txn, Z));
  }

  @Test
  void aStatementRunsAgainInsteadOfConflictingWithItself() {
    put(1, A, Z);
    Attempt txn = begin(Moment.CURRENT);
    StatementReads statement = txn.beginStatement();
    statement.beginRun(_ -> true);
    assertEquals("1", get(txn, A));
    put(2, A, Z);
    assertEquals("2", get(txn, Z));
    assertFalse(value(this.<CallbackResult<Boolean>>await(statement::settle)));

    statement.beginRun(_ -> true);
    assertEquals(List.of("2", "2"), List.of(get(txn, A), get(txn, Z)));
    assertTrue(value(this.<CallbackResult<Boolean>>await(statement::settle)));
  }

  @Test
  void aSnapshotFollowsALockedKeyUnlessAnEarlierReadHasChanged() {
    Key c = Key.utf8("c");
    put(1, A, B, c);
    Attempt txn = begin(Moment.CURRENT);
    assertEquals("1", get(txn, A));
    put(2, B);
    assertEquals("2", getForUpdate(txn, B));
    put(3, A, c);
    assertEquals(CONFLICT, getForUpdate(txn, c));
  }

  @Test
  void aReadAfterALockSeesWhatItsLastHolderHasWrittenElsewhere() {
    Key c = Key.utf8("c");
    put(1, A, B, c);
    Attempt txn = begin(Moment.CURRENT);
    assertEquals("1", get(txn, A));
    put(2, c);
    assertEquals("1", getForUpdate(txn, B));
    assertEquals("2", get(txn, c));
  }

  @Test
  void aSnapshotIsFixedForOtherReadersOnlyIfItIsRightForAllTheirKeys() {
    Moment oneShard = new Moment.Current(false, range -> range);
    Attempt outdated = begin(oneShard);
    assertEquals("absent", get(outdated, A));
    Attempt unchanged = begin(oneShard);
    assertEquals("absent", get(unchanged, B));
    put(1, A, Z);
    assertEquals(Optional.empty(), fixed(outdated));
    assertEquals("1", get(begin(new Moment.Exactly(fixed(unchanged).orElseThrow())), Z));
  }

  private Optional<Timestamp> fixed(Attempt txn) {
    return value(await(then -> txn.fixSnapshot(KeyRange.ALL, then)));
  }
}
