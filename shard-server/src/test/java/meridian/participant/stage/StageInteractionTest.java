package meridian.participant.stage;

import static meridian.participant.LeaderFixture.LAYOUT;
import static meridian.participant.LeaderFixture.OTHER_PEER;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SELF;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static meridian.participant.stage.StagedTxn.delete;
import static meridian.participant.stage.StagedTxn.deleteRange;
import static meridian.participant.stage.StagedTxn.install;
import static meridian.participant.stage.StagedTxn.isLocked;
import static meridian.participant.stage.StagedTxn.ordinary;
import static meridian.participant.stage.StagedTxn.step;
import static meridian.participant.stage.StagedTxn.values;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.entry.Electorate;
import meridian.entry.Stage;
import meridian.entry.Tentative;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.LedgerArchive;
import meridian.model.Change;
import meridian.model.ChangeCursor;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.node.DiskSpaceLevel;
import meridian.participant.LeaderFixture;
import meridian.participant.group.RebuiltShardReadGuard;
import meridian.participant.group.Settings;
import meridian.paxos.PaxosMessage;
import meridian.validation.LogTail;
import meridian.validation.Validation;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Test;

/// Stages together with the other features of a shard (rules L49 to L58, and L72).
class StageInteractionTest {
  private static final KeyRange LEAVING = KeyRange.of(Key.utf8("g"), Key.utf8("m"));

  private final LeaderFixture leader = new LeaderFixture(Settings.DEFAULT, LeaderFixture.FAST);
  private final StagedTxn stage = new StagedTxn(leader);
  private final List<String> copied = new ArrayList<>();

  private void close() {
    leader.pass(1_000_000);
    leader.chooseAll();
  }

  @Test
  void aNewLeaderKeepsTheLocksOfAppliedAndUnappliedBlocks() {
    stage.write(put("a", "1"));
    stage.send(stage.block(++stage.number, List.of(leader.sees("c")), List.of(put("b", "1"))));
    leader.restart();
    leader.leadAgain();

    List<TxnId> writers =
        Stream.of("a", "b", "c")
            .map(
                key -> {
                  TxnId txn = leader.txn();
                  leader.prepare(leader.part(txn, List.of(), put(key, "x")));
                  return txn;
                })
            .toList();

    writers.forEach(txn -> assertTrue(leader.refusal(txn).isPresent()));
    leader.chooseAll();
    stage.commit();
    assertEquals(Map.of("a", "1", "b", "1"), values(leader));
  }

  /// Lets enough time pass for a flush, and keeps the stage's lease.
  private void flushOpenStage() {
    for (int second = 0; second < 12; second++) {
      stage.receipt();
      close();
    }
    assertFalse(leader.stored(HiddenKeys.ALL).isEmpty());
  }

  @Test
  void aFlushedStageSurvivesARestart() {
    stage.write(put("a", "1"));
    flushOpenStage();
    leader.restart();
    leader.leadAgain();
    leader.chooseAll();

    assertTrue(isLocked(leader, put("a", "x")));
    stage.write(put("b", "1")).commit();
    assertEquals(Map.of("a", "1", "b", "1"), values(leader));
  }

  @Test
  void aSnapshotHasAllRowsOrNoneThroughoutTheInstallation() {
    var slow = new LeaderFixture(Settings.builder().budgets(new WorkLimits(2, 600)).build());
    List<String> keys = List.of("a", "b", "c", "d", "e", "f");
    slow.written("e", "old");
    Timestamp ts =
        new StagedTxn(slow)
            .write(keys.stream().map(key -> put(key, "new")).toArray(Write[]::new))
            .commit();
    var before = new Timestamp(ts.packed() - 1);
    Map<String, String> all = keys.stream().collect(Collectors.toMap(key -> key, _ -> "new"));

    int steps = 0;
    for (; !slow.shardState().stages().isEmpty() && steps < 20; steps++) {
      assertEquals(Map.of("e", "old"), values(slow, before, false));
      assertEquals(all, values(slow, ts, false));
      step(slow);
    }

    assertTrue(steps > 1 && slow.shardState().stages().isEmpty(), steps + " steps");
    assertEquals(Map.of("e", "old"), values(slow, before, false));
    assertEquals(all, values(slow, ts, false));
  }

  @Test
  void nobodyReadsOrWritesHiddenKeys() {
    stage.write(put("a", "1"));
    Key hidden = HiddenKeys.ofWrites(leader.shardState().stages().slotFirst()).hide(Key.utf8("a"));
    TxnPart part = leader.part(leader.txn(), List.of(), new Write.Delete(hidden));

    assertFalse(leader.shardState().hasAnyKeyIn(KeyRange.ALL));
    assertEquals(Optional.empty(), leader.shardState().latest(hidden));
    assertTrue(leader.shardState().versions().latestRaw(hidden).isPresent());
    leader.shardState().versions().scanInMemory(KeyRange.ALL, (key, _) -> fail(key.toString()));
    flushOpenStage();
    assertEquals(0, leader.shardState().versions().flushedSizes(KeyRange.ALL).bytes());
    assertEquals(
        Optional.of(Validation.HIDDEN),
        Validation.checkWrites(part, new LogTail(leader.shardState())));
  }

  @Test
  void theHorizonStaysBeforeAnOpenStage() {
    leader.written("b", "1");
    stage.write(put("a", "1")).write(put("a", "2"));
    long opened = leader.shardState().stages().slotFirst();
    for (int second = 0; second < 200; second += 5) {
      leader.skip(5_000_000);
      stage.receipt();
      step(leader);
    }

    assertTrue(leader.shardState().horizonSlot() < opened);
    stage.rollBackTo(1);
    assertEquals(List.of(put("a", "1")), stage.writes(false));
    stage.ask(new StageRequest.Release());
    for (int second = 0; second < 20; second++) {
      close();
    }
    assertTrue(leader.shardState().horizonSlot() > opened);
  }

  private void planMigration() {
    var plan = new Migrations.Plan(SHARD, new ShardId(3), LEAVING, LeaderFixture.OTHER_SERVERS);
    leader.learn(LAYOUT.map().planning(plan));
  }

  /// Plays the migration's target for a while, and returns whether the keys were handed off.
  private boolean migrates() {
    for (int round = 0; round < 20; round++) {
      for (var m : leader.take(ParticipantMessage.CopyKeys.class)) {
        m.piece()
            .rows()
            .forEach(
                row ->
                    copied.add(
                        row.key().toUtf8()
                            + row.value().map(value -> "=" + value.toUtf8()).orElse(" deleted")));
        leader.from(PEER, new ParticipantMessage.TargetReply(SHARD, m.id(), true, PEER));
      }
      leader.pass(60_000);
      leader.chooseAll();
    }
    return leader.shardState().ownership().migrations().count() > 0;
  }

  @Test
  void stagedKeysMigrateOnlyOnceTheyAreInstalled() {
    stage.write(put("h", "1"));
    planMigration();
    assertFalse(migrates());

    stage.write(put("i", "1")).commit();

    assertTrue(migrates());
    assertEquals(List.of("h=1", "i=1"), copied);
  }

  @Test
  void aCopyThatHasPassedTheKeysSendsTheStagesRowsToo() {
    leader.written("k", "1");
    planMigration();
    IntStream.range(0, 4).forEach(_ -> close());
    assertTrue(
        leader.sent.stream()
            .anyMatch(send -> send.message() instanceof ParticipantMessage.CopyKeys));

    stage.write(deleteRange("j", "l"), put("h", "1")).commit();

    assertTrue(migrates());
    assertEquals(List.of("k=1", "h=1", "k deleted"), copied.stream().distinct().toList());
  }

  @Test
  void aMigrationThatAStageStallsIsWithdrawn() {
    stage.write(put("h", "1"));
    var plan =
        new Migrations.Plan(
            SHARD,
            new ShardId(3),
            LEAVING,
            LeaderFixture.OTHER_SERVERS,
            Migrations.Withdrawal.IF_STALLED,
            0);
    leader.learn(LAYOUT.map().planning(plan));

    for (int second = 0; second < 110; second += 5) {
      leader.skip(5_000_000);
      stage.receipt();
      step(leader);
    }

    assertTrue(leader.shardState().ownership().migrations().last().orElseThrow().isWithdrawal());
    stage.commit();
    assertEquals(Map.of("h", "1"), values(leader));
  }

  @Test
  void aPartialStateShowsNoStagedRows() {
    stage.write(put("a", "1"));
    leader.shardState().markPartialUntil(leader.shardState().slot() + 10);

    var range = new StageRequest.Range(KeyRange.ALL, 10, false);
    assertInstanceOf(StageAnswer.Retry.class, stage.ask(new StageRequest.Read(1, List.of(range))));
  }

  @Test
  void otherKeysMigrateAndAStaleMapIsRefused() {
    stage.write(put("a", "1"));
    planMigration();
    step(leader);

    assertInstanceOf(StageAnswer.Queued.class, stage.append(List.of(), put("h", "1")));
    assertTrue(migrates());

    assertTrue(((StageAnswer.Refused) stage.answers().getLast()).hasMoved());
    stage.rollBackTo(1);
    stage.commit();
    assertEquals(Map.of("a", "1"), values(leader));
  }

  private boolean votesFast(String key) {
    TxnPart part = leader.part(leader.txn(), List.of(), put(key, "x"));
    leader.prepareFast(part);
    return leader.votes().stream()
        .filter(vote -> vote.txn().equals(part.txn()))
        .anyMatch(vote -> vote.choice() instanceof CoordinatorMessage.Choice.Yes yes && yes.fast());
  }

  @Test
  void noVoteIsFastWhereTheNextLeaderMayFindAStage() {
    stage.write(put("a", "1"), put("d", "1"));
    assertFalse(votesFast("b"));
    assertTrue(votesFast("e"));

    stage.send(new StageRequest.Release());
    leader.chooseAll();
    var brief = new StagedTxn(leader);
    brief.send(brief.block(1, List.of(), List.of(put("f", "1"))));
    brief.send(new StageRequest.Release());

    assertFalse(votesFast("f"));
    leader.chooseAll();
    assertTrue(votesFast("c"));
  }

  @Test
  void aNewLeaderAdoptsNoVoteOnStagedKeys() {
    stage.write(put("a", "1"));
    Ballot ballot = leader.follow(PEER, new Electorate(List.of(PEER, OTHER_PEER)));
    TxnPart locked = leader.part(leader.txn(), List.of(), put("a", "x"));
    TxnPart free = leader.part(leader.txn(), List.of(), put("b", "x"));

    leader.leadAgain(
        OTHER_PEER, ballot, List.of(new Tentative(ballot, locked), new Tentative(ballot, free)));

    assertFalse(leader.isPrepared(locked.txn()));
    assertTrue(leader.isPrepared(free.txn()));
  }

  private static ParticipantMessage changesAfter(ChangeCursor cursor, long waitMicros) {
    var spec = new WatchSpec(KeyRange.of(Key.utf8("a"), Key.utf8("m")), false, false);
    return new ParticipantMessage.ChangesRequest(
        SHARD, 1, spec, cursor, Timestamp.MAX, waitMicros, 500);
  }

  @Test
  void aWatchGetsTheWholeRevisionInPagesAndNothingBeforeIt() {
    var slow = new LeaderFixture(Settings.builder().budgets(new WorkLimits(10, 600)).build());
    List<String> keys = IntStream.range(0, 300).mapToObj("k%03d"::formatted).toList();
    var large =
        new StagedTxn(slow).write(keys.stream().map(key -> put(key, "1")).toArray(Write[]::new));
    List<String> seen = new ArrayList<>();
    ChangeCursor cursor = ChangeCursor.after(Timestamp.ZERO);
    TxnId txn = large.vote(large.receipt());
    slow.pass(2_500_000);
    slow.chooseAll();
    slow.ask(changesAfter(cursor, 8_000_000));
    slow.commit(txn, slow.ts(txn));

    for (int i = 0; i < 150; i++) {
      slow.ask(changesAfter(cursor, 0));
      step(slow);
      for (var reply : slow.take(CoordinatorMessage.ChangesReply.class)) {
        assertTrue(reply.page().changes().size() <= 10);
        reply.page().changes().forEach(change -> seen.add(change.key().toUtf8()));
        cursor = reply.page().through();
      }
    }

    assertEquals(keys, seen);
  }

  @Test
  void anOpenStageDelaysNoWatch() {
    close();
    stage.write(put("a", "1"), put("c", "1"));
    leader.written("b", "1");
    leader.ask(changesAfter(ChangeCursor.after(Timestamp.ZERO), 8_000_000));
    close();
    close();

    List<Change> changes = leader.takeOne(CoordinatorMessage.ChangesReply.class).page().changes();
    assertEquals(List.of(Key.utf8("b")), changes.stream().map(Change::key).toList());
  }

  @Test
  void theLedgerHasAllRowsUnderTheirCommitBeforeItClosesItsTimestamp() {
    LedgerArchive ledger = leader.useLedger();
    close();
    close();
    stage.write(deleteRange("a", "c"), put("a", "1"), delete("d"));
    TxnId txn = stage.vote(stage.receipt());
    Timestamp ts = leader.ts(txn);
    close();
    close();
    leader.commit(txn, ts);
    assertTrue(leader.shardState().closedThrough().isBefore(ts));
    install(leader);
    close();

    List<ChainRecord> records =
        LongStream.range(0, leader.shardState().chain().orElseThrow().position().height())
            .mapToObj(height -> ledger.chain(SHARD).orElseThrow().block(height).orElseThrow())
            .flatMap(archived -> archived.block().records().stream())
            .dropWhile(record -> !(record instanceof ChainRecord.Committed))
            .toList();
    assertEquals(
        List.of(
            new ChainRecord.Committed(txn, ts),
            new ChainRecord.RangeDeleted(deleteRange("a", "c").keys(), ts),
            new ChainRecord.Committed(txn, ts),
            new ChainRecord.Written(Key.utf8("a"), ts, Optional.of(Value.utf8("1"))),
            new ChainRecord.Written(Key.utf8("d"), ts, Optional.empty())),
        records);
  }

  @Test
  void aFullDiskTakesOnlyDeletionsAndStillCommitsAndFreesAStage() {
    stage.write(put("a", "1"));
    leader.replica().replica().room(DiskSpaceLevel.SCARCE);

    var refused =
        assertInstanceOf(StageAnswer.Refused.class, stage.append(List.of(), put("b", "1")));
    assertTrue(refused.reason().detail().contains("the disk of " + SELF), refused::toString);
    stage.rollBackTo(1);
    stage.write(delete("c")).commit();
    install(leader);
    step(leader);

    assertEquals(Map.of("a", "1"), values(leader));
    assertEquals(List.of(), leader.stored(HiddenKeys.ALL));
  }

  @Test
  void anAbortOnAFullDiskFreesTheRows() {
    stage.write(put("a", "1"));
    flushOpenStage();
    leader.replica().replica().room(DiskSpaceLevel.SCARCE);
    assertInstanceOf(StageAnswer.Refused.class, stage.append(List.of(), put("b", "1")));

    stage.ask(new StageRequest.Release());
    IntStream.range(0, 12).forEach(_ -> close());

    assertEquals(List.of(), leader.stored(HiddenKeys.ALL));
    assertEquals(Map.of(), values(leader));
  }

  @Test
  void aRebuildDropsTheStagesWithoutAVote() {
    var voted = new StagedTxn(leader).write(put("b", "1"));
    TxnId txn = voted.vote(voted.receipt());
    Write.Staged receipt = stage.write(put("a", "1")).receipt();
    leader.depose();
    var alone = new Configuration(Configuration.REBUILD_STEP, List.of(SELF), List.of());
    leader.from(
        PEER, new PaxosMessage.Members(SHARD, KeyRange.NONE, 3, alone, PaxosMessage.Wish.KNOW));
    leader.pass(2_000_000);
    ShardMap first = LAYOUT.map();
    leader.learnRebuilt(
        ShardMap.of(
            5,
            first.all().stream().map(one -> one.with(List.of(SELF))).toList(),
            first.migrations()));
    step(leader);

    assertEquals(
        new StageAnswer.Gone(RebuiltShardReadGuard.LOST), stage.ask(new StageRequest.Renew()));
    assertTrue(leader.refusal(stage.vote(receipt)).isPresent());
    assertFalse(isLocked(leader, put("a", "x")));
    leader.commit(txn, leader.ts(txn));
    assertEquals(Map.of("b", "1"), values(leader));
  }

  @Test
  void aLongValidationLearnsOfAStagesCommit() {
    var slow = new LeaderFixture(Settings.builder().budgets(new WorkLimits(2, 600)).build());
    IntStream.range(0, 9).forEach(i -> slow.written("b" + i, "1"));
    TxnId reader = ordinary(slow, slow.txn(), List.of(slow.sees("a", "c")));
    assertEquals(List.of(), slow.about(reader));

    new StagedTxn(slow).write(put("a", "1")).commit();
    IntStream.range(0, 10).forEach(_ -> step(slow));

    assertFalse(slow.isPrepared(reader));
  }

  @Test
  void manyScatteredReadsFitTheMetadataAndStayHeld() {
    List<Observed> reads =
        IntStream.range(0, 5_000)
            .mapToObj("k%05d"::formatted)
            .map(key -> leader.sees(key, key + "5"))
            .toList();
    stage.append(reads);
    IntStream.range(0, 3).forEach(_ -> step(leader));

    assertTrue(Stage.sizeBytes(leader.shardState().stages().get(stage.id).held()) <= 32 * 1024);
    assertTrue(isLocked(leader, put("k04999", "x")));
    assertTrue(isLocked(leader, put("k01234", "x")));
  }
}
