package meridian.shard.transfer;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static meridian.shard.TransferFixture.among;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.participant.group.Settings;
import meridian.shard.TransferFixture;
import meridian.shard.Tuning;
import meridian.state.ShardState;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.EmptyStateReader;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import meridian.storage.StoredRows;
import meridian.storage.TxnRecord;
import meridian.storage.memory.MemoryDisk;
import org.junit.jupiter.api.Test;

/// Tests the repair of damaged versions and outcomes from other replicas.
public class RepairTest {
  private final TransferFixture fixture = new TransferFixture();

  private boolean isReadable(NodeId node, String key) {
    try {
      return fixture
          .machines
          .get(node)
          .state
          .version(SHARD, Key.utf8(key), Timestamp.MAX)
          .isPresent();
    } catch (CorruptRecord damaged) {
      return false;
    }
  }

  /// No client reads the key, so scrubbing must find the damage before another copy is lost.
  @Test
  void damageIsFoundByScrubbingAndRepairedFromAPeer() {
    fixture.leaveBehind();
    fixture.machines.get(A).disk.corruptVersion(SHARD, Key.utf8("k007"), new Random(1));
    assertFalse(isReadable(A, "k007"));
    fixture.run(10_000_000, A, B);
    assertTrue(isReadable(A, "k007"));
  }

  @Test
  void aReplicaThatAlwaysHasAFlushUnderWayIsRepairedToo() {
    fixture.leaveBehind();
    fixture.machines.get(A).isSlow = true;
    fixture.machines.get(A).disk.corruptVersion(SHARD, Key.utf8("k007"), new Random(1));
    for (int tick = 0; tick < 200; tick++) {
      fixture.write(A, "busy", 1, A, B);
      fixture.run(50_000, A, B);
    }
    assertTrue(isReadable(A, "k007"));
  }

  @Test
  void replicasThatAreAllDamagedInDifferentRangesRepairEachOther() {
    fixture.leaveBehind();
    fixture.catchUp(A);
    fixture.run(1_000_000, A, B, C);
    Map<NodeId, String> damaged = Map.of(A, "k007", B, "k008", C, "k009");
    damaged.forEach(
        (node, key) ->
            assertTrue(
                fixture
                    .machines
                    .get(node)
                    .disk
                    .corruptVersion(SHARD, Key.utf8(key), new Random(1))));

    fixture.run(10_000_000, A, B, C);

    damaged.forEach((node, key) -> assertTrue(isReadable(node, key), key));
  }

  @Test
  void aMissingFileAndALongHistoryAreRepairedInSeveralChunks() {
    fixture.leaveBehind();
    for (int i = 0; i < 25; i++) {
      fixture.write(A, "k050", 100_000 + i, A, B);
    }
    fixture.run(1_000_000, A, B);
    var b = fixture.machines.get(B);
    for (int seed = 0; seed < 30; seed++) {
      b.disk.damage(MemoryDisk.Fault.MISSING_FILE, new SplittableRandom(seed));
    }

    fixture.run(20_000_000, A, B);

    assertEquals(List.of(), b.disk.findDamage());
    assertEquals(
        StoredRows.of(fixture.machines.get(A).state, SHARD, KeyRange.ALL, false, 999),
        StoredRows.of(b.state, SHARD, KeyRange.ALL, false, 999));
  }

  @Test
  void damageThatNoPeerRepairsDoesNotStopFlushes() {
    fixture.leaveBehind();
    var a = fixture.machines.get(A);
    a.disk.corruptVersion(SHARD, Key.utf8("k007"), new Random(1));
    fixture.lost = letter -> letter.message() instanceof StateMessage;
    for (int second = 0; second < 3; second++) {
      long before = a.state.tables(SHARD).orElseThrow().slot();
      fixture.write(A, "busy", 1, A, B);
      fixture.run(1_500_000, A, B);
      assertTrue(a.state.tables(SHARD).orElseThrow().slot() > before);
    }
    assertFalse(isReadable(A, "k007"));
  }

  /// A peer's chunk replaces a whole range, so it must reflect all that this replica has flushed.
  @Test
  void aChunkIsTakenOnlyIfNoFlushHasOvertakenItsRequest() {
    var repairer = new StateRepairer(SHARD, () -> List.of(B), new EmptyStateReader(), () -> 0);
    var start = new StateMessage.Cursor.Keys(Key.EMPTY);
    repairer.found(new CorruptRecord(SHARD, new StateExtent.Versions(RowSpan.ALL), "damaged"));
    ShardMetadata flushed = ShardMetadata.builder().slot(10).build();
    repairer.requestIfDue(flushed, Ballot.ZERO, fixture.now(), new Effects());
    var chunk =
        new StateMessage.SnapshotChunk(
            SHARD,
            Ballot.ZERO,
            10,
            start,
            30,
            List.of(),
            List.of(),
            Optional.empty(),
            new Timestamp(7));
    assertTrue(repairer.awaits(chunk));

    for (ShardMetadata later :
        List.of(flushed.toBuilder().slot(31).build(), flushed.withWholeFrom(31))) {
      assertEquals(Optional.empty(), repairer.onChunk(chunk, later, 99));
      assertFalse(repairer.isAwaitingChunk(), "the request is repeated without a timeout");
      repairer.requestIfDue(flushed, Ballot.ZERO, fixture.now(), new Effects());
    }
    assertEquals(Optional.empty(), repairer.onChunk(chunk, flushed, 29));
    assertEquals(
        flushed.withWholeFrom(30).withHorizon(new Timestamp(7)),
        repairer.onChunk(chunk, flushed, 30).orElseThrow().tables());
  }

  /// A sender may determine the end of its outcomes before the flush whose slot the chunk names.
  /// Release 0.4.0 does so at the first request for a slot.
  @Test
  void aChunkRemovesNoOutcomeThatWasFlushedAfterItsRequest() {
    fixture.run(1_000_000, A, B, C);
    TxnId first = fixture.write(A, new Write.Delete(Key.utf8("first")), A, B, C);
    fixture.run(200_000, A, B, C);
    var rest = new StateExtent.Outcomes(Optional.of(first), Optional.empty());
    StateMessage.SnapshotChunk end = fixture.askForRepair(C, B, rest);
    assertEquals(List.of(), end.outcomes());
    TxnId second = fixture.write(A, new Write.Delete(Key.utf8("second")), A, B, C);
    fixture.run(200_000, A, B, C);
    fixture.repair(A, C, Key.utf8("first")); // C flushes for its peer.
    var c = fixture.machines.get(C).state;
    assertTrue(c.outcome(SHARD, second).isPresent());
    var late =
        new StateMessage.SnapshotChunk(
            SHARD,
            end.ballot(),
            end.slot(),
            end.after(),
            fixture.slot(C),
            end.rows(),
            end.outcomes(),
            end.next(),
            end.horizon());

    fixture.step(C, new Input.Deliver(B, Timestamp.ZERO, late));
    fixture.run(2_000_000, A, B, C);

    assertTrue(c.outcome(SHARD, second).isPresent());
    assertTrue(fixture.machines.get(C).replica().damage().repairsStored() > 0);
  }

  private boolean isWhole(NodeId node, Key key) {
    try {
      return StoredRows.of(fixture.machines.get(node).state, SHARD, KeyRange.point(key), false, 1)
              .size()
          == 1;
    } catch (CorruptRecord damaged) {
      return false;
    }
  }

  /// Damages the newest version of a key, or another.
  private void damage(NodeId node, Key key, boolean newest) {
    MemoryDisk disk = fixture.machines.get(node).disk;
    for (long seed = 1; seed < 100; seed++) {
      MemoryDisk tried = disk.copy();
      tried.corruptVersion(SHARD, key, new SplittableRandom(seed));
      Timestamp hit = Timestamp.ZERO;
      try {
        hit = tried.openState().version(SHARD, key, Timestamp.MAX).orElseThrow().ts();
      } catch (CorruptRecord damaged) {
        // The damage hit the newest version.
      }
      if (newest == hit.equals(Timestamp.ZERO)) {
        disk.corruptVersion(SHARD, key, new SplittableRandom(seed));
        return;
      }
    }
    throw new AssertionError("there is one version of " + key);
  }

  /// The sender has a damaged version, which must end up readable on both sides.
  @Test
  void aTransferGetsPastDamage() {
    fixture.leaveBehind();
    fixture.machines.get(A).disk.corruptVersion(SHARD, Key.utf8("k001"), new Random(1));
    fixture.micros += 200_000;
    fixture.step(A, new Input.Tick());
    fixture.deliver(among(A, C).and(l -> fixture.fetches().size() < 2));
    fixture.letters.clear();
    fixture.run(10_000_000, A, B, C);
    assertTrue(isReadable(A, "k001"));
    fixture.catchUp(A);
    assertTrue(isReadable(C, "k001"));
  }

  /// A transaction whose stored outcome is damaged must not be reported as unknown.
  @Test
  void aDamagedOutcomeIsFoundByScrubbingAndRepairedFromAPeer() {
    fixture.leaveBehind();
    var a = fixture.machines.get(A);
    List<TxnRecord> before = a.state.outcomesAfter(SHARD, Optional.empty(), 1_000, Long.MAX_VALUE);
    assertTrue(a.disk.corruptOutcome(new Random(1)));
    assertFalse(a.disk.findDamage().isEmpty());
    fixture.run(10_000_000, A, B);
    assertEquals(before, a.state.outcomesAfter(SHARD, Optional.empty(), 1_000, Long.MAX_VALUE));
  }

  /// The peers have collected the key entirely. The value below the damaged deletion must not
  /// reappear.
  @Test
  void aDamagedDeletionThatPeersHaveCollectedBringsNothingBack() {
    fixture.leaveBehind();
    fixture.delete(A, "k007", A, B);
    fixture.run(1_000_000, A, B);
    fixture.collectAll(A);
    Key key = Key.utf8("k007");
    damage(B, key, true);
    assertFalse(isWhole(B, key));
    fixture.run(20_000_000, A, B);
    assertTrue(fixture.machines.get(B).state.version(SHARD, key, Timestamp.MAX).isEmpty());
  }

  /// Damages the version of a key that is the newest at a timestamp.
  public static void damageVersionAt(TransferFixture fixture, NodeId node, Key key, Timestamp at) {
    MemoryDisk disk = fixture.machines.get(node).disk;
    for (long seed = 1; seed < 1_000; seed++) {
      MemoryDisk tried = disk.copy();
      tried.corruptVersion(new SplittableRandom(seed));
      try {
        var _ = tried.openState().version(SHARD, key, at);
      } catch (CorruptRecord hit) {
        disk.corruptVersion(new SplittableRandom(seed));
        return;
      }
    }
    throw new AssertionError("there is no version of " + key + " at " + at);
  }

  /// B learns first that the watermark has passed a commit, and forgets it. A leader that forgot it
  /// too, before its own watermark has passed it, would take it for unknown and refuse it.
  @Test
  void aCommitIsNotReportedAsAbortedAfterAPeerAheadHasForgottenItsDamagedOutcome() {
    Settings brief =
        Settings.builder()
            .outcomeMillis(1_000)
            .collectMicros(200_000)
            .snapshotMillis(500)
            .waitersMax(100)
            .unappliedMax(1_000)
            .txnMillisMax(500)
            .build();
    var fixture =
        new TransferFixture(
            Tuning.builder()
                .settings(brief)
                .flushBytes(1 << 20)
                .flushEntries(1)
                .flushMicros(1)
                .retainedEntries(1_000)
                .build());
    fixture.run(1_000_000, A, B, C);
    TxnId txn = fixture.write(A, new Write.Put(Key.utf8("k"), Value.EMPTY), A, B, C);
    fixture.run(950_000, A, B, C);
    fixture.lost = TransferFixture::isRepairRequest;
    assertTrue(fixture.machines.get(A).disk.corruptOutcome(new Random(1)));
    var query =
        new ParticipantMessage.QueryOrFence(SHARD, txn, List.of(SHARD), QueryOrFence.COORDINATOR);
    Predicate<TransferFixture.Letter> isLate =
        letter -> letter.from().equals(B) && letter.to().equals(A);
    ShardState ahead = fixture.machines.get(B).replica().shardState();
    for (int tick = 0; tick < 10 && ahead.versions().outcome(txn).isPresent(); tick++) {
      fixture.micros += 50_000;
      List.of(A, B).forEach(node -> fixture.step(node, new Input.Tick()));
      fixture.deliver(among(A, B).and(isLate.negate()));
    }
    assertEquals(Optional.empty(), ahead.versions().outcome(txn));
    fixture.letters.removeIf(letter -> letter.message() instanceof StateMessage);
    var all = new StateExtent.Outcomes(Optional.empty(), Optional.empty());
    fixture.step(A, new Input.Deliver(B, Timestamp.ZERO, fixture.askForRepair(A, B, all)));
    assertTrue(fixture.leads(A));
    fixture.lost = _ -> false;
    for (int round = 0; round < 3; round++) {
      fixture.step(A, new Input.Deliver(new NodeId(70_000), Timestamp.ZERO, query));
      fixture.deliver(among(A, B));
      fixture.run(1_500_000, A, B);
    }
    assertEquals(
        List.of(new TxnStatus.Forgotten()),
        fixture.delivered.stream()
            .map(TransferFixture.Letter::message)
            .flatMap(
                m ->
                    m instanceof CoordinatorMessage.Status s
                        ? Stream.of(s.status())
                        : Stream.empty())
            .distinct()
            .toList());
  }

  /// The log replays a lost flush, and peers repair the files that a lost merge has deleted.
  @Test
  void aReplicaRecoversFromAnOutdatedCatalog() {
    var fixture =
        new TransferFixture(
            Tuning.builder().flushEntries(1).flushMicros(1).retainedEntries(1_000).build());
    fixture.run(1_000_000, A, B, C);
    var b = fixture.machines.get(B);
    int lostFlushes = 0;
    int lostMerges = 0;
    for (int round = 0; round < 12; round++) {
      fixture.write(A, "k" + round % 5, round, A, B, C);
      long flushed = b.state.tables(SHARD).orElseThrow().slot();
      for (int tick = 0;
          tick < 20 && b.state.tables(SHARD).orElseThrow().slot() == flushed;
          tick++) {
        fixture.run(50_000, A, B, C);
      }
      flushed = b.state.tables(SHARD).orElseThrow().slot();
      b.disk.loseLastCommit();
      fixture.restart(B);
      lostFlushes += fixture.slot(B) < flushed ? 1 : 0;
      lostMerges += b.disk.findDamage().isEmpty() ? 0 : 1;
      fixture.run(1_000_000, A, B, C);
    }
    fixture.run(3_000_000, A, B, C);

    assertTrue(
        lostFlushes > 0 && lostMerges > 0, lostFlushes + " flushes, " + lostMerges + " merges");
    assertEquals(List.of(), b.disk.findDamage());
    assertEquals(
        StoredRows.of(fixture.machines.get(A).state, SHARD, KeyRange.ALL, false, 999),
        StoredRows.of(b.state, SHARD, KeyRange.ALL, false, 999));
  }

  @Test
  void aPeerFlushesInOrderToAnswer() {
    var lazy = new TransferFixture(Tuning.DEFAULT);
    lazy.run(1_000_000, A, B, C);
    lazy.write(A, "k", 1, A, B, C);
    lazy.run(200_000, A, B, C);
    var start = new StateMessage.Cursor.Keys(Key.EMPTY);

    lazy.step(
        B,
        new Input.Deliver(
            A,
            Timestamp.ZERO,
            StateMessage.SnapshotFetch.ofRepair(SHARD, Ballot.ZERO, lazy.slot(B), start)));

    assertEquals(1, ((StateMessage.SnapshotChunk) lazy.letters.getLast().message()).rows().size());
  }
}
