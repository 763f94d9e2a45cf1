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

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.CopyKeys;
import meridian.commit.ParticipantMessage.Decided;
import meridian.commit.ParticipantMessage.KeysMigrated;
import meridian.commit.ParticipantMessage.ReadRequest;
import meridian.commit.ParticipantMessage.TargetReply;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Command;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.entry.LogEntry;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.participant.LeaderFixture;
import meridian.paxos.PaxosMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests that each key keeps exactly one owner when a shard is rebuilt around the handoff of its
/// keys from `g` on (rule N11).
class LostMigrationDetectorTest {
  private static final ShardId TARGET = new ShardId(3);
  private static final KeyRange KEYS = KeyRange.of(Key.utf8("g"), Key.utf8("m"));
  private static final ShardMap PLANNED =
      LAYOUT
          .map()
          .planning(
              new Migrations.Plan(
                  SHARD,
                  TARGET,
                  KEYS,
                  LeaderFixture.OTHER_SERVERS,
                  Migrations.Withdrawal.IF_STALLED));
  private static final long STEP = 60_000;

  private final LeaderFixture fixture = new LeaderFixture();

  /// Rebuilds the shard from this replica alone. Its node has not yet read the rebuild from the
  /// directory.
  private void rebuild() {
    fixture.depose();
    survive();
  }

  private void survive() {
    var alone = new Configuration(Configuration.REBUILD_STEP, List.of(SELF), List.of());
    fixture.from(PEER, new PaxosMessage.Members(SHARD, KEYS, 3, alone, PaxosMessage.Wish.KNOW));
    fixture.pass(2_000_000);
    assertTrue(fixture.replica().group().barrierChosen());
  }

  /// Delivers the directory's map after it has recorded the rebuild.
  private void record(ShardMap map, long epoch) {
    fixture.learnRebuilt(alone(map, epoch));
  }

  private static ShardMap alone(ShardMap map, long epoch) {
    return ShardMap.of(
        epoch,
        map.all().stream().map(s -> s.id().equals(SHARD) ? s.with(List.of(SELF)) : s).toList(),
        map.migrations());
  }

  private void logPlan() {
    fixture.learn(PLANNED);
    fixture.tick();
    fixture.chooseAll();
    fixture.tick();
  }

  private boolean accepts(String key) {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put(key, "1"));
    fixture.prepare(part);
    return fixture.isPrepared(part.txn());
  }

  private boolean reads(String key) {
    var range = Reading.Range.point(Key.utf8(key));
    fixture.ask(
        new ReadRequest(SHARD, 3, 1, List.of(range), Reading.Mode.STRICT, Timestamp.ZERO, false));
    fixture.tick();
    return !fixture.take(CoordinatorMessage.ReadReply.class).isEmpty();
  }

  private CopyKeys acceptPiece(NodeId leader) {
    CopyKeys piece = fixture.take(CopyKeys.class).getLast();
    fixture.from(leader, new TargetReply(SHARD, piece.id(), true, leader));
    return piece;
  }

  @Test
  void aRebuiltShardServesNothingBeforeItsNodeHasReadTheDirectory() {
    rebuild();
    Timestamp limit = fixture.shardState().closedTimestamp();
    fixture.pass(3_000_000);
    assertFalse(accepts("h"));
    assertFalse(reads("i"));
    assertEquals(limit, fixture.shardState().closedTimestamp());

    record(LAYOUT.map(), 5);
    assertTrue(accepts("h"));
    assertTrue(reads("i"));
  }

  /// The shard had this sole member before, and may since have handed off keys under other members.
  @Test
  void anOldMapWithTheSameMembersDoesNotShowTheRebuild() {
    fixture.learn(alone(LAYOUT.map(), 4));
    rebuild();
    assertFalse(accepts("h"));
    assertFalse(reads("i"));

    record(LAYOUT.map(), 5);
    assertTrue(accepts("h"));
  }

  @Test
  void aRebuiltShardLogsTheMigrationThatItHasLost() {
    rebuild();
    // The next plan does not involve this shard. Logging it would stop the shard's garbage
    // collection forever.
    var next =
        new Migrations.Plan(ELSEWHERE, new ShardId(4), KeyRange.from(Key.utf8("t")), List.of(PEER));
    ShardMap made = PLANNED.ceded(fixture.clock());
    record(made.planning(next), 5);
    assertFalse(accepts("h"));
    fixture.pass(3_000_000);
    assertEquals(made.migrations(), fixture.shardState().ownership().migrations());
    assertFalse(accepts("h"));
    assertFalse(reads("i"));
    assertTrue(accepts("a"));
  }

  /// The order of entries matters, since a follower serves snapshots, watches and blocks from any
  /// prefix of the log.
  @Test
  void nothingIsClosedBeforeALostMigrationIsLogged() {
    rebuild();
    long slot = fixture.log().slotLast();
    Timestamp cutoff = fixture.clock();
    record(PLANNED.ceded(cutoff), 5);
    fixture.pass(STEP);
    while (!(fixture.log().get(++slot).command() instanceof Command.Remap)) {
      assertFalse(fixture.log().get(slot).command() instanceof Command.ClosedTimestamp);
    }
    fixture.pass(STEP);
    assertFalse(fixture.take(KeysMigrated.class).getFirst().floor().isBefore(cutoff));
  }

  /// A map in which this shard has received the keys before `c`.
  private ShardMap merged() {
    var made =
        new Migrations.Made(new ShardId(9), KeyRange.of(Key.EMPTY, Key.utf8("c")), fixture.clock());
    return ShardMap.of(1, LAYOUT.map().all(), new Migrations(1, List.of(made), Optional.empty()));
  }

  /// The rebuild may have lost the end of the next plan too.
  @Test
  void theFloorOfALostMergeWaitsForTheNextPlanAndSurvivesItsLeader() {
    logPlan();
    rebuild();
    Timestamp closed = fixture.shardState().closedTimestamp();
    ShardMap planned = merged().planning(PLANNED.migrations().plan().orElseThrow());
    record(planned, 5);
    for (int leader = 0; leader < 2; leader++) {
      fixture.pass(STEP);
      fixture.pass(STEP);
      assertEquals(planned.migrations(), fixture.shardState().ownership().migrations());
      assertEquals(closed, fixture.shardState().closedTimestamp());
      fixture.restart();
      fixture.pass(3_000_000);
      record(planned, 5);
    }
    fixture.pass(STEP);
    Timestamp present = fixture.clock();
    acceptPiece(PEER);
    assertFalse(accepts("a"));
    fixture.pass(STEP);
    assertFalse(fixture.shardState().closedTimestamp().isBefore(present));
    assertTrue(accepts("a"));
  }

  /// The lost log may have committed the transaction, and the target then has its write.
  @Test
  void aTransactionFromBeforeALostMigrationIsForgottenAndNotAborted() {
    rebuild();
    TxnPart resent = fixture.part(fixture.txn(), List.of(), put("h", "1"));
    record(PLANNED.ceded(resent.txn().begin()), 5);
    fixture.pass(1_000_000);
    assertForgotten(resent);
    assertTrue(accepts("a"));
  }

  /// N21: other members had replaced this leader, and handed off the keys without its last entry.
  /// No client may learn of that commit, since the target lacks its write.
  @Test
  void aCommitThatOnlyTheSurvivorHadIsNotReportedOnceItsKeysHaveMoved() {
    TxnPart part = fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("h", "1"));
    fixture.prepare(part);
    fixture.sent.clear();
    rebuild();
    assertEquals(List.of(), fixture.votes());

    record(PLANNED.ceded(Timestamp.ZERO), 5);
    fixture.pass(1_000_000);
    assertForgotten(part);
  }

  @Test
  void aVoteThatOnlyTheSurvivorHadIsNotReportedOnceItsKeysHaveMoved() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("h", "1"));
    fixture.prepare(part);
    rebuild();
    record(PLANNED.ceded(Timestamp.ZERO), 5);
    fixture.pass(1_000_000);
    assertForgotten(part);
  }

  /// Until the survivor leads again, the entry is unapplied, and its single vote would count as a
  /// majority.
  @Test
  void aRestartedSurvivorReportsNoVoteBeforeItLeads() {
    TxnPart part = fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("h", "1"));
    fixture.prepare(part);
    rebuild();
    fixture.restart();
    fixture.prepare(part);
    assertEquals(List.of(), fixture.votes());

    record(PLANNED.ceded(Timestamp.ZERO), 5);
    fixture.pass(3_000_000);
    assertForgotten(part);
  }

  /// Two restarted followers hold the entry unapplied, and their votes would be a majority.
  @Test
  void aFollowerReportsNoVoteFromBeforeTheRebuild() {
    TxnPart part = fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("h", "1"));
    fixture.prepare(part);
    fixture.depose();
    var grown =
        new Configuration(
            Configuration.REBUILD_STEP + 1, List.of(PEER, SELF, OTHER_PEER), List.of(PEER, SELF));
    fixture.from(PEER, new PaxosMessage.Members(SHARD, KEYS, 3, grown, PaxosMessage.Wish.KNOW));
    var ballot = new Ballot(Ballot.before(grown.number()).round() + 1, PEER);
    long slot = fixture.log().slotLast() + 1;
    var barrier = new Command.Barrier(ballot, Electorate.EMPTY, Optional.empty());
    fixture.sent.clear();
    fixture.accept(ballot, slot, List.of(new LogEntry(slot, ballot, barrier)));
    assertEquals(ballot, fixture.replica().group().logBallot());
    assertEquals(List.of(), fixture.votes());

    fixture.restart();
    fixture.prepare(part);
    assertEquals(List.of(), fixture.votes());
  }

  /// The survivor was an elector, and the adopted entry has a ballot of the rebuilt configuration.
  @Test
  void aVoteThatASurvivorAdoptsIsNotReported() {
    fixture.follow(PEER, new Electorate(List.of(PEER, SELF)));
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("h", "1"));
    fixture.ask(new ParticipantMessage.PrepareTxn(part, true));
    fixture.sent.clear();
    survive();
    assertTrue(fixture.isPrepared(part.txn()));
    assertEquals(List.of(), fixture.votes());
  }

  /// The restarted leader applies the decision again before the entry that raises the watermark,
  /// and its node lacks the map that shows the migration.
  @Test
  void aLeaderReportsNoOutcomeBeforeItsBarrier() {
    // The key stays in this shard, since discarding it would flush the decision.
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.prepare(part);
    fixture.decide(part.txn(), new Decision.Commit(part.ts()));
    rebuild();
    record(PLANNED.ceded(Timestamp.ZERO), 5);
    fixture.pass(STEP);
    assertEquals(Configuration.REBUILD_STEP + 1, reconfigure());
    fixture.restart();
    fixture.pass(3_000_000);
    assertForgotten(part);
  }

  private void assertForgotten(TxnPart part) {
    fixture.prepare(part);
    assertEquals(
        List.of(new CoordinatorMessage.Status(SHARD, part.txn(), new TxnStatus.Forgotten())),
        fixture.take(CoordinatorMessage.Status.class));
  }

  @Test
  void aShardInDoubtAcknowledgesNoDecision() {
    TxnPart part = fixture.prepared(fixture.txn(), List.of(), put("h", "1"));
    rebuild();
    fixture.decide(part.txn(), new Decision.Commit(fixture.ts(part.txn())));
    fixture.pass(STEP);
    assertFalse(fixture.shardState().prepared().containsKey(part.txn()), "the decision is applied");
    assertEquals(List.of(), fixture.take(CoordinatorMessage.Status.class));

    record(LAYOUT.map(), 5);
    fixture.prepare(part);
    assertEquals(
        new TxnStatus.Settled(new Decision.Commit(fixture.ts(part.txn()))),
        fixture.takeOne(CoordinatorMessage.Status.class).status());
  }

  @Test
  void aSurvivorThatDoesNotLeadReportsNoOutcome() {
    TxnPart part = fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("h", "1"));
    fixture.prepare(part);
    fixture.chooseAll();
    fixture.depose();
    var both = new Configuration(Configuration.REBUILD_STEP, List.of(SELF, PEER), List.of());
    fixture.from(PEER, new PaxosMessage.Members(SHARD, KEYS, 3, both, PaxosMessage.Wish.KNOW));
    fixture.sent.clear();
    fixture.prepare(part);
    assertEquals(List.of(), fixture.take(CoordinatorMessage.Status.class));
    assertEquals(
        Optional.of(part.txn()), fixture.takeOne(CoordinatorMessage.NotLeader.class).txn());
  }

  @Test
  void aRefusedTransactionFromTheFutureDoesNotStopARebuiltShard() {
    TxnId future = new TxnId(fixture.clock().plusMillis(3_600_000), 7, 1, 0);
    fixture.decide(future, LeaderFixture.ABORT);
    rebuild();
    record(PLANNED.ceded(Timestamp.ZERO), 5);
    fixture.pass(4_000_000);
    assertTrue(accepts("a"));
  }

  /// The log of another shard may show a newer map than this node has read from the directory.
  @Test
  void aLaterPlanHidesNoLostMigration() {
    rebuild();
    record(PLANNED, 5);
    fixture.pass(STEP);
    Timestamp cutoff = fixture.clock();
    ShardMap made = alone(PLANNED.ceded(cutoff), 5);
    var keys = KeyRange.of(Key.utf8("c"), Key.utf8("g"));
    ShardMap later =
        made.planning(
            new Migrations.Plan(SHARD, new ShardId(4), keys, LeaderFixture.OTHER_SERVERS));
    logElsewhere(later);
    fixture.from(PEER, new KeysMigrated(SHARD, ELSEWHERE, 1, later, cutoff));
    fixture.pass(1_000_000);
    record(later, 6);
    fixture.pass(1_000_000);
    assertEquals(cutoff, fixture.shardState().watermark());
  }

  private void logElsewhere(ShardMap map) {
    var ballot = new Ballot(9, PEER);
    var barrier = new Command.Barrier(ballot, Electorate.EMPTY, Optional.empty());
    var entries =
        List.of(new LogEntry(1, ballot, barrier), new LogEntry(2, ballot, new Command.Remap(map)));
    fixture.from(
        PEER, new PaxosMessage.Accept(ELSEWHERE, ballot, 1, 0, Ballot.ZERO, entries, 2, 2, 0));
  }

  @Test
  void aRebuiltShardWithAPlanWaitsUntilItsTargetAcceptsAPiece() {
    logPlan();
    rebuild();
    record(PLANNED, 5);
    for (int i = 0; i < 30; i++) {
      fixture.skip(10_000_000);
      fixture.tick();
    }
    assertFalse(accepts("h"));
    assertEquals(PLANNED.migrations(), fixture.shardState().ownership().migrations());

    acceptPiece(PEER);
    assertTrue(accepts("h"));
  }

  /// Orders the next configuration, with the same members, and returns the number that results.
  private int reconfigure() {
    fixture.from(
        PEER, new PaxosMessage.ChangeMembers(SHARD, Configuration.REBUILD_STEP, List.of()));
    fixture.pass(2_000_000);
    return fixture.replica().group().configuration().number();
  }

  @Test
  void aShardInDoubtKeepsItsMembers() {
    logPlan();
    rebuild();
    record(PLANNED, 5);
    assertEquals(Configuration.REBUILD_STEP, reconfigure());
    acceptPiece(PEER);
    assertEquals(Configuration.REBUILD_STEP + 1, reconfigure());
  }

  @Test
  void aStalledSplitLongAfterTheRebuildStopsNoNewLeader() {
    rebuild();
    record(LAYOUT.map(), 5);
    assertEquals(Configuration.REBUILD_STEP + 1, reconfigure());
    record(PLANNED, 6);
    fixture.tick();
    fixture.restart();
    fixture.pass(3_000_000);
    record(PLANNED, 6);
    assertTrue(accepts("h"));
    for (int i = 0; i < 30; i++) {
      fixture.skip(10_000_000);
      fixture.tick();
    }
    assertTrue(
        fixture.shardState().map().orElseThrow().isDissolved(TARGET), "the split is withdrawn");
  }

  @Test
  void cededKeysAreDeletedOnlyAfterTheirLastDecision() {
    fixture.written("h", "1");
    TxnPart part = fixture.prepared(fixture.txn(), List.of(), put("h", "2"));
    Timestamp voted = fixture.ts(part.txn());
    rebuild();
    record(PLANNED.ceded(fixture.clock()), 5);
    fixture.pass(3 * STEP);
    fixture.tick();
    assertEquals(List.of(), fixture.trimmed());
    fixture.commit(part.txn(), voted);
    fixture.pass(3 * STEP);
    assertEquals(1, fixture.trimmed().size());
  }

  @Test
  void theCopyStartsOverWhenTheTargetHasAnotherLeader() {
    fixture.written("h", "1");
    logPlan();
    fixture.prepared(fixture.txn(), List.of(), put("k", "holds the migration up"));
    assertEquals(1, acceptPiece(PEER).piece().rows().size());
    fixture.written("i", "2");
    fixture.skip(4_000_000);
    fixture.tick();
    fixture.skip(4_000_000);
    fixture.tick();
    assertEquals(1, acceptPiece(OTHER_PEER).piece().rows().size());
    fixture.tick();
    assertEquals(2, acceptPiece(OTHER_PEER).piece().rows().size());
  }

  @Test
  void theTargetIsToldUntilTheDirectoryHasRecordedTheMigration() {
    logPlan();
    acceptPiece(PEER);
    fixture.pass(STEP);
    fixture.chooseAll();
    fixture.tick();
    fixture.from(
        PEER, new TargetReply(SHARD, fixture.takeOne(KeysMigrated.class).id(), true, PEER));
    fixture.pass(2_400_000);
    KeysMigrated again = fixture.takeOne(KeysMigrated.class);
    fixture.from(PEER, new TargetReply(SHARD, again.id(), true, PEER));

    fixture.learn(again.map());
    fixture.pass(5_000_000);
    assertEquals(List.of(), fixture.take(KeysMigrated.class));
  }

  /// Rebuilds the shard from a deposed leader that alone has logged the migration. The other
  /// members may have copied more.
  private void rebuildWithUnchosenMigration() {
    fixture.written("h", "1");
    logPlan();
    acceptPiece(PEER);
    fixture.pass(STEP);
    rebuild();
    assertTrue(fixture.shardState().ownership().lacks(KEYS));
  }

  /// The lost members may have committed the transaction, and the target then has its write.
  @Test
  void anUnchosenMigrationGetsALaterCutoff() {
    rebuildWithUnchosenMigration();
    TxnPart resent = fixture.part(fixture.txn(), List.of(), put("h", "2"));
    record(PLANNED, 5);
    fixture.pass(10 * STEP);
    assertTrue(acceptPiece(PEER).piece().horizon().isAfter(resent.txn().begin()));
    fixture.pass(STEP);
    KeysMigrated told = fixture.takeOne(KeysMigrated.class);
    assertEquals(Optional.of(SHARD), told.map().ownerAt(Key.utf8("h"), resent.txn().begin()));
    fixture.from(PEER, new TargetReply(SHARD, told.id(), true, PEER));
    assertFalse(accepts("a"));
    assertEquals(PLANNED.migrations(), fixture.replica().group().map().migrations());

    record(told.map(), 6);
    fixture.pass(2_000_000);
    assertForgotten(resent);
    assertTrue(accepts("a"));
  }

  @Test
  void aCancellationFreesTheKeysThatAnUnchosenMigrationLeaves() {
    rebuildWithUnchosenMigration();
    TxnPart resent = fixture.part(fixture.txn(), List.of(), put("h", "2"));
    record(cancelled(), 5);
    assertEquals(Optional.empty(), fixture.replica().participant().confirmedMap());
    assertFalse(accepts("a"));

    fixture.pass(1_500_000);
    for (ShardMap told :
        List.of(fixture.takeOne(KeysMigrated.class).map(), fixture.replica().group().map())) {
      assertEquals(Optional.of(SHARD), told.ownerAt(Key.utf8("h"), resent.txn().begin()));
    }
    assertForgotten(resent);
    assertTrue(accepts("a"));
  }

  @Test
  void theDirectoryOverrulesTheSurvivorsEndOfAPlan() {
    rebuildWithUnchosenMigration();
    record(PLANNED.withdrawn(), 5);
    fixture.pass(1_000_000);
    assertTrue(fixture.shardState().latest(Key.utf8("h")).orElseThrow().value().isPresent());
    assertTrue(accepts("h"));
  }

  @Test
  void noKeysAreCededOnAnOldAnswerOfTheTarget() {
    fixture.written("h", "1");
    TxnPart part = fixture.prepared(fixture.txn(), List.of(), put("k", "1"));
    logPlan();
    acceptPiece(PEER);
    fixture.pass(1_500_000);
    fixture.from(
        PEER,
        new Decided(
            SHARD,
            part.txn(),
            new Decision.Abort(AbortReason.of(AbortReason.Kind.RECOVERED, "a test"))));
    fixture.pass(3 * STEP);
    assertFalse(fixture.shardState().ownership().lacks(KEYS));
    acceptPiece(OTHER_PEER);
    fixture.tick();
    assertEquals(1, acceptPiece(OTHER_PEER).piece().rows().size());
  }

  /// N9: a replica with partial state cannot lead without the log entries up to its newest rows.
  /// Rebuilding from it would stop the shard.
  @Test
  void aStateInPiecesNeedsTheLogThatCompletesIt() {
    fixture.shardState().markPartialUntil(fixture.log().slotLast());
    assertEquals(Optional.empty(), fixture.replica().obstacleToLeading());
    fixture.shardState().markPartialUntil(fixture.log().slotLast() + 1);
    assertTrue(fixture.replica().obstacleToLeading().isPresent());
  }

  /// A withdrawal does not dissolve a target that has keys of its own. If it had already taken
  /// over, two shards would serve the merged keys.
  @Test
  void aMergeIsNotCancelledUntilTheTargetShowsThatItHasNotTakenTheKeys() {
    KeyRange all = LAYOUT.map().find(SHARD).orElseThrow().range();
    ShardMap merging =
        LAYOUT
            .map()
            .planning(
                new Migrations.Plan(
                    SHARD, ELSEWHERE, all, List.of(), Migrations.Withdrawal.REQUESTED));
    rebuild();
    record(merging, 5);
    fixture.pass(3_000_000);
    assertEquals(merging.migrations(), fixture.shardState().ownership().migrations());
    assertFalse(accepts("h"));

    acceptPiece(PEER);
    fixture.pass(3 * STEP);
    assertTrue(fixture.shardState().ownership().migrations().last().orElseThrow().isWithdrawal());
    assertTrue(accepts("h"));
  }

  @Test
  void aSplitIsCancelledAlthoughItsTargetDoesNotAnswer() {
    cancelInDoubt();
    record(PLANNED.withdrawn(), 6);
    assertTrue(accepts("h"));
  }

  /// The target has the keys, and its report reaches the directory before the withdrawal.
  @Test
  void aShardThatCancelsInDoubtTakesNoWriteBeforeTheDirectoryAgrees() {
    cancelInDoubt();
    assertFalse(accepts("h"));
    record(PLANNED.ceded(fixture.clock()), 6);
    fixture.pass(3_000_000);
    assertFalse(accepts("h"));
    assertTrue(accepts("a"));
  }

  private void cancelInDoubt() {
    logPlan();
    rebuild();
    record(cancelled(), 5);
    fixture.pass(3_000_000);
    assertTrue(fixture.shardState().map().orElseThrow().isDissolved(TARGET));
  }

  private void logWithdrawal() {
    logPlan();
    fixture.learn(cancelled());
    fixture.pass(STEP);
  }

  private static ShardMap cancelled() {
    return ShardMap.of(
        4, PLANNED.all(), PLANNED.migrations().with(Migrations.Withdrawal.REQUESTED));
  }

  /// Rebuilds the shard from a deposed leader that alone has logged the withdrawal. The other
  /// members may have handed off the keys.
  private void rebuildWithUnchosenWithdrawal() {
    logWithdrawal();
    rebuild();
    assertTrue(fixture.shardState().map().orElseThrow().isDissolved(TARGET));
  }

  private boolean reportsWithdrawal() {
    return fixture
        .replica()
        .participant()
        .reportedMap()
        .filter(m -> m.isDissolved(TARGET))
        .isPresent();
  }

  @Test
  void anUnchosenWithdrawalErasesNoTarget() {
    rebuildWithUnchosenWithdrawal();
    assertFalse(reportsWithdrawal());
    record(PLANNED, 5);
    fixture.pass(3_000_000);
    assertFalse(reportsWithdrawal());
    assertFalse(fixture.replica().group().map().isDissolved(TARGET));

    record(PLANNED.ceded(fixture.clock()), 6);
    fixture.pass(3_000_000);
    assertFalse(accepts("h"));
    assertTrue(accepts("a"));
  }

  /// A restarted server ticks before it has read its stored map, and erases any target that it
  /// considers dissolved.
  @Test
  void anOverruledWithdrawalErasesNoTargetAfterARestart() {
    rebuildWithUnchosenWithdrawal();
    fixture.skip(100_000_000);
    fixture.tick(); // Flushes the withdrawal.
    record(PLANNED.ceded(Timestamp.ZERO), 6);
    fixture.pass(STEP);
    assertEquals(Configuration.REBUILD_STEP + 1, reconfigure());

    fixture.restart();
    assertTrue(fixture.shardState().map().orElseThrow().isDissolved(TARGET));
    assertFalse(fixture.replica().group().map().isDissolved(TARGET));
  }

  @Test
  void anUnchosenWithdrawalCountsOnceTheTargetAcceptsAPiece() {
    rebuildWithUnchosenWithdrawal();
    fixture.sent.clear();
    record(PLANNED, 5);
    fixture.pass(2 * STEP);
    assertEquals(List.of(), acceptPiece(PEER).piece().rows());
    assertTrue(reportsWithdrawal());
    assertTrue(accepts("h"));
  }

  @Test
  void anUnchosenWithdrawalCountsOnceTheSplitIsCancelledAgain() {
    rebuildWithUnchosenWithdrawal();
    record(cancelled(), 5);
    assertTrue(reportsWithdrawal());
  }

  /// The target may be erased already, and could never answer.
  @Test
  void aWithdrawalFromBeforeTheRebuildNeedsNoAnswer() {
    logWithdrawal();
    fixture.chooseAll();
    rebuild();
    record(PLANNED, 5);
    assertTrue(reportsWithdrawal());
  }

  /// The cancellation came too late, and the directory has since recorded the migration.
  @Test
  void anOldMapCancelsNoSplit() {
    logPlan();
    rebuild();
    fixture.learn(
        ShardMap.of(4, PLANNED.all(), PLANNED.migrations().with(Migrations.Withdrawal.REQUESTED)));
    fixture.pass(1_000_000);
    assertEquals(PLANNED.migrations(), fixture.shardState().ownership().migrations());
    ShardMap made = PLANNED.ceded(fixture.clock());
    record(made, 5);
    fixture.pass(1_000_000);
    assertEquals(made.migrations(), fixture.shardState().ownership().migrations());
  }

  /// The fixture's shard owns the first keys and cannot be a merge target, so the map of another
  /// migration substitutes for a merge.
  @Test
  void noKeysAreInheritedBeforeALostMigrationIsLogged() {
    rebuild();
    Timestamp cutoff = fixture.clock();
    ShardMap made = PLANNED.ceded(cutoff);
    var next =
        new Migrations.Plan(ELSEWHERE, new ShardId(4), KeyRange.from(Key.utf8("t")), List.of(PEER));
    var ceded = new KeysMigrated(SHARD, ELSEWHERE, 1, made.planning(next).ceded(cutoff), cutoff);
    fixture.from(PEER, ceded);
    record(made, 5);
    fixture.from(PEER, ceded);
    fixture.pass(1_000_000);
    assertEquals(cutoff, fixture.shardState().watermark());
    assertEquals(made.migrations(), fixture.shardState().ownership().migrations());
  }

  /// A rebuilt source shard would take the answer as proof that it still owns the keys.
  @Test
  void aRebuiltTargetAcceptsNoPieceOfKeysThatItMayOwn() {
    // The fixture's shard owns the first keys, so `planning` would refuse it as a target.
    var plan =
        new Migrations.Plan(ELSEWHERE, SHARD, KeyRange.of(Key.utf8("m"), Key.utf8("t")), List.of());
    ShardMap planned =
        ShardMap.of(1, LAYOUT.map().all(), new Migrations(0, List.of(), Optional.of(plan)));
    fixture.learn(planned);
    fixture.tick();
    fixture.chooseAll();
    var piece = new CopyKeys(SHARD, ELSEWHERE, 1, 0, new Command.Import(List.of(), Timestamp.ZERO));
    rebuild();
    assertTrue(fixture.take(TargetReply.class).stream().noneMatch(TargetReply::isDone));
    fixture.from(PEER, piece);
    assertFalse(fixture.takeOne(TargetReply.class).isDone());

    record(planned.withdrawn(), 5);
    fixture.from(PEER, piece);
    assertFalse(fixture.takeOne(TargetReply.class).isDone());
  }

  /// The target may have copies of lost commits, which the survivor's older versions do not
  /// replace.
  @Test
  void aCopyFromBeforeTheRebuildIsWithdrawnAndNotFinished() {
    logPlan();
    rebuild();
    record(PLANNED, 5);
    fixture.pass(3_000_000);
    acceptPiece(PEER);
    fixture.pass(3 * STEP);
    assertTrue(fixture.shardState().map().orElseThrow().isDissolved(TARGET));
    assertTrue(accepts("h"));
  }
}
