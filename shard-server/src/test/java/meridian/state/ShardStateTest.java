package meridian.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.ledger.format.ChainRecord;
import meridian.model.AbortReason;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.storage.CorruptRecord;
import meridian.storage.RacingFlush;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateGap;
import meridian.storage.StateStore;
import meridian.storage.StoredRows;
import meridian.storage.Version;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

/// The state as a function of the chosen log.
class ShardStateTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final ShardId ELSEWHERE = new ShardId(2);
  private static final Ballot BALLOT = new Ballot(1, new NodeId(1));

  private static final Key A = Key.utf8("a");
  private static final Key B = Key.utf8("b");

  /// One replica's state, with a disk behind it.
  private static final class Replica {
    final StateStore store = new MemoryDisk(new WireRecordFormat()).openState();
    VersionStore versions = new VersionStore(SHARD, store);
    ShardState shardState = new ShardState(SHARD, versions, ShardMetadata.empty());

    void apply(Command command) {
      shardState.apply(new LogEntry(shardState.slot() + 1, BALLOT, command));
    }

    void flush() {
      store.flush(versions.flush(shardState.tables()));
      versions.flushed();
    }

    /// Starts again from what is on disk.
    void restart() {
      ShardMetadata tables = store.tables(SHARD).orElse(ShardMetadata.empty());
      versions = new VersionStore(SHARD, store);
      shardState = new ShardState(SHARD, versions, tables);
    }
  }

  private static TxnId txn(int number) {
    return new TxnId(new Timestamp(100 + number), 1, number, 0);
  }

  private static TxnPart part(int number, List<Observed> reads, Write... writes) {
    return TxnPart.of(
        txn(number),
        SHARD,
        new Timestamp(1),
        Timestamp.MAX,
        NodeId.NONE,
        List.of(SHARD, ELSEWHERE),
        reads,
        List.of(writes));
  }

  private static Write put(Key key, String value) {
    return new Write.Put(key, Value.utf8(value));
  }

  private static Timestamp ts(long number) {
    return new Timestamp(number);
  }

  private static Command commit(int txn, long ts) {
    return new Command.Decide(txn(txn), new Decision.Commit(ts(ts)));
  }

  /// A log with every kind of entry.
  private static final List<Command> STORY =
      List.of(
          new Command.Barrier(BALLOT, Electorate.EMPTY, Optional.empty()),
          new Command.Prepare(part(1, List.of(), put(A, "1"), new Write.Add(B, 5)), ts(1_000)),
          new Command.Prepare(
              part(2, List.of(new Observed(KeyRange.of(A, B), 0)), put(Key.utf8("c"), "2")),
              ts(1_001)),
          commit(1, 1_005),
          new Command.Fence(
              txn(3),
              List.of(SHARD, ELSEWHERE),
              NodeId.NONE,
              AbortReason.of(AbortReason.Kind.RECOVERED, "")),
          new Command.Decide(
              txn(2), new Decision.Abort(AbortReason.of(AbortReason.Kind.RECOVERED, ""))),
          new Command.OnePhase(
              part(4, List.of(new Observed(KeyRange.point(A), 0)), new Write.Add(B, -2)),
              ts(1_010)),
          new Command.ClosedTimestamp(ts(1_006)),
          new Command.OnePhase(part(5, List.of(), new Write.Delete(A)), ts(1_020)),
          new Command.Prepare(part(6, List.of(), put(A, "6")), ts(1_030)),
          new Command.Collect(ts(103), new TreeMap<>(), 4, ts(1_000)));

  @Test
  void theChainClosesNoTimeAtWhichAPreparedTransactionCanCommit() {
    Replica replica = new Replica();
    replica.apply(new Command.StartChain(KeyRange.ALL));
    replica.apply(new Command.Prepare(part(1, List.of(), put(A, "1")), ts(1_000)));
    replica.apply(new Command.ClosedTimestamp(ts(2_000)));
    assertEquals(ts(999), replica.shardState.chain().orElseThrow().position().closed());
  }

  @Test
  void theChainRecordsNoCommitOfAPartThatOnlyReads() {
    Replica replica = new Replica();
    List<Observed> reads = List.of(new Observed(KeyRange.point(A), 0));
    replica.apply(new Command.StartChain(KeyRange.ALL));
    replica.apply(new Command.OnePhase(part(1, reads), ts(1_000)));
    replica.apply(new Command.OnePhase(part(2, reads, put(A, "2")), ts(1_001)));
    assertEquals(
        List.of(new ChainRecord.Committed(txn(2), ts(1_001))),
        replica.shardState.chain().orElseThrow().state().pending().stream()
            .map(ChainRecord::decode)
            .filter(ChainRecord.Committed.class::isInstance)
            .toList());
  }

  @Test
  void twoReplicasThatApplyTheSameLogAreTheSameWheneverTheyFlushAndRestart() {
    Replica plain = new Replica();
    Replica flushing = new Replica();
    for (int i = 0; i < STORY.size(); i++) {
      plain.apply(STORY.get(i));
      flushing.apply(STORY.get(i));
      if (i % 2 == 0) {
        flushing.flush();
      }
      if (i % 3 == 0) {
        int behind =
            (int)
                (flushing.shardState.slot()
                    - flushing.store.tables(SHARD).map(ShardMetadata::slot).orElse(0L));
        flushing.restart();
        STORY.subList(i + 1 - behind, i + 1).forEach(flushing::apply);
      }
      assertEquals(
          plain.shardState.digest(), flushing.shardState.digest(), "after " + STORY.get(i));
      assertEquals(plain.shardState.tables(), flushing.shardState.tables());
    }
  }

  @Test
  void theDigestTellsStatesApart() {
    var digests = new java.util.TreeSet<Long>();
    Replica replica = new Replica();
    for (Command command : STORY) {
      replica.apply(command);
      assertTrue(digests.add(replica.shardState.digest()));
    }
    Replica other = new Replica();
    STORY.subList(0, 3).forEach(other::apply);
    other.apply(commit(1, 1_006));
    Replica same = new Replica();
    STORY.subList(0, 4).forEach(same::apply);
    assertNotEquals(same.shardState.digest(), other.shardState.digest());
  }

  /// S1: validation compares a read's slot with this one. With the slot of the prepare entry, it
  /// would miss the write.
  @Test
  void aVersionCarriesTheSlotOfTheEntryThatMadeItVisible() {
    Replica replica = new Replica();
    STORY.subList(0, 7).forEach(replica::apply);
    assertEquals(
        Optional.of(new Version(ts(1_005), 4, Optional.of(Value.utf8("1")))),
        replica.shardState.latest(A));
    assertEquals(
        Optional.of(new Version(ts(1_010), 7, Optional.of(Value.number(3)))),
        replica.shardState.latest(B));
    replica.apply(STORY.get(7));
    replica.apply(STORY.get(8));
    assertEquals(
        Optional.of(new Version(ts(1_020), 9, Optional.empty())), replica.shardState.latest(A));
  }

  @Test
  void whatIsPreparedIsNotVisibleAndWhatIsAbortedNeverIs() {
    Replica replica = new Replica();
    STORY.subList(0, 3).forEach(replica::apply);
    assertEquals(Optional.empty(), replica.shardState.latest(A));
    STORY.subList(3, 6).forEach(replica::apply);
    assertEquals(Optional.empty(), replica.shardState.latest(Key.utf8("c")));
    assertTrue(replica.shardState.prepared().isEmpty());
  }

  /// K1: the timestamps of committed reads are stored with the state until a closed timestamp
  /// covers them, so that no later write is ordered before those reads.
  @Test
  void whatCommittedReadersSawSurvivesInTheTablesUntilALimitCoversIt() {
    Replica replica = new Replica();
    STORY.subList(0, 7).forEach(replica::apply);
    List<ShardMetadata.Floor> floors =
        List.of(new ShardMetadata.Floor(KeyRange.point(A), ts(1_010)));
    assertEquals(floors, replica.shardState.tables().floors());
    replica.flush();
    replica.restart();
    assertEquals(floors, replica.shardState.tables().floors());
    replica.apply(new Command.ClosedTimestamp(ts(1_009)));
    assertEquals(floors, replica.shardState.tables().floors());
    replica.apply(new Command.ClosedTimestamp(ts(1_010)));
    assertEquals(List.of(), replica.shardState.tables().floors());
  }

  @Test
  void theLargestTimestampOfAnythingPreparedOrCommittedIsKnown() {
    Replica replica = new Replica();
    STORY.subList(0, 2).forEach(replica::apply);
    assertEquals(ts(1_000), replica.shardState.ctsMax());
    STORY.subList(2, 4).forEach(replica::apply);
    assertEquals(ts(1_005), replica.shardState.ctsMax());
  }

  /// G3: an outcome stays while any participant may need it. Tries every combination of the
  /// watermark and the other shard's progress.
  @Test
  void anOutcomeIsCollectedOnlyBelowTheWatermarkAndOnlyOnceItIsSettledEverywhere() {
    for (long watermark : List.of(102L, 103L, 104L)) {
      for (long elsewhere : List.of(0L, 102L, 103L, 104L)) {
        Replica replica = new Replica();
        STORY.subList(0, 5).forEach(replica::apply);
        var resolved = new TreeMap<ShardId, Timestamp>();
        resolved.put(ELSEWHERE, ts(elsewhere));
        replica.apply(new Command.Collect(ts(watermark), resolved, 0, Timestamp.ZERO));
        settle(replica);
        boolean kept = replica.versions.outcome(txn(3)).isPresent();
        assertEquals(watermark < 103 || elsewhere < 103, kept, watermark + ", " + elsewhere);
      }
    }
  }

  /// Pruning must keep up, however many outcomes exist and however many must be retained.
  @Test
  void allThatMayBeForgottenIsForgottenInTime() {
    Replica replica = new Replica();
    int outcomes = 9_000;
    for (int i = 1; i <= outcomes; i++) {
      List<ShardId> participants = i % 3 == 0 ? List.of(SHARD) : List.of(SHARD, ELSEWHERE);
      replica.apply(
          new Command.Fence(txn(i), participants, NodeId.NONE, AbortReason.heldBy(A, txn(0))));
    }
    replica.flush();

    replica.apply(new Command.Collect(Timestamp.MAX, new TreeMap<>(), 0, Timestamp.ZERO));
    settle(replica);
    for (int i = 1; i <= outcomes; i++) {
      assertEquals(i % 3 != 0, replica.versions.outcome(txn(i)).isPresent());
    }
  }

  @Test
  void watermarkHorizonAndLimitNeverGoBack() {
    Replica replica = new Replica();
    replica.apply(new Command.Collect(ts(50), new TreeMap<>(), 7, ts(5)));
    replica.apply(new Command.Collect(ts(40), new TreeMap<>(), 6, ts(4)));
    replica.apply(new Command.ClosedTimestamp(ts(9)));
    replica.apply(new Command.ClosedTimestamp(ts(8)));
    assertEquals(ts(50), replica.shardState.watermark());
    assertEquals(7, replica.shardState.horizonSlot());
    assertEquals(ts(5), replica.shardState.horizon());
    assertEquals(ts(9), replica.shardState.closedTimestamp());
  }

  @Test
  void whatALogMustNeverSayStopsTheReplica() {
    List<List<Command>> impossible =
        List.of(
            List.of(commit(1, 5)),
            List.of(STORY.get(1), STORY.get(1)),
            List.of(STORY.get(1), commit(1, 999)),
            List.of(
                new Command.OnePhase(part(1, List.of(), put(A, "1")), ts(5)),
                new Command.OnePhase(part(2, List.of(), put(A, "2")), ts(5))));
    for (List<Command> log : impossible) {
      Replica replica = new Replica();
      log.subList(0, log.size() - 1).forEach(replica::apply);
      assertThrows(Invariant.Broken.class, () -> replica.apply(log.getLast()), log::toString);
    }
    Replica replica = new Replica();
    assertThrows(
        Invariant.Broken.class,
        () -> replica.shardState.apply(new LogEntry(2, BALLOT, STORY.getFirst())));
  }

  // ---- a snapshot without freezing

  private static Command at(int number, long ts, Write... writes) {
    return new Command.OnePhase(part(number, List.of(), writes), ts(ts));
  }

  /// A snapshot's rows may reflect any later slot. Once the log is applied up to that slot, the
  /// state equals that of a replica that applied every entry.
  @Test
  void aSnapshotWhoseRowsShowLaterSlotsEndsAsTheSameStateWhereverTheCopyWasMade() {
    List<Command> log =
        List.of(
            at(1, 1_000, put(A, "1"), new Write.Add(B, 1)),
            at(2, 1_001, new Write.Add(B, 1)),
            at(3, 1_002, put(A, "3")),
            at(4, 1_003, new Write.Delete(A), new Write.Add(B, 1)),
            at(5, 1_004, put(A, "5")));
    Replica whole = new Replica();
    log.forEach(whole::apply);
    for (int tablesAt = 0; tablesAt <= 5; tablesAt++) {
      for (int rowsAt = tablesAt; rowsAt <= 5; rowsAt++) {
        Replica source = new Replica();
        log.subList(0, tablesAt).forEach(source::apply);
        ShardMetadata tables = source.shardState.tables().withWholeFrom(rowsAt);
        log.subList(tablesAt, rowsAt).forEach(source::apply);
        source.flush();

        Replica copy = new Replica();
        List<SnapshotRow> rows = StoredRows.of(source.store, SHARD, KeyRange.ALL, false, 100);
        copy.store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), tables));
        copy.restart();
        assertEquals(tablesAt == rowsAt, copy.shardState.isComplete());
        log.subList(tablesAt, 5).forEach(copy::apply);

        assertTrue(copy.shardState.isComplete());
        List<Optional<Version>> expected = new ArrayList<>();
        List<Optional<Version>> found = new ArrayList<>();
        for (Key key : List.of(A, B)) {
          expected.add(whole.shardState.latest(key));
          found.add(copy.shardState.latest(key));
        }
        assertEquals(expected, found, "tables as of " + tablesAt + ", rows as of " + rowsAt);
      }
    }
  }

  /// The receiver has an unflushed version of a key when a row of a later slot arrives.
  @Test
  void whatIsStillInMemoryDoesNotHideARowOfALaterSlot() {
    List<Command> log =
        List.of(
            at(1, 1_000, put(A, "1"), new Write.Add(B, 1)),
            at(2, 1_001, new Write.Add(B, 1)),
            at(3, 1_002, put(A, "3")),
            at(4, 1_003, new Write.Delete(A), new Write.Add(B, 1)),
            at(5, 1_004, put(A, "5")));
    Replica whole = new Replica();
    log.forEach(whole::apply);
    for (int applied = 0; applied < 5; applied++) {
      for (int rowsAt = applied + 1; rowsAt <= 5; rowsAt++) {
        Replica source = new Replica();
        log.subList(0, rowsAt).forEach(source::apply);
        source.flush();
        Replica copy = new Replica();
        log.subList(0, applied).forEach(copy::apply);
        copy.shardState.markPartialUntil(rowsAt);
        List<SnapshotRow> rows = StoredRows.of(source.store, SHARD, KeyRange.ALL, false, 100);
        ShardMetadata tables = ShardMetadata.empty().withWholeFrom(rowsAt);
        copy.store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), tables));
        log.subList(applied, 5).forEach(copy::apply);
        for (Key key : List.of(A, B)) {
          for (long at = 1_000; at <= 1_004; at++) {
            assertEquals(
                whole.versions.asOf(key, ts(at)),
                copy.versions.asOf(key, ts(at)),
                "applied " + applied + ", rows as of " + rowsAt + ", read as of " + at);
          }
        }
      }
    }
  }

  /// A transfer has stopped, or changed its source, after the newest version of each key.
  @Test
  void versionsBelowARowOfALaterSlotAreRedoneIfTheyDidNotComeWithIt() {
    List<Command> log =
        List.of(
            at(1, 1_000, put(A, "1"), new Write.Add(B, 1)),
            at(2, 1_001, new Write.Delete(A), new Write.Add(B, 2)),
            imported(1_002, "2"),
            imported(1_003, "3"),
            imported(1_002, "2"),
            at(6, 1_004, put(A, "4"), new Write.Add(B, 4)));
    Replica whole = new Replica();
    log.forEach(whole::apply);
    for (int flushedAt = 0; flushedAt < log.size(); flushedAt++) {
      Replica copy = new Replica();
      List<SnapshotRow> rows = new ArrayList<>();
      whole.versions.scan(
          KeyRange.ALL, false, (key, newest) -> rows.add(new SnapshotRow(key, List.of(newest))));
      ShardMetadata tables = ShardMetadata.empty().withWholeFrom(log.size());
      copy.store.flush(new StateFlush(SHARD, rows, List.of(), List.of(), tables));
      copy.restart();
      log.subList(0, flushedAt).forEach(copy::apply);
      copy.flush();
      log.subList(flushedAt, log.size()).forEach(copy::apply);
      assertEquals(whole.shardState.digest(), copy.shardState.digest(), "flushed at " + flushedAt);
    }
  }

  /// A transfer has stopped between two versions that one entry has imported.
  @Test
  void earlierRowsOfAnImportAreRedoneIfOnlyItsLastHasCome() {
    var piece = new Command.Import(List.of(row(1_000, "1"), row(1_001, "2")), Timestamp.ZERO);
    Replica whole = new Replica();
    whole.apply(piece);
    Replica copy = new Replica();
    var newest = new SnapshotRow(A, List.of(whole.versions.latest(A).orElseThrow()));
    ShardMetadata tables = ShardMetadata.empty().withWholeFrom(1);
    copy.store.flush(new StateFlush(SHARD, List.of(newest), List.of(), List.of(), tables));
    copy.restart();
    copy.apply(piece);
    assertEquals(whole.shardState.digest(), copy.shardState.digest());
  }

  private static Command imported(long ts, String value) {
    return new Command.Import(List.of(row(ts, value)), Timestamp.ZERO);
  }

  private static Command.Import.Row row(long ts, String value) {
    return new Command.Import.Row(A, ts(ts), Optional.of(Value.utf8(value)));
  }

  /// The transfer took so long that the source has collected versions between the metadata's slot
  /// and the rows' slot.
  @Test
  void anOldVersionThatTheRowsNoLongerHoldDoesNotHideTheNewerOneThatTheyDo() {
    Replica copy = new Replica();
    Version newer = new Version(ts(1_002), 3, Optional.of(Value.utf8("new")));
    copy.store.flush(
        new StateFlush(
            SHARD,
            List.of(new SnapshotRow(A, List.of(newer))),
            List.of(),
            List.of(),
            ShardMetadata.empty().withWholeFrom(3)));
    copy.restart();
    copy.apply(at(1, 1_000, put(A, "old")));
    copy.apply(at(2, 1_001, put(A, "older")));
    copy.apply(at(3, 1_002, put(A, "new")));
    assertTrue(copy.shardState.isComplete());
    assertEquals(Optional.of(newer), copy.shardState.latest(A));
  }

  /// The chunk has the sum, and a deletion above the value that the sender has collected.
  @Test
  void anAdditionIsRightWheneverThePieceWithItsSumIsStored() {
    Version sum = new Version(ts(1_005), 2, Optional.of(Value.number(11)));
    var row = new SnapshotRow(B, List.of(sum, new Version(ts(1_001), 1, Optional.empty())));
    for (int reads = 0; reads < 5; reads++) {
      Replica copy = new Replica();
      RacingFlush racing = new RacingFlush(copy.store);
      copy.versions = new VersionStore(SHARD, racing.reader());
      copy.shardState = new ShardState(SHARD, copy.versions, ShardMetadata.empty());
      copy.apply(at(1, 1_000, new Write.Add(B, 10)));
      copy.flush();
      copy.shardState.markPartialUntil(2);
      racing.endAfter(
          reads,
          new StateFlush(SHARD, List.of(row), List.of(), List.of(), copy.shardState.tables()));
      copy.apply(at(2, 1_005, new Write.Add(B, 1)));
      racing.end();
      assertEquals(Optional.of(sum), copy.shardState.latest(B), reads + " reads");
    }
  }

  /// A cache may answer one read of a damaged version, and drop it before the next. A flush that
  /// follows must not store half of the entry.
  @Test
  void replayNeedsADamagedVersionOnlyForAnAddition() {
    Replica replica = new Replica();
    var lost = new StateExtent.Versions(RowSpan.ALL);
    var gap = new StateGap(lost, new StateGap.Bound(0, BALLOT, Timestamp.MAX));
    replica.store.flush(
        StateFlush.of(
            SHARD, ShardMetadata.empty(), new StateFlush.Effect.Supplements(Optional.of(gap))));
    replica.shardState.markPartialUntil(2);

    replica.apply(at(1, 1_000, put(A, "1")));
    assertEquals(Optional.of(Value.utf8("1")), replica.versions.latest(A).flatMap(Version::value));
    assertThrows(CorruptRecord.class, () -> replica.apply(at(2, 1_001, new Write.Add(B, 1))));
  }

  @Test
  void anEntryIsAppliedWhollyOrNotAtAllWhicheverReadMeetsDamage() {
    Key c = Key.utf8("c");
    TxnPart adds = part(2, List.of(), put(c, "x"), new Write.Add(A, 1), new Write.Add(B, 1));
    List<Command.Import.Row> rows =
        List.of(
            new Command.Import.Row(c, ts(900), Optional.of(Value.number(1))),
            new Command.Import.Row(c, ts(901), Optional.of(Value.number(2))),
            new Command.Import.Row(A, ts(902), Optional.of(Value.number(3))));
    for (Command command : List.of(commit(2, 1_005), new Command.Import(rows, Timestamp.ZERO))) {
      for (long wholeFrom : List.of(0L, 3L)) {
        for (int reads = 0; reads < 12; reads++) {
          applyWithDamagedRead(adds, command, wholeFrom, reads);
        }
      }
    }
  }

  private static void applyWithDamagedRead(
      TxnPart prepared, Command command, long wholeFrom, int reads) {
    Replica healthy = new Replica();
    Replica damaged = new Replica();
    RacingFlush racing = new RacingFlush(damaged.store);
    damaged.versions = new VersionStore(SHARD, racing.reader());
    damaged.shardState = new ShardState(SHARD, damaged.versions, ShardMetadata.empty());
    for (Replica replica : List.of(healthy, damaged)) {
      replica.apply(at(1, 1_000, new Write.Add(A, 10), new Write.Add(B, 20)));
      replica.apply(new Command.Prepare(prepared, ts(1_001)));
      replica.flush();
      replica.shardState.markPartialUntil(wholeFrom);
    }
    racing.failAfter(
        reads, new CorruptRecord(SHARD, new StateExtent.Versions(RowSpan.ALL), "damaged"));
    try {
      damaged.apply(command);
      racing.end();
    } catch (CorruptRecord met) {
      assertEquals(healthy.shardState.tables(), damaged.shardState.tables(), reads + " reads");
      assertEquals(healthy.shardState.digest(), damaged.shardState.digest(), reads + " reads");
      damaged.apply(command);
    }
    healthy.apply(command);
    assertEquals(healthy.shardState.digest(), damaged.shardState.digest(), reads + " reads");
  }

  /// Flushes as a replica does, which lets the store drop settled outcomes.
  private static void settle(Replica replica) {
    var map =
        new ShardMap(
            0, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, List.of(new NodeId(1)))));
    replica.store.flush(replica.versions.flush(replica.shardState.tables()).settlingUnder(map));
    replica.versions.flushed();
  }
}
