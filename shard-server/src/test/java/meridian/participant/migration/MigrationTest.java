package meridian.participant.migration;

import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.LAYOUT;
import static meridian.participant.LeaderFixture.OTHER_PEER;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SELF;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.CopyKeys;
import meridian.commit.ParticipantMessage.KeysMigrated;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.commit.ParticipantMessage.TargetReply;
import meridian.commit.Participants;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.Tentative;
import meridian.model.BatchedProgram;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.participant.vote.Voter;
import meridian.paxos.Log;
import meridian.program.Inputs;
import meridian.program.Program;
import meridian.program.ProgramCall;
import meridian.txn.Reading;
import meridian.wire.ProgramCodec;
import org.junit.jupiter.api.Test;

/// Tests a shard that migrates its keys from `g` on to a target, which the test simulates (rules H2
/// to H9).
class MigrationTest {
  private static final ShardId TARGET = new ShardId(3);
  private static final KeyRange KEYS = KeyRange.of(Key.utf8("g"), Key.utf8("m"));
  private static final ShardMap PLANNED = plan(KEYS);
  private static final long STEP = 60_000;

  private final LeaderFixture fixture = new LeaderFixture(Settings.DEFAULT, LeaderFixture.FAST);
  private final List<Command.Import.Row> copied = new ArrayList<>();
  private NodeId targetLeader = PEER;
  private boolean isTargetNeverRebuilt;

  private static ShardMap plan(KeyRange keys) {
    return LAYOUT
        .map()
        .planning(new Migrations.Plan(SHARD, TARGET, keys, LeaderFixture.OTHER_SERVERS));
  }

  private void begin(ShardMap planned) {
    fixture.learn(planned);
    fixture.tick();
    fixture.chooseAll();
    fixture.tick();
  }

  /// Acknowledges every copied chunk for several rounds. No log entry is chosen meanwhile.
  private void copy() {
    for (int round = 0; round < 6; round++) {
      acceptPieces();
      fixture.pass(STEP);
    }
  }

  private void acceptPieces() {
    for (CopyKeys m : fixture.take(CopyKeys.class)) {
      accept(m);
    }
  }

  private void accept(CopyKeys m) {
    copied.addAll(m.piece().rows());
    fixture.from(
        targetLeader,
        new TargetReply(SHARD, m.id(), true, targetLeader, false, isTargetNeverRebuilt));
  }

  private KeysMigrated cede(ShardMap planned) {
    begin(planned);
    copy();
    fixture.chooseAll();
    fixture.tick();
    return fixture.takeOne(KeysMigrated.class);
  }

  private boolean hasCeded() {
    fixture.chooseAll();
    return fixture.shardState().ownership().migrations().count() > 0;
  }

  private List<String> copied() {
    return copied.stream()
        .map(row -> row.key().toUtf8() + "=" + row.value().map(Value::toUtf8).orElse("gone"))
        .toList();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i += 10) {
      fixture.skip(10_000_000);
      fixture.tick();
      fixture.chooseAll();
    }
  }

  private TxnPart write(String key) {
    return fixture.part(fixture.txn(), List.of(), put(key, "1"));
  }

  private static ReadRequest read(Reading.Mode mode, Timestamp at) {
    return new ReadRequest(
        SHARD, 3, 1, List.of(Reading.Range.point(Key.utf8("h"))), mode, at, false);
  }

  /// N23: without the ballot, the target could not reject a leader from before a rebuild.
  @Test
  void aMigrationNamesItsSendersBallot() {
    assertEquals(fixture.ballot(), cede(PLANNED).ballot());
  }

  /// H15.
  @Test
  void aLoadWaitsForTheCopyOfItsKeys() {
    String large = "v".repeat(400_000);
    IntStream.range(0, 12).forEach(i -> fixture.written("g" + i, large));
    begin(PLANNED);
    assertFalse(isDelayed("h1", large));
    assertTrue(isDelayed("h2", large));
    assertFalse(isDelayed("h3", "small"));
    assertFalse(isDelayed("a", large), "a key that stays");

    acceptPieces();
    fixture.pass(STEP);
    fixture.pass(STEP);
    assertFalse(isDelayed("h4", large), "the next chunk earns credit");
    assertTrue(isDelayed("h5", large));

    fixture.skip(1_100_000);
    fixture.tick();
    assertFalse(isDelayed("h6", large), "the copy has stalled");
  }

  /// H15, E5: an elector's report of its tentative vote would abort every delayed attempt.
  @Test
  void aDelayedFastWriteIsAdmittedBeforeItsElectorsReportIt() {
    String large = "v".repeat(900_000);
    IntStream.range(0, 10).forEach(i -> fixture.written("g" + i, large));
    begin(PLANNED);
    assertFalse(isDelayed("h1", large));
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("h2", large));
    fixture.prepareFast(part);
    fixture.takeOne(CoordinatorMessage.Busy.class);

    // A distant coordinator's last retry before the report.
    fixture.skip(Settings.DEFAULT.orphanMicros() - 300_000);
    fixture.prepareFast(part);
    fixture.skip(300_000);
    fixture.from(PEER, new QueryOrFence(SHARD, part.txn(), part.participants(), SHARD));
    assertEquals(Optional.empty(), fixture.refusal(part.txn()));
    assertTrue(fixture.isPrepared(part.txn()));
  }

  private boolean isDelayed(String key, String value) {
    fixture.prepare(fixture.part(fixture.txn(), List.of(), put(key, value)));
    return !fixture.take(CoordinatorMessage.Busy.class).isEmpty();
  }

  @Test
  void whatIsWrittenDuringTheCopyIsSentToo() {
    fixture.written("a", "stays");
    fixture.written("h", "1");
    fixture.written("h", "2");
    begin(PLANNED);
    fixture.written("h", "3");
    fixture.pass(2_000_000);
    assertFalse(hasCeded(), "the target has not answered");
    copy();
    assertEquals(List.of("h=1", "h=2", "h=3"), copied());
    assertTrue(hasCeded());
  }

  @Test
  void aKeyWithMoreVersionsThanAPieceHoldsGoesInSeveral() {
    List<Timestamp> written =
        IntStream.range(0, 4).mapToObj(i -> fixture.written("h", "v".repeat(400_000))).toList();
    begin(PLANNED);
    CopyKeys first = fixture.takeOne(CopyKeys.class);
    assertTrue(first.piece().sizeBytes() < 2 << 20);
    copied.addAll(first.piece().rows());
    fixture.from(PEER, new TargetReply(SHARD, first.id(), true, PEER));
    copy();
    assertEquals(written, copied.stream().map(Command.Import.Row::ts).toList());
  }

  /// P10: the link takes five seconds per chunk, including duplicates, so early resends would keep
  /// the copy from finishing.
  @Test
  void largePiecesAreNotRepeatedFasterThanASlowLinkCarriesThem() {
    IntStream.range(0, 4).forEach(i -> fixture.written("h" + i, "v".repeat(1 << 20)));
    begin(PLANNED);
    List<CopyKeys> queued = new ArrayList<>();
    int carried = 0;
    for (; carried < 12 && !hasCeded(); carried++) {
      for (int step = 0; step < 10; step++) {
        queued.addAll(fixture.take(CopyKeys.class));
        fixture.skip(500_000);
        fixture.tick();
        fixture.chooseAll();
      }
      if (!queued.isEmpty()) {
        fixture.from(PEER, new TargetReply(SHARD, queued.removeFirst().id(), true, PEER));
      }
    }
    assertTrue(hasCeded(), queued.size() + " pieces are still queued");
  }

  /// Returns the most chunks that were in flight. The target applies them in reverse order.
  private int copyInReverse() {
    begin(PLANNED);
    int most = 0;
    for (int round = 0; round < 20 && !hasCeded(); round++) {
      IntStream.range(0, 30).forEach(_ -> fixture.pass(10_000));
      List<CopyKeys> window = fixture.take(CopyKeys.class);
      most = Math.max(most, window.size());
      assertTrue(window.isEmpty() || !hasCeded());
      for (CopyKeys m : window.reversed()) {
        copied.addAll(m.piece().rows());
        fixture.from(PEER, new TargetReply(SHARD, m.id(), true, PEER));
      }
    }
    assertTrue(hasCeded());
    return most;
  }

  @Test
  void aQuickTargetGetsAWindowOfChunks() {
    IntStream.range(0, 8).forEach(i -> fixture.written("h" + i, "v".repeat(1 << 20)));
    assertEquals(MigrationTargetClient.WINDOW_MAX, copyInReverse());
    assertEquals(8, copied.size());
  }

  @Test
  void versionsOfOneKeyNeverOvertakeEachOther() {
    IntStream.range(0, 4).forEach(_ -> fixture.written("h", "v".repeat(1 << 20)));
    var _ = copyInReverse();
    List<Timestamp> arrived = copied.stream().map(Command.Import.Row::ts).toList();
    assertEquals(4, arrived.size());
    assertEquals(arrived.stream().sorted().toList(), arrived);
  }

  /// Begins to copy the keys `h0` to `h7`, each in a chunk of its own, and confirms the first few.
  private void beginLongCopy() {
    isTargetNeverRebuilt = true;
    IntStream.range(0, 8).forEach(i -> fixture.written("h" + i, "v".repeat(1 << 20)));
    pass(10);
    begin(PLANNED);
    copyFor(3);
    assertTrue(copied.size() > 2 && copied.size() < 8, copied.size() + " rows");
  }

  private long copiesOf(String key) {
    return copied.stream().filter(row -> row.key().equals(Key.utf8(key))).distinct().count();
  }

  /// Completes the copy, and returns how many rows of `h0` the target has received in all.
  private long finishLongCopy() {
    copyFor(15);
    assertTrue(hasCeded());
    IntStream.range(0, 8).forEach(i -> assertTrue(copiesOf("h" + i) > 0, "h" + i));
    return copied.stream().filter(row -> row.key().equals(Key.utf8("h0"))).count();
  }

  private void hearCheckpoints() {
    fixture.take(ParticipantMessage.KeysCopied.class).forEach(m -> fixture.from(PEER, m));
  }

  /// The next leader has heard all checkpoints, and the chunks in flight are lost.
  private void changeSourceLeader() {
    fixture.depose();
    hearCheckpoints();
    fixture.take(CopyKeys.class);
    fixture.leadAgain();
    fixture.chooseAll();
  }

  /// H21.
  @Test
  void aCopyContinuesWithTheTargetsNextLeader() {
    beginLongCopy();
    targetLeader = OTHER_PEER;
    assertEquals(1, finishLongCopy());
  }

  /// H21.
  @Test
  void aCopyStartsOverAfterARebuildOfItsTarget() {
    beginLongCopy();
    isTargetNeverRebuilt = false;
    assertEquals(2, finishLongCopy());
  }

  /// H21.
  @Test
  void theSourcesNextLeaderResumesTheCopy() {
    beginLongCopy();
    hearCheckpoints();
    fixture.written("g", "behind the scan");
    fixture.written("h1", "again");
    changeSourceLeader();
    assertEquals(1, finishLongCopy());
    assertEquals(1, copiesOf("g"));
    assertEquals(2, copiesOf("h1"));
  }

  /// H21.
  @Test
  void noCopyIsResumedIntoARebuiltTarget() {
    beginLongCopy();
    changeSourceLeader();
    isTargetNeverRebuilt = false;
    assertEquals(2, finishLongCopy());
  }

  /// H21.
  @Test
  void aCheckpointCoversNoChunkInFlight() {
    beginLongCopy();
    IntStream.range(0, 6).forEach(_ -> fixture.pass(500_000));
    changeSourceLeader();
    assertEquals(1, finishLongCopy());
  }

  @Test
  void noCheckpointIsSentBeforeTheUpgradeIsFinished() {
    fixture.usePreviousVersion();
    beginLongCopy();
    assertEquals(List.of(), fixture.take(ParticipantMessage.KeysCopied.class));
  }

  /// H20.
  @Test
  void aRequestIsRepeatedAsSoonAsTheTargetHasANewLeader() {
    begin(PLANNED);
    CopyKeys lost = fixture.takeOne(CopyKeys.class);
    fixture.from(OTHER_PEER, new TargetReply(SHARD, TargetReply.ALL_REQUESTS, false, OTHER_PEER));
    fixture.pass(STEP);
    assertEquals(
        List.of(OTHER_PEER),
        fixture.sent.stream()
            .filter(send -> send.message().equals(lost))
            .map(send -> send.to())
            .toList());
  }

  /// H20.
  @Test
  void aTargetsNewLeaderTellsTheSourceOnce() {
    awaitKeys();
    fixture.depose();
    fixture.leadAgain();
    fixture.pass(STEP);
    fixture.pass(STEP);
    assertEquals(
        List.of(new TargetReply(TARGET, TargetReply.ALL_REQUESTS, false, SELF)),
        fixture.take(TargetReply.class));
  }

  @Test
  void aSlowStepIsFollowedByAnEqualPause() {
    IntStream.range(0, 2).forEach(i -> fixture.written("h" + i, "v".repeat(1 << 20)));
    begin(PLANNED);
    acceptPieces();
    for (int chunks : List.of(1, 2)) {
      fixture.skip(200_000);
      fixture.tick();
      acceptPieces();
      assertEquals(chunks, copied.size());
    }
  }

  @Test
  void aTargetLogsSeveralChunksAtOnce() {
    awaitKeys();
    offer("a", 2);
    offer("b", 3);
    fixture.chooseAll();
    assertEquals(
        List.of(true, true),
        fixture.take(TargetReply.class).stream().map(TargetReply::isDone).toList());
  }

  @Test
  void nothingIsCollectedDuringTheCopy() {
    begin(PLANNED);
    fixture.written("h", "1");
    pass(200);
    assertEquals(0, fixture.shardState().horizonSlot());
    copy();
    pass(20);
    assertTrue(fixture.shardState().horizonSlot() > 0);
  }

  @Test
  void keysAreCededOnlyWhenNothingIsUndecidedOnThem() {
    TxnPart reader = fixture.prepared(fixture.txn(), List.of(fixture.sees("h")));
    begin(PLANNED);
    copy();
    assertFalse(hasCeded());
    TxnPart late = write("i");
    TxnPart beside = write("a");
    fixture.prepare(late);
    fixture.prepare(beside);
    assertEquals(Optional.of(Voter.MOVING), fixture.refusal(late.txn()));
    assertTrue(fixture.isPrepared(beside.txn()));
    Timestamp readAt = fixture.clock().plusMillis(1_500);
    fixture.commit(reader.txn(), readAt);
    copy();
    assertTrue(hasCeded());
    fixture.tick();
    assertFalse(fixture.takeOne(KeysMigrated.class).floor().isBefore(readAt));
  }

  /// L6: the reservation's owner would not return to release the keys that stay.
  @Test
  void aReservationEndsWhenOneOfItsKeysIsClosed() {
    TxnId first = fixture.txn();
    fixture.pass(1_900_000);
    var starving = new TxnId(first.begin(), first.incarnation(), first.sequence(), TxnId.OFTEN);
    TxnPart lost = fixture.part(starving, List.of(fixture.sees("a")), put("h", "1"));
    fixture.written("a", "overwritten");
    fixture.prepare(lost);
    fixture.chooseAll();
    TxnPart early = write("a");
    fixture.prepare(early);
    assertTrue(fixture.refusal(early.txn()).isPresent());

    var _ = cede(PLANNED);

    TxnPart beside = write("a");
    fixture.prepare(beside);
    assertTrue(fixture.isPrepared(beside.txn()));
  }

  @Test
  void keysThatCannotBeCededInTimeAreOpenedAgain() {
    fixture.prepared(fixture.txn(), List.of(), put("h", "1"));
    begin(PLANNED);
    copy();
    fixture.pass(3_200_000);
    TxnPart later = write("i");
    fixture.prepare(later);
    assertTrue(fixture.isPrepared(later.txn()));
  }

  /// H6: the shard refuses a transaction from the future while the keys are closed. As the cutoff,
  /// its start time would make the keys unwritable.
  @Test
  void aTransactionFromTheFutureDoesNotBecomeTheCutoff() {
    TxnPart holder = fixture.prepared(fixture.txn(), List.of(), put("h", "1"));
    begin(PLANNED);
    copy();
    fixture.decide(new TxnId(fixture.clock().plusMillis(3_600_000), 7, 1, 0), LeaderFixture.ABORT);
    fixture.commit(holder.txn(), fixture.ts(holder.txn()));
    fixture.chooseAll();
    copy();
    assertFalse(hasCeded(), "nobody can write the keys for an hour");
    fixture.pass(3_200_000);
    fixture.prepared(fixture.txn(), List.of(), put("h", "2"));
  }

  /// H10: the target has every chunk, but an undecided transaction blocks the handoff. Without a
  /// withdrawal, garbage collection would stop forever.
  @Test
  void aPlanWhoseKeysNeverDrainIsWithdrawn() {
    fixture.prepared(fixture.txn(), List.of(), put("h", "1"));
    begin(
        ShardMap.of(2, PLANNED.all(), PLANNED.migrations().with(Migrations.Withdrawal.IF_STALLED)));
    copy();
    pass(200);
    assertTrue(fixture.shardState().map().orElseThrow().isDissolved(TARGET));
  }

  /// H10: closing the keys too often without a handoff only starts the withdrawal timeout. The
  /// handoff may still succeed.
  @Test
  void keysThatDrainAfterTheLimitOnClosuresAreStillCeded() {
    TxnPart holder = beginWithUndecidedKey();
    copyFor(40);
    fixture.commit(holder.txn(), fixture.ts(holder.txn()));
    copyFor(12);
    assertTrue(hasCeded());
    assertFalse(isWithdrawn());
  }

  /// H10: the copy restarts and catches up for each leader of a rebuilt target. If that always
  /// counted as progress, the plan would never be withdrawn.
  @Test
  void closuresAreCountedAcrossLeadersOfTheTarget() {
    beginWithUndecidedKey();
    for (int round = 0; round < 12; round++) {
      targetLeader = round % 2 == 0 ? PEER : OTHER_PEER;
      assertFalse(round < 7 && isWithdrawn(), "withdrawn before the fourth closure has timed out");
      fixture.prepare(fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("i", "1")));
      copyFor(10);
    }
    assertTrue(Collections.frequency(copied(), "g=old") > 1, "the copy never began anew");
    assertTrue(isWithdrawn());
  }

  @Test
  void aRestartedSourceCountsItsClosuresAnewAndStillWithdraws() {
    beginWithUndecidedKey();
    copyFor(50);
    fixture.restart();
    fixture.leadAgain();
    copyFor(100);
    assertFalse(isWithdrawn());
    copyFor(30);
    assertTrue(isWithdrawn());
    fixture.prepared(fixture.txn(), List.of(), put("i", "open again"));
  }

  private TxnPart beginWithUndecidedKey() {
    fixture.written("g", "old");
    TxnPart holder = fixture.prepared(fixture.txn(), List.of(), put("h", "1"));
    begin(
        ShardMap.of(2, PLANNED.all(), PLANNED.migrations().with(Migrations.Withdrawal.IF_STALLED)));
    return holder;
  }

  private void copyFor(int seconds) {
    for (int step = 0; step < 2 * seconds; step++) {
      acceptPieces();
      fixture.skip(500_000);
      fixture.tick();
      fixture.chooseAll();
    }
  }

  private boolean isWithdrawn() {
    return fixture.shardState().map().orElseThrow().isDissolved(TARGET);
  }

  @Test
  void aPlanThatWaitsForADistantCutoffIsWithdrawn() {
    fixture.decide(new TxnId(fixture.clock().plusMillis(3_600_000), 7, 1, 0), LeaderFixture.ABORT);
    begin(
        ShardMap.of(2, PLANNED.all(), PLANNED.migrations().with(Migrations.Withdrawal.IF_STALLED)));
    copy();
    pass(120);
    assertTrue(fixture.shardState().map().orElseThrow().isDissolved(TARGET));
  }

  @Test
  void aStrictReadDoesNotPassAMigrationThatIsLoggedAndNotApplied() {
    begin(PLANNED);
    copy();
    fixture.ask(read(Reading.Mode.STRICT, Timestamp.ZERO));
    fixture.confirm();
    assertEquals(List.of(), fixture.take(CoordinatorMessage.ReadReply.class));
    fixture.takeOne(CoordinatorMessage.ReadRefused.class);
  }

  @Test
  void aSnapshotReadThatWaitsIsNotServedAfterTheMigration() {
    begin(PLANNED);
    copy();
    fixture.ask(read(Reading.Mode.NEAREST, fixture.clock()));
    fixture.pass(STEP);
    fixture.chooseAll();
    assertEquals(List.of(), fixture.take(CoordinatorMessage.ReadReply.class));
    fixture.takeOne(CoordinatorMessage.ReadRefused.class);
  }

  @Test
  void aNewLeaderAdoptsNoVoteOnCededKeys() {
    Ballot ballot = fixture.follow(PEER, new Electorate(List.of(PEER, OTHER_PEER)));
    fixture.accept(ballot, new Command.Remap(PLANNED.ceded(Timestamp.ZERO)));
    TxnPart ceded = write("h");
    TxnPart own = write("a");
    fixture.leadAgain(
        OTHER_PEER, ballot, List.of(new Tentative(ballot, ceded), new Tentative(ballot, own)));
    assertFalse(fixture.isPrepared(ceded.txn()));
    assertTrue(fixture.isPrepared(own.txn()));
  }

  @Test
  void theShardStillAnswersForWhatItHasVotedOn() {
    TxnId txn = new TxnId(fixture.clock().plusMillis(900), 1, 1, 0);
    TxnPart part = fixture.part(txn, List.of(SHARD), List.of(), put("h", "1"));
    fixture.prepare(part);
    assertEquals(Optional.of(SHARD), cede(PLANNED).map().ownerAt(Key.utf8("h"), txn.begin()));
    fixture.prepare(part);
    assertTrue(
        fixture.takeOne(CoordinatorMessage.Status.class).status()
            instanceof TxnStatus.Settled(Decision.Commit _));
  }

  @Test
  void whatTheTargetMayCommitIsNotRefusedForAnOldMap() {
    ShardMap ceded = cede(PLANNED).map();
    TxnPart part = write("h");
    fixture.prepare(part);
    assertEquals(ceded, fixture.takeOne(CoordinatorMessage.MapReply.class).map());
    fixture.ask(new QueryOrFence(SHARD, part.txn(), part.participants(), QueryOrFence.COORDINATOR));
    fixture.from(PEER, new QueryOrFence(SHARD, part.txn(), part.participants(), SHARD));
    assertEquals(List.of(), fixture.about(part.txn()));
    fixture.ask(
        new QueryOrFence(SHARD, part.txn(), part.participants(), QueryOrFence.COORDINATOR, 1));
    assertTrue(fixture.refusal(part.txn()).isPresent());
  }

  @Test
  void anElectorDropsItsVotesOnCededKeys() {
    Ballot ballot = fixture.follow(PEER, new Electorate(List.of(PEER, SELF)));
    fixture.prepareFast(write("h"));
    fixture.prepareFast(write("a"));
    assertEquals(2, fixture.disk.votes().size());
    fixture.accept(ballot, new Command.Remap(PLANNED.ceded(Timestamp.ZERO)));
    fixture.choose(ballot, fixture.log().slotLast());
    assertEquals(1, fixture.disk.votes().size());
  }

  @Test
  void anOrphanIsAbortedWhenAnotherShardVotedOnAnotherDivision() {
    TxnPart part = fixture.prepared(fixture.txn(), List.of(), put("a", "1"));
    fixture.pass(3_000_000);
    fixture.from(
        PEER,
        new ParticipantMessage.StatusReport(
            SHARD,
            ELSEWHERE,
            part.txn(),
            new TxnStatus.Prepared(
                part.ts(),
                Inputs.NONE,
                new Participants(List.of(SHARD, ELSEWHERE, TARGET), false))));
    assertEquals(
        new Command.Decide(part.txn(), new Decision.Abort(Voter.MOVING)),
        fixture.about(part.txn()).getLast());
  }

  @Test
  void cededKeysAreDeletedAndNoOthers() {
    fixture.written("f", "1");
    fixture.written("g", "1");
    cede(PLANNED);
    fixture.chooseAll();
    assertEquals(List.of(KeyRange.from(Key.utf8("g"))), fixture.trimmed());
  }

  /// M7: deleting the migrated keys also takes memory, so it waits while flushes are behind.
  @Test
  void cededKeysAreNotDeletedWhileTheLeaderLacksMemory() {
    fixture.written("g", "1");
    begin(PLANNED);
    copy();
    long ceded = fixture.log().slotLast();
    Value large = Value.wrap(new byte[1 << 20]);
    for (int i = 0; i < 34; i++) {
      Write put = new Write.Put(Key.utf8("a" + i), large);
      fixture.prepare(fixture.part(fixture.txn(), List.of(SHARD), List.of(), put));
    }
    fixture.pass(STEP);
    fixture.choose(ceded);
    fixture.tick();
    fixture.chooseAll();
    assertEquals(List.of(), fixture.trimmed());

    fixture.tick();
    assertEquals(1, fixture.trimmed().size());
  }

  @Test
  void aShardWithoutKeysStaysUntilOthersHaveSettledWhatItShared() {
    TxnPart part = fixture.prepared(fixture.txn(), List.of(), put("a", "1"));
    fixture.commit(part.txn(), fixture.ts(part.txn()));
    cede(plan(LAYOUT.map().shards().getFirst().range()));
    assertFalse(fixture.replica().participant().mayDissolve());
    pass(650);
    assertFalse(fixture.replica().participant().mayDissolve());
    fixture.from(
        PEER,
        new ParticipantMessage.Resolved(
            ParticipantMessage.Resolved.EVERY, ELSEWHERE, fixture.clock(), fixture.clock()));
    pass(40);
    assertTrue(fixture.replica().participant().mayDissolve());
  }

  @Test
  void afterAMigrationEachServerIsToldOnceWhatIsSettled() {
    cede(PLANNED);
    fixture.take(ParticipantMessage.Resolved.class);
    pass(10);
    assertEquals(
        Collections.nCopies(4, ParticipantMessage.Resolved.EVERY),
        fixture.take(ParticipantMessage.Resolved.class).stream()
            .map(ParticipantMessage::shard)
            .toList());
  }

  @Test
  void aNodeWithManyShardsRetainsLessOfEachLog() {
    pass(2_000);
    Log log = fixture.replica().group().log();
    assertEquals(1, log.slotFirst());
    List<ShardMap.Shard> many = new ArrayList<>(LAYOUT.map().shards());
    for (int id = 3; id < 800; id++) {
      many.add(ShardMap.Shard.target(new ShardId(id), LAYOUT.directory()));
    }
    fixture.learn(ShardMap.of(2, many, PLANNED.migrations()));
    pass(120);
    assertTrue(log.slotLast() - log.slotFirst() < 150, () -> "from " + log.slotFirst());
  }

  // ---- the shard as a target

  private ShardMap awaitKeys() {
    ShardMap planned = plannedMerge();
    begin(planned);
    return planned;
  }

  private static ShardMap plannedMerge() {
    ShardMap first = LAYOUT.map();
    ShardMap.Shard own = first.shards().getFirst();
    ShardMap.Shard left =
        ShardMap.Shard.target(TARGET, List.of(PEER)).with(KeyRange.of(Key.EMPTY, KEYS.start()));
    var plan = new Migrations.Plan(left.id(), SHARD, left.range(), List.of());
    return ShardMap.of(
        2,
        List.of(left, own.with(KEYS), first.shards().getLast()),
        new Migrations(0, List.of(), Optional.of(plan)));
  }

  private void offer(String key, long millis) {
    var row =
        new Command.Import.Row(
            Key.utf8(key), Timestamp.ofMillis(millis), Optional.of(Value.number(millis)));
    fixture.from(
        PEER,
        new CopyKeys(SHARD, TARGET, millis, 0, new Command.Import(List.of(row), Timestamp.ZERO)));
  }

  @Test
  void aTargetAnswersOnceAPieceIsChosenAndKeepsTheNewestVersion() {
    awaitKeys();
    offer("a", 2);
    assertEquals(List.of(), fixture.take(TargetReply.class));
    fixture.chooseAll();
    assertTrue(fixture.takeOne(TargetReply.class).isDone());
    offer("a", 1);
    fixture.chooseAll();
    assertEquals(
        Optional.of(Value.number(2)),
        fixture.shardState().latest(Key.utf8("a")).orElseThrow().value());
  }

  @Test
  void aTargetVotesOnlyAfterTheMigrationAndAboveAllBeforeIt() {
    ShardMap planned = awaitKeys();
    TxnPart part = write("a");
    fixture.prepare(part);
    assertEquals(List.of(), fixture.about(part.txn()));
    Timestamp floor = fixture.clock().plusMillis(700);
    fixture.from(PEER, new KeysMigrated(SHARD, TARGET, 1, planned.ceded(Timestamp.ZERO), floor));
    fixture.chooseAll();
    fixture.prepare(part);
    assertTrue(fixture.ts(part.txn()).isAfter(floor));
    offer("b", 1);
    fixture.chooseAll();
    assertEquals(Optional.empty(), fixture.shardState().latest(Key.utf8("b")), "a late piece");
  }

  private static Ballot ballotIn(int configuration) {
    return new Ballot(Ballot.before(configuration).round() + 1, PEER);
  }

  private boolean acceptsPiece(int configuration) {
    var empty = new Command.Import(List.of(), Timestamp.ZERO);
    fixture.from(PEER, new CopyKeys(SHARD, TARGET, 1, 0, empty, ballotIn(configuration)));
    fixture.chooseAll();
    return fixture.take(TargetReply.class).getLast().isDone();
  }

  private boolean inherits(ShardMap planned, ShardId from, Ballot sender) {
    ShardMap made = planned.ceded(Timestamp.ZERO);
    fixture.from(PEER, new KeysMigrated(SHARD, from, 2, made, Timestamp.ZERO, sender));
    fixture.chooseAll();
    return fixture.shardState().ownership().migrations().equals(made.migrations());
  }

  /// N23: after a restart, the target must still reject a source leader from before a rebuild.
  @Test
  void aFenceOutlastsARestartOfTheTarget() {
    ShardMap planned = awaitKeys();
    assertTrue(acceptsPiece(1_003));
    fixture.restart();
    fixture.leadAgain();
    fixture.chooseAll();
    assertFalse(acceptsPiece(7));
    assertFalse(inherits(planned, TARGET, ballotIn(7)));
    assertTrue(inherits(planned, TARGET, ballotIn(1_003)));
  }

  /// N23: the target obeys the directory's fence against old source leaders, since its own rebuild
  /// may have lost the logged fence.
  @Test
  void theDirectorysFenceNeedsNoEntry() {
    ShardMap planned = awaitKeys();
    fixture.learn(ShardMap.of(3, planned.all(), planned.migrations().withFence(1_000)));
    assertFalse(inherits(planned, TARGET, ballotIn(7)));
    assertTrue(inherits(planned, TARGET, ballotIn(1_000)));
  }

  private boolean acknowledges(ShardMap end) {
    fixture.from(PEER, new KeysMigrated(SHARD, TARGET, 2, end, Timestamp.ZERO));
    fixture.chooseAll();
    return fixture.take(TargetReply.class).getLast().isDone();
  }

  /// N23: a rebuilt target may get the migration just before it logs its lost plan again.
  /// Acknowledging it then would leave the keys without an owner.
  @Test
  void aTargetAcknowledgesNoMigrationThatItLacks() {
    ShardMap made = plannedMerge().ceded(Timestamp.ZERO);
    assertFalse(acknowledges(made));
    awaitKeys();
    assertTrue(acknowledges(made));
    assertTrue(acknowledges(made), "a repetition");
  }

  /// N23, H11: the target may never log the plan, or only later from an old map. It acknowledges
  /// anyway, so that the source stops resending.
  @Test
  void aTargetAcknowledgesTheWithdrawalOfAPlanThatItLacks() {
    ShardMap withdrawn = plannedMerge().withdrawn();
    assertTrue(acknowledges(withdrawn));
    awaitKeys();
    begin(withdrawn);
    assertEquals(withdrawn.migrations(), fixture.shardState().ownership().migrations());
  }

  /// N23: a rebuilt directory may reuse the number of a lost plan. Accepting the wrong plan's
  /// handoff would leave keys without values.
  @Test
  void aTargetTakesNoEndOfAnotherPlan() {
    assertFalse(inherits(awaitKeys(), new ShardId(9), ballotIn(0)));
  }

  /// Q6: a NO would tell the client that the program has not run, and it would send it again.
  @Test
  void aProgramInABatchIsNotRefusedWhenAnOldMapSendsItAlone() {
    cede(PLANNED);
    TxnId program = fixture.txn();
    TxnPart batch = running(fixture.txn(), program, List.of(SHARD, TARGET), "a");
    TxnPart alone = running(program, program, List.of(SHARD), "a", "h");
    fixture.prepare(batch);
    fixture.chooseAll();
    fixture.prepare(alone);
    var inputs = new TreeMap<Key, Optional<Value>>();
    alone.keys().forEach(keys -> inputs.put(keys.start(), Optional.empty()));
    fixture.decide(batch.txn(), new Decision.Commit(fixture.ts(batch.txn()), new Inputs(inputs)));
    fixture.prepare(alone);
    assertEquals(List.of(), fixture.about(program));

    fixture.chooseAll();
    fixture.sent.clear();
    fixture.prepare(alone);
    assertTrue(
        fixture.takeOne(CoordinatorMessage.Status.class).status()
            instanceof TxnStatus.Settled(Decision.Commit _));
  }

  private TxnPart running(TxnId id, TxnId program, List<ShardId> shards, String... names) {
    List<Key> keys = Stream.of(names).map(Key::utf8).toList();
    Value code =
        ProgramCodec.encode(ProgramCall.of(Program.parse("add \"a\" 1\nadd \"h\" 1"), Map.of()));
    return fixture
        .part(
            id,
            shards,
            keys.stream().map(key -> new Observed(KeyRange.point(key), Observed.AT_VOTE)).toList(),
            keys.stream().map(Write.Computed::new).toArray(Write[]::new))
        .running(List.of(new BatchedProgram(program, shards, code)));
  }

  /// X3, X5: the source must not expire the key, since its deletion would follow the handoff.
  @Test
  void aSourceCopiesADeadlineAndLeavesTheExpiryToTheTarget() {
    Key key = Key.utf8("h");
    var lifetime = new Lifetime.Deadline(fixture.clock().plusMillis(1_000));
    fixture.prepare(
        fixture.part(
            fixture.txn(), List.of(SHARD), List.of(), new Write.Put(key, Value.EMPTY, lifetime)));
    begin(PLANNED);
    copy();
    assertEquals(lifetime, copied.getFirst().lifetime());
    fixture.pass(2_000_000);
    assertTrue(hasCeded());
    assertTrue(fixture.shardState().latest(key).orElseThrow().value().isPresent());
  }

  /// X3: until the handoff, the source may still renew the key, so the target must not delete its
  /// copy.
  @Test
  void aTargetExpiresACopyOnlyOnceItOwnsTheKey() {
    ShardMap planned = awaitKeys();
    Key key = Key.utf8("a");
    var row =
        new Command.Import.Row(
            key,
            Timestamp.ofMillis(1),
            Optional.of(Value.EMPTY),
            new Lifetime.Deadline(fixture.clock()));
    fixture.from(
        PEER, new CopyKeys(SHARD, TARGET, 1, 0, new Command.Import(List.of(row), Timestamp.ZERO)));
    pass(30);
    assertTrue(fixture.shardState().latest(key).orElseThrow().value().isPresent());
    fixture.from(
        PEER, new KeysMigrated(SHARD, TARGET, 2, planned.ceded(Timestamp.ZERO), fixture.clock()));
    pass(30);
    assertEquals(Optional.empty(), fixture.shardState().latest(key).orElseThrow().value());
  }
}
