package meridian.participant.vote;

import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Electorate;
import meridian.entry.Tentative;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Observed;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.participant.migration.MigrationCopier;
import meridian.state.VersionStore;
import meridian.storage.RangeTombstone;
import meridian.storage.Version;
import meridian.txn.Reading;
import meridian.validation.PageBuilder;
import meridian.validation.ScanBudget;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests range tombstones: how they hide values, are swept into single deletions, and are copied in
/// migrations (rules X12 to X14, and X17).
class RangeTombstoneTest {
  private static final Key B = Key.utf8("b");
  private static final Key C = Key.utf8("c");
  private static final Write DELETE =
      new Write.DeleteRange(KeyRange.of(Key.utf8("a"), Key.utf8("d")));

  private final LeaderFixture fixture = new LeaderFixture(Settings.DEFAULT, LeaderFixture.FAST);
  private final Timestamp written = fixture.written("b", "7");
  private final VersionStore versions = fixture.shardState().versions();

  @Test
  void oneEntryHidesAllOlderValues() {
    logged(IntStream.range(10_000, 15_000).mapToObj(i -> put("b" + i, "v")).toArray(Write[]::new));
    fixture.written("d", "outside");
    long before = fixture.log().slotLast();
    committed(DELETE, put("c", "own"));
    assertEquals(before + 1, fixture.log().slotLast());
    List<Key> visible = new ArrayList<>();
    versions.scan(
        KeyRange.ALL, false, (key, version) -> version.value().isEmpty() || visible.add(key));
    assertEquals(List.of(C, Key.utf8("d")), visible);
    assertEquals(Optional.of(Value.number(7)), versions.asOf(B, written).flatMap(Version::value));
  }

  @Test
  void timestampsFollowTheOrderOfConflicts() {
    Timestamp deleted = committed(DELETE);
    assertTrue(deleted.isAfter(written));
    assertTrue(fixture.written("c", "new").isAfter(deleted));
  }

  @Test
  void aDeletionConflictsWithEveryUseOfItsRange() {
    List<Function<TxnId, TxnPart>> uses =
        List.of(
            txn -> fixture.part(txn, List.of(), put("c", "v")),
            txn -> fixture.part(txn, List.of(fixture.sees("c"))),
            txn -> fixture.part(txn, List.of(fixture.sees("c", "f"))),
            txn -> fixture.part(txn, List.of(), DELETE));
    for (var use : uses) {
      assertBlocks(use.apply(fixture.txn()), uses.getLast().apply(fixture.txn()));
      assertBlocks(uses.getLast().apply(fixture.txn()), use.apply(fixture.txn()));
    }
  }

  private void assertBlocks(TxnPart older, TxnPart younger) {
    fixture.prepare(older);
    fixture.prepare(younger);
    assertTrue(fixture.isPrepared(older.txn()));
    assertTrue(fixture.refusal(younger.txn()).isPresent(), younger::toString);
    fixture.decide(older.txn(), LeaderFixture.ABORT);
  }

  @Test
  void anUnappliedDeletionInvalidatesReads() {
    logged(DELETE);
    assertFalse(isValid(fixture.sees("b")));
    assertFalse(isValid(fixture.sees("a", "f")));
  }

  @Test
  void aLongValidationSeesADeletionBehindItsScan() {
    logged(IntStream.range(10_000, 21_000).mapToObj(i -> put("e" + i, "v")).toArray(Write[]::new));
    fixture.chooseAll();
    TxnPart older = fixture.part(fixture.txn(), List.of(SHARD), List.of(), DELETE);
    TxnId reader = fixture.txn();
    fixture.prepare(fixture.part(reader, List.of(fixture.sees("a", "f"))));
    fixture.prepare(older);
    fixture.tick();
    assertTrue(fixture.refusal(reader).isPresent());
  }

  @Test
  void aDeletionNeverTakesTheFastPath() {
    fixture.skip(10_000);
    TxnId txn = fixture.txn();
    fixture.prepareFast(fixture.part(txn, List.of(SHARD), List.of(), DELETE));
    assertInstanceOf(Command.OnePhase.class, fixture.about(txn).getFirst());
  }

  @Test
  void aReplayedAdditionStartsFromZero() {
    committed(DELETE);
    fixture.inherited(new Write.Add(B, 1));
    fixture.shardState().markPartialUntil(fixture.log().slotLast());
    fixture.chooseAll();
    assertEquals(Optional.of(Value.number(1)), versions.latest(B).flatMap(Version::value));
  }

  @Test
  void aSweepInvalidatesNoRead() {
    committed(DELETE);
    Observed read = fixture.sees("b");
    pass(1);
    assertTrue(versions.tombstones().stream().allMatch(one -> one.unswept().isEmpty()));
    assertTrue(isValid(read));
  }

  @Test
  void aSweepKeepsAnUnappliedWrite() {
    committed(DELETE);
    // The earlier keys spend the budget with which a commit sweeps its own keys.
    Stream<Write> earlier =
        LongStream.range(0, ScanBudget.KEYS_MAX).mapToObj(i -> put("a" + (1_000_000 + i), ""));
    logged(Stream.concat(earlier, Stream.of(put("b", "8"))).toArray(Write[]::new));
    pass(1);
    assertEquals(Optional.of(Value.number(8)), versions.latest(B).flatMap(Version::value));
  }

  @Test
  void aCompleteSweepEndsItsTombstone() {
    fixture.written("c", "old");
    Timestamp deleted = logged(DELETE).ts();
    committed(put("b", "before the tombstone is applied"));
    committed(put("c", "afterwards"));
    pass(1);
    assertTrue(versions.tombstones().isEmpty());
    assertEquals(Optional.of(Value.number(7)), versions.asOf(B, written).flatMap(Version::value));
    assertEquals(Optional.empty(), versions.asOf(B, deleted).flatMap(Version::value));
    assertEquals(Optional.empty(), versions.asOf(C, deleted).flatMap(Version::value));
  }

  @Test
  void aCommitReadsHiddenValuesOnlyWithinABudget() {
    List<String> keys = IntStream.range(0, 6).mapToObj(i -> "c" + i).toList();
    keys.forEach(key -> fixture.written(key, "v".repeat(800_000)));
    Timestamp deleted = logged(DELETE).ts();
    logged(keys.stream().map(key -> put(key, "new")).toArray(Write[]::new));
    var sweep = (Command.Sweep) fixture.log().get(fixture.log().slotLast() - 1).command();
    assertEquals(3, sweep.keys().size());

    pass(1);
    for (Key key : keys.stream().map(Key::utf8).toList()) {
      assertEquals(Optional.empty(), versions.asOf(key, deleted).flatMap(Version::value));
      assertEquals(Optional.of(Value.utf8("new")), versions.latest(key).flatMap(Version::value));
    }
    pass(200);
    assertTrue(versions.tombstones().isEmpty());
  }

  /// X19: the long bounds let 125 tombstones fill the limit, and the horizon does not move.
  @Test
  void refillsLeaveRoomForFurtherDeletions() {
    Write wide = new Write.DeleteRange(KeyRange.of(B, Key.utf8("c" + "z".repeat(4_000))));
    long retained =
        1 + TombstoneSweeper.TOMBSTONE_BYTES_MAX / 2 / RangeTombstone.sizeBytes(wide.keys());
    for (int round = 0; round < retained; round++) {
      committed(wide);
      fixture.inherited(put("b", "skipped by the sweep"));
      fixture.chooseAll();
      sweep();
    }
    sweep();
    assertEquals(retained, versions.tombstones().stream().count());

    Write[] refill =
        IntStream.range(0, 5)
            .mapToObj(i -> put("e" + i, "v".repeat(800_000)))
            .toArray(Write[]::new);
    committed(refill);
    committed(new Write.DeleteRange(KeyRange.prefix(Key.utf8("e"))));
    committed(put("e9", "a small commit sweeps its own keys"));
    TxnPart part = fixture.part(fixture.txn(), List.of(SHARD), List.of(), refill);
    for (int attempt = 0; attempt < 5; attempt++) {
      fixture.prepare(part);
      sweep();
    }
    assertInstanceOf(Command.OnePhase.class, fixture.about(part.txn()).getFirst());
    assertEquals(retained, versions.tombstones().stream().count());
  }

  private void sweep() {
    fixture.pass(60_000);
    fixture.chooseAll();
  }

  @Test
  void aKeyThatWasOverwrittenBeforeTheUpgradeKeepsItsTombstone() {
    Timestamp deleted = committed(DELETE);
    fixture.inherited(put("b", "again"));
    fixture.chooseAll();
    pass(1);
    assertEquals(Optional.empty(), versions.asOf(B, deleted).flatMap(Version::value));
  }

  @Test
  void aLeaderThatLostHistoryKeepsTheTombstone() {
    committed(DELETE);
    fixture.shardState().raiseHorizon(committed(put("b", "again")));
    pass(1);
    assertFalse(versions.tombstones().isEmpty());
  }

  @Test
  void anUnappliedSweepIsNotRepeated() {
    committed(DELETE);
    logged(put("b", "8"));
    pass(1);
    assertTrue(versions.tombstones().isEmpty());
    List<Boolean> areValues = new ArrayList<>();
    versions.history(B, (_, version) -> areValues.add(version.value().isPresent()));
    assertEquals(List.of(true, false, true), areValues);
  }

  @Test
  @Tag("slow")
  void overlappingTombstonesShareAScan() {
    putKeys("b5", 5_000, "dead");
    List<Timestamp> deletions = new ArrayList<>();
    for (int round = 0; round < 16; round++) {
      // These long keys lie on both sides of the dead ones, and overflow the cache of empty ranges.
      Stream<Write> puts =
          IntStream.range(0, 270).mapToObj(i -> put("b" + i + "x".repeat(4_000), "v"));
      committed(Stream.concat(Stream.of(put("b55", "v")), puts).toArray(Write[]::new));
      deletions.add(committed(DELETE));
      pass(1);
      assertTrue(versions.tombstones().stream().count() <= 6, "round " + round);
    }
    pass(6);
    assertTrue(versions.tombstones().isEmpty());
    for (Timestamp deleted : deletions) {
      versions.scanAsOf(
          KeyRange.ALL,
          false,
          deleted,
          (_, then, _) -> {
            assertEquals(Optional.empty(), then.flatMap(Version::value));
            return true;
          });
    }
  }

  @Test
  void tombstonesTakeTurns() {
    putKeys("e", 7_000, "v");
    KeyRange large = KeyRange.prefix(Key.utf8("e"));
    committed(new Write.DeleteRange(large));
    committed(DELETE);
    pass(2);
    assertEquals(
        List.of(large), versions.tombstones().stream().map(RangeTombstone::range).toList());
  }

  @Test
  void aKeyThatIsWrittenBetweenDeletionsIsSweptAgain() {
    committed(DELETE, put("c", "own"));
    committed(put("b", "later"));
    committed(DELETE);
    pass(1);
    assertTrue(versions.tombstones().isEmpty());
    assertEquals(Optional.empty(), versions.latest(B).flatMap(Version::value));
    assertEquals(Optional.empty(), versions.latest(C).flatMap(Version::value));
  }

  @Test
  void aRepeatedDeletionSkipsDeadKeys() {
    putKeys("b", 3_000, "v");
    committed(DELETE);
    pass(2);
    committed(put("c", "v"));
    committed(DELETE);
    pass(1);
    assertTrue(versions.tombstones().isEmpty());
  }

  @Test
  void aCopyThatIsSlowerThanItsClientsDoesNotConverge() {
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    assertEquals(1, copy.next().rows().size());
    assertTrue(copy.isConverging());
    fixture.skip(1_000_000);
    Command.OnePhase burst = putKeys("e", 3, "v".repeat(600_000));
    copy.written(burst.part(), burst.ts());
    assertEquals(2, copy.next().rows().size());
    assertFalse(copy.isConverging());
    assertEquals(1, copy.next().rows().size());
    assertTrue(copy.isConverging());
  }

  /// H22: a chunk holds two of the original values.
  @Test
  void aCopyKeepsItsProgressThroughBursts() {
    putKeys("f", 12, "v".repeat(600_000));
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    List<Command.Import.Row> rows = new ArrayList<>(copy.next().rows());
    for (int burst = 0; burst < 4; burst++) {
      fixture.skip(100_000);
      overflow(copy);
      commitDuring(copy, put("a", "v"), put("e", "v"));
      rows.addAll(copy.next().rows());
      assertTrue(copy.isConverging());
    }
    while (!copy.isDone()) {
      rows.addAll(copy.next().rows());
    }
    assertEquals(1 + 12 + 4 * 2, rows.size());
    assertEquals(rows.size(), rows.stream().distinct().count());
  }

  /// H22: the early commit is applied while the scan of the overflow has yet to reach its key.
  @Test
  void theScanOfAnOverflowFindsACommitWithAnEarlierTimestamp() {
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    assertEquals(1, copy.next().rows().size());
    TxnPart early = fixture.prepared(fixture.txn(), List.of(), put("e5", "early"));
    Timestamp ts = fixture.ts(early.txn());
    fixture.skip(100_000);
    overflow(copy);
    String large = "v".repeat(600_000);
    commitDuring(copy, put("e1", large), put("e2", large), put("e9", large));
    assertEquals(2, copy.next().rows().size());
    fixture.commit(early.txn(), ts);
    fixture.chooseAll();
    copy.written(early, ts);
    assertEquals(
        List.of("e5", "e9"), copy.next().rows().stream().map(row -> row.key().toUtf8()).toList());
  }

  /// Fills a copy's backlog with ranges that have no keys.
  private void overflow(MigrationCopier copy) {
    Write[] deletions =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new Write.DeleteRange(KeyRange.prefix(Key.utf8("d/" + i + "/"))))
            .toArray(Write[]::new);
    copy.written(fixture.part(fixture.txn(), List.of(), deletions), fixture.clock());
  }

  @Test
  void aDeletionAcrossManyEarlierOnesDoesNotRestartACopy() {
    committed(
        IntStream.range(10_000, 11_100)
            .mapToObj(i -> new Write.DeleteRange(KeyRange.prefix(Key.utf8("e" + i + "/"))))
            .toArray(Write[]::new));
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    assertEquals(1, copy.next().rows().size());
    commitDuring(copy, new Write.DeleteRange(KeyRange.prefix(Key.utf8("e"))));
    assertEquals(List.of(), copy.next().rows());
  }

  /// Between two deletions, clients write more bytes of keys than a replica's cache of empty ranges
  /// holds (rule X17), and more than one chunk holds.
  @Test
  @Tag("slow")
  void aCopyThatOnlyRepeatsItsScansDoesNotConverge() {
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    assertEquals(1, copy.next().rows().size());
    Write[] refill =
        IntStream.range(0, 270)
            .mapToObj(i -> put("e" + i + "k".repeat(4_000), "v"))
            .toArray(Write[]::new);
    for (int piece = 0; piece < 40 && copy.isConverging(); piece++) {
      fixture.skip(100_000);
      commitDuring(copy, new Write.DeleteRange(KeyRange.prefix(Key.utf8("e"))));
      commitDuring(copy, refill);
      assertFalse(copy.next().rows().isEmpty());
    }
    assertFalse(copy.isConverging());
    while (!copy.isDone()) {
      var _ = copy.next();
    }
    assertTrue(copy.isConverging());
  }

  @Test
  void aCopyThatFallsBehindTheEndOfAQueueDoesNotConverge() {
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    fixture.skip(1_000_000);
    int appended = 100;

    // A chunk holds two entries.
    for (int piece = 0; piece < 4; piece++) {
      for (int i = 0; i < 3; i++) {
        commitDuring(copy, put("e" + appended++, "v".repeat(600_000)));
      }
      assertFalse(copy.next().rows().isEmpty());
      assertFalse(copy.isConverging());
    }
    while (!copy.isDone()) {
      var _ = copy.next();
    }
    assertTrue(copy.isConverging());
  }

  @Test
  void aCopyThatGainsOnTheEndOfAQueueConverges() {
    putKeys("d", 6, "v".repeat(600_000));
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    fixture.skip(1_000_000);
    for (int appended = 100; !copy.isDone(); appended++) {
      commitDuring(copy, put("e" + appended, "v".repeat(600_000)));
      if (appended > 105) {
        assertFalse(copy.next().rows().isEmpty());
        assertTrue(copy.isConverging());
      }
    }
  }

  private void commitDuring(MigrationCopier copy, Write... writes) {
    Command.OnePhase commit = logged(writes);
    fixture.chooseAll();
    copy.written(commit.part(), commit.ts());
  }

  @RepeatedTest(20)
  @Tag("slow")
  void everySnapshotSurvivesLeaderChangesWithUnappliedSweeps(RepetitionInfo repetition) {
    var random = new SplittableRandom(repetition.getCurrentRepetition());
    List<Command.OnePhase> commits = new ArrayList<>();
    for (int step = 0; step < 200; step++) {
      int first = random.nextInt(8);
      Write put = put("e" + random.nextInt(9), "v" + step);
      Write delete =
          new Write.DeleteRange(
              KeyRange.of(Key.utf8("e" + first), Key.utf8("e" + random.nextInt(first + 1, 10))));
      switch (random.nextInt(8)) {
        case 0 -> commits.add(logged(delete));
        case 1 -> commits.add(logged(delete, put));
        case 2 -> fixture.pass(60_000);
        case 3 ->
            fixture.choose(
                random.nextLong(fixture.shardState().slot(), fixture.log().slotLast() + 1));
        default -> commits.add(logged(put));
      }
      if (step % 50 == 49) {
        commits.add(commitAcrossLeaderChange(put, random.nextBoolean()));
      }
    }
    pass(3);
    VersionStore swept = fixture.shardState().versions();
    assertTrue(swept.tombstones().isEmpty());
    for (int number = 0; number < 9; number++) {
      Key key = Key.utf8("e" + number);
      Map<Timestamp, Optional<Value>> history = new TreeMap<>();
      for (Command.OnePhase commit : commits) {
        for (Write write : commit.part().writes()) {
          if (write instanceof Write.Put put && put.key().equals(key)) {
            history.put(commit.ts(), Optional.of(put.value()));
          } else if (write.keys().contains(key)) {
            history.putIfAbsent(commit.ts(), Optional.empty());
          }
        }
      }
      history.forEach(
          (ts, value) -> assertEquals(value, swept.asOf(key, ts).flatMap(Version::value)));
    }
  }

  /// Commits a write across a leader change. The new leader logs the decision before it has applied
  /// its predecessor's sweeps.
  private Command.OnePhase commitAcrossLeaderChange(Write write, boolean restarts) {
    TxnPart part = fixture.prepared(fixture.txn(), List.of(), write);
    Timestamp ts = fixture.ts(part.txn());
    fixture.pass(60_000);
    fixture.follow(LeaderFixture.PEER, fixture.shardState().electorate());
    if (restarts) {
      fixture.restart();
    }
    fixture.leadAgain();
    fixture.commit(part.txn(), ts);
    return new Command.OnePhase(part, ts);
  }

  private Command.OnePhase putKeys(String prefix, int count, String value) {
    Command.OnePhase commit =
        logged(
            IntStream.range(0, count).mapToObj(i -> put(prefix + i, value)).toArray(Write[]::new));
    fixture.chooseAll();
    return commit;
  }

  @Test
  void aTombstoneStaysUntilTheHorizonHasPassedAnIncompleteSweep() {
    fixture.written("c", "swept");
    Timestamp deleted = committed(DELETE);
    fixture.inherited(put("b", "again"));
    pass(30);
    assertEquals(Optional.empty(), versions.asOf(B, deleted).flatMap(Version::value));
    pass(120);
    assertTrue(versions.tombstones().isEmpty());
    assertEquals(Optional.empty(), versions.latest(C));
  }

  @Test
  void aMigrationCopiesPlainDeletions() {
    var copy = new MigrationCopier(fixture.shardState(), KeyRange.ALL);
    assertEquals(1, copy.next().rows().size());
    Command.OnePhase deletion = logged(DELETE);
    Command.OnePhase again = logged(put("b", "8"));
    fixture.chooseAll();
    copy.written(deletion.part(), deletion.ts());
    copy.written(again.part(), again.ts());
    assertEquals(
        List.of(
            new Command.Import.Row(B, deletion.ts(), Optional.empty()),
            new Command.Import.Row(B, again.ts(), Optional.of(Value.number(8)))),
        copy.next().rows());
  }

  @Test
  void hiddenValuesCountTowardsAPage() {
    IntStream.range(0, 5).forEach(i -> fixture.written("b" + i, "v".repeat(1_000_000)));
    committed(DELETE);
    var page =
        new PageBuilder(
            new Reading.Range(DELETE.keys(), 0, false), new ScanBudget(WorkLimits.DEFAULT));
    versions.scan(DELETE.keys(), false, page);
    assertTrue(page.page(SHARD, 1, 1).rest().isPresent());
  }

  @Test
  void tombstonesAreBounded() {
    Write wide = new Write.DeleteRange(KeyRange.prefix(Key.utf8("a".repeat(4_000))));
    LongStream.range(
            0, TombstoneSweeper.TOMBSTONE_BYTES_MAX / RangeTombstone.sizeBytes(wide.keys()))
        .forEach(_ -> logged(wide));
    TxnId txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(), wide));
    assertEquals(List.of(), fixture.about(txn), "it waits for the sweep");
    Write[] tooMany =
        LongStream.range(
                0, 1 + TombstoneSweeper.TOMBSTONE_BYTES_MAX / RangeTombstone.sizeBytes(wide.keys()))
            .mapToObj(
                i ->
                    new Write.DeleteRange(
                        KeyRange.prefix(Key.utf8((1_000 + i) + "a".repeat(4_000)))))
            .toArray(Write[]::new);
    txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(), tooMany));
    assertEquals(Optional.of(TombstoneSweeper.TOO_MANY), fixture.refusal(txn));
  }

  @Test
  void noVoteIsFastUntilADeletionOfItsKeyIsApplied() {
    logged(DELETE);
    assertInstanceOf(Command.OnePhase.class, votedFast(put("b", "8")));
    fixture.chooseAll();
    assertInstanceOf(Command.Prepare.class, votedFast(put("c", "8")));
  }

  private Command votedFast(Write write) {
    fixture.skip(10_000);
    TxnId txn = fixture.txn();
    fixture.prepareFast(fixture.part(txn, List.of(SHARD), List.of(), write));
    return fixture.about(txn).getFirst();
  }

  @Test
  void aCandidateAdoptsOnlyVotesThatFollowAnAppliedDeletion() {
    assertAdoption(true);
  }

  @Test
  void aCandidateAdoptsOnlyVotesThatFollowAnUnappliedDeletion() {
    assertAdoption(false);
  }

  private void assertAdoption(boolean isApplied) {
    fixture.written("b2", "read");
    Ballot ballot =
        fixture.follow(
            LeaderFixture.PEER,
            new Electorate(List.of(LeaderFixture.PEER, LeaderFixture.OTHER_PEER)));
    Observed stale = fixture.sees("b2");
    fixture.skip(10_000);
    TxnPart earlier = fixture.part(fixture.txn(), List.of(), put("c", "v"));
    fixture.skip(10_000);
    fixture.accept(
        ballot,
        new Command.OnePhase(
            fixture.part(fixture.txn(), List.of(SHARD), List.of(), DELETE), fixture.clock()));
    if (isApplied) {
      fixture.choose(ballot, fixture.log().slotLast());
    }
    fixture.skip(10_000);
    TxnPart fromZero = fixture.part(fixture.txn(), List.of(), new Write.Add(B, Long.MAX_VALUE));
    List<TxnPart> votes =
        List.of(
            earlier,
            fixture.part(fixture.txn(), List.of(stale)),
            fixture.part(fixture.txn(), List.of(), DELETE),
            fromZero);
    fixture.leadAgain(
        LeaderFixture.OTHER_PEER,
        ballot,
        votes.stream().map(part -> new Tentative(ballot, part)).toList());
    assertEquals(
        List.of(fromZero), votes.stream().filter(part -> fixture.isPrepared(part.txn())).toList());
  }

  private boolean isValid(Observed read) {
    TxnId txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(read)));
    return fixture.isPrepared(txn);
  }

  private Command.OnePhase logged(Write... writes) {
    TxnId txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(SHARD), List.of(), writes));
    return (Command.OnePhase) fixture.about(txn).getFirst();
  }

  private Timestamp committed(Write... writes) {
    Timestamp ts = logged(writes).ts();
    fixture.chooseAll();
    return ts;
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      fixture.pass(1_000_000);
      fixture.chooseAll();
    }
  }
}
