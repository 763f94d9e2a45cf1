package meridian.state;

import static meridian.participant.LeaderFixture.ABORT;
import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.commit.TxnStatus;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.paxos.ServerMessage;
import org.junit.jupiter.api.Test;

/// Tests when a shard discards old outcomes and collects old versions (rules G3, G5).
class OutcomePrunerTest {
  private static final List<ShardId> BOTH = List.of(SHARD, ELSEWHERE);

  private static final long HOUR_MICROS = 3_600_000_000L;

  private static final Settings FORGETFUL =
      Settings.builder()
          .outcomeMillis(5_000)
          .collectMicros(1_000_000)
          .closedLagMillis(500)
          .snapshotMillis(1_000)
          .waitersMax(10)
          .unappliedMax(1_000)
          .build();

  /// Settings that discard outcomes after five seconds, but keep snapshots for 90 seconds.
  private static final Settings REMEMBERING =
      Settings.builder()
          .outcomeMillis(5_000)
          .collectMicros(1_000_000)
          .closedLagMillis(500)
          .waitersMax(10)
          .unappliedMax(1_000)
          .build();

  /// Returns a leader that discards outcomes after five seconds, and has decided one transaction.
  /// Stores its id in `txn[0]`.
  private LeaderFixture forgetful(Decision how, TxnId[] txn) {
    LeaderFixture fixture = new LeaderFixture(FORGETFUL);
    txn[0] = fixture.txn();
    fixture.prepared(txn[0], List.of(), put("a", "1"));
    fixture.decide(
        txn[0], how instanceof Decision.Commit ? new Decision.Commit(fixture.ts(txn[0])) : how);
    fixture.chooseAll();
    return fixture;
  }

  private static void settle(LeaderFixture fixture, long micros) {
    for (int i = 0; i < 4; i++) {
      fixture.pass(micros / 4);
      fixture.chooseAll();
    }
  }

  /// G3: a participant that still holds the transaction needs its outcome, and could otherwise
  /// decide differently.
  @Test
  void anOutcomeIsKeptForAsLongAsAnotherParticipantMayAskAndGoesWhenNoneWill() {
    long delayMicros = 200_000_000;
    for (Decision how : List.of(ABORT, new Decision.Commit(Timestamp.MAX))) {
      TxnId[] txn = new TxnId[1];
      LeaderFixture fixture = forgetful(how, txn);

      settle(fixture, 20_000_000);
      assertTrue(
          fixture.shardState().watermark().isAfter(txn[0].begin()), "the watermark did not move");
      assertTrue(
          fixture.shardState().versions().outcome(txn[0]).isPresent(), "forgotten too early");

      fixture.from(
          PEER,
          new ParticipantMessage.Resolved(
              SHARD, ELSEWHERE, new Timestamp(txn[0].begin().packed() - 1), Timestamp.ZERO));
      settle(fixture, delayMicros);
      assertTrue(
          fixture.shardState().versions().outcome(txn[0]).isPresent(), "forgotten too early");

      fixture.from(
          PEER, new ParticipantMessage.Resolved(SHARD, ELSEWHERE, txn[0].begin(), Timestamp.ZERO));
      settle(fixture, 2 * delayMicros);
      assertFalse(fixture.shardState().versions().outcome(txn[0]).isPresent(), "kept for ever");
    }
  }

  @Test
  void belowTheWatermarkAnUnknownTransactionIsForgottenAndNeverPrepared() {
    TxnId[] txn = new TxnId[1];
    LeaderFixture fixture = forgetful(ABORT, txn);
    TxnPart late = fixture.part(fixture.txn(), List.of(), put("b", "1"));
    settle(fixture, 20_000_000);
    fixture.sent.clear();

    fixture.ask(
        new ParticipantMessage.QueryOrFence(SHARD, late.txn(), BOTH, QueryOrFence.COORDINATOR));
    assertEquals(
        new TxnStatus.Forgotten(), fixture.takeOne(CoordinatorMessage.Status.class).status());
    assertTrue(fixture.about(late.txn()).isEmpty());

    fixture.prepare(late);
    fixture.chooseAll();
    assertFalse(fixture.isPrepared(late.txn()));
    assertTrue(fixture.shardState().prepared().isEmpty());
  }

  /// L2: a coordinator may resend a committed transaction after a long pause, and must not be told
  /// that it was refused.
  @Test
  void whatIsAskedForAgainOnceItIsForgottenIsNotCalledRefused() {
    LeaderFixture fixture = new LeaderFixture(FORGETFUL);
    TxnPart part = fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("a", "1"));
    fixture.prepare(part);
    settle(fixture, 20_000_000);
    assertFalse(
        fixture.shardState().versions().outcome(part.txn()).isPresent(), "not forgotten yet");
    fixture.sent.clear();

    fixture.prepare(part);
    assertEquals(
        new TxnStatus.Forgotten(), fixture.takeOne(CoordinatorMessage.Status.class).status());
    assertTrue(fixture.refusal(part.txn()).isEmpty());
  }

  /// L2: nothing is forgotten before the watermark is applied.
  @Test
  void whatBeganBeforeAWatermarkThatIsOnlyLoggedIsRefused() {
    LeaderFixture fixture = new LeaderFixture(FORGETFUL);
    TxnPart late = fixture.part(fixture.txn(), List.of(), put("b", "1"));
    fixture.pass(20_000_000);
    assertTrue(fixture.shardState().watermark().isBefore(late.txn().begin()));
    fixture.prepare(late);
    assertEquals(AbortReason.Kind.TOO_OLD, fixture.refusal(late.txn()).orElseThrow().kind());
  }

  /// Other shards rely on this report to discard their outcomes.
  @Test
  void aShardSaysItIsSettledOnlyUpToItsOldestUndecidedTransaction() {
    LeaderFixture fixture = new LeaderFixture(FORGETFUL);
    TxnId undecided = fixture.txn();
    fixture.prepared(undecided, List.of(), put("a", "1"));
    settle(fixture, 20_000_000);
    assertTrue(fixture.shardState().watermark().isAfter(undecided.begin()));
    assertTrue(fixture.shardState().resolvedThrough().isBefore(undecided.begin()));
    List<ParticipantMessage.Resolved> told = fixture.take(ParticipantMessage.Resolved.class);
    assertFalse(told.isEmpty(), "it said nothing");
    told.forEach(resolved -> assertTrue(resolved.through().isBefore(undecided.begin())));

    fixture.commit(undecided, fixture.ts(undecided));
    assertEquals(fixture.shardState().watermark(), fixture.shardState().resolvedThrough());
  }

  /// A read from before the horizon can no longer be validated against later changes.
  @Test
  void aReadFromBeforeTheHorizonIsRefusedAsTooOld() {
    LeaderFixture fixture = new LeaderFixture(FORGETFUL);
    fixture.written("a", "1");
    var seen = new meridian.model.Observed(fixture.sees("a").range(), 1);
    letPass(fixture, 70_000_000);
    assertTrue(fixture.shardState().horizonSlot() > 1, "the horizon did not move");
    TxnId txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(seen), put("b", "1")));
    assertEquals(AbortReason.Kind.TOO_OLD, fixture.refusal(txn).orElseThrow().kind());
  }

  private static void letPass(LeaderFixture fixture, long micros) {
    for (long passed = 0; passed < micros; passed += 2_000_000) {
      fixture.pass(2_000_000);
      fixture.chooseAll();
    }
  }

  /// A reader's coordinator renews its claim on the snapshot every ten seconds. Without renewals,
  /// the reader counts as gone.
  @Test
  void whatSomebodyIsReadingIsKeptAsLongAsHeSaysSoAndADayAtMost() {
    for (boolean goesOn : new boolean[] {true, false}) {
      LeaderFixture fixture = new LeaderFixture(FORGETFUL);
      var first = fixture.written("a", "1");
      var second = fixture.written("a", "2");
      for (int i = 0; i < 15; i++) {
        fixture.ask(new ParticipantMessage.KeepPast(ShardId.DIRECTORY, first));
        letPass(fixture, 10_000_000);
        assertFalse(
            first.isBefore(fixture.shardState().horizon()), "gone, though somebody reads it");
      }
      for (int hour = 1; goesOn && hour <= 24; hour++) {
        assertFalse(first.isBefore(fixture.shardState().horizon()), "gone after hour " + hour);
        fixture.skip(HOUR_MICROS);
        fixture.ask(new ParticipantMessage.KeepPast(ShardId.DIRECTORY, first));
        letPass(fixture, 10_000_000);
      }
      for (int i = 0; i < 10; i++) {
        if (goesOn) {
          fixture.ask(new ParticipantMessage.KeepPast(ShardId.DIRECTORY, first));
        }
        letPass(fixture, 10_000_000);
      }
      assertFalse(fixture.shardState().horizon().isBefore(second), "kept for nobody");
    }
  }

  @Test
  void whatTheLeaderAloneHasLostIsNotTakenFromOthers() {
    LeaderFixture fixture = new LeaderFixture(REMEMBERING);
    var first = fixture.written("a", "1");
    fixture.shardState().raiseHorizon(fixture.clock());
    letPass(fixture, 20_000_000);
    List<Timestamp> logged = new ArrayList<>();
    for (long slot = fixture.log().slotFirst(); slot <= fixture.log().slotLast(); slot++) {
      if (fixture.log().get(slot).command() instanceof Command.Collect collect) {
        logged.add(collect.horizon());
      }
    }
    assertFalse(logged.isEmpty(), "nothing was collected");
    assertTrue(logged.stream().allMatch(horizon -> horizon.isBefore(first)), logged::toString);
  }

  /// A restarted coordinator has forgotten the reader of the older snapshot, and hears from the
  /// other reader first.
  @Test
  void whatACoordinatorSaysAfterARestartDoesNotTakeBackWhatItSaidBefore() {
    LeaderFixture fixture = new LeaderFixture(FORGETFUL);
    var first = fixture.written("a", "1");
    var second = fixture.written("a", "2");
    for (int i = 0; i < 7; i++) {
      fixture.ask(new ParticipantMessage.KeepPast(ShardId.DIRECTORY, first));
      letPass(fixture, 10_000_000);
    }
    fixture.ask(new ParticipantMessage.KeepPast(ShardId.DIRECTORY, second));
    letPass(fixture, 18_000_000);
    assertFalse(first.isBefore(fixture.shardState().horizon()), "gone, though somebody reads it");
  }

  /// G5: overwritten versions are kept while a snapshot may need them, and older snapshots are
  /// refused. Otherwise reads would show gaps.
  @Test
  void theHorizonStaysBehindEverySnapshotThatMayBeReadAndNoTimestampUpToItIsAboveIt() {
    LeaderFixture fixture = new LeaderFixture(REMEMBERING);
    var first = fixture.written("a", "1");
    var second = fixture.written("a", "2");
    long overwritten = fixture.log().slotLast();
    letPass(fixture, 70_000_000);
    assertTrue(
        fixture.shardState().horizonSlot() < overwritten,
        "a snapshot of 90 seconds ago needs the first");
    assertTrue(fixture.shardState().horizon().isBefore(first));
    letPass(fixture, 30_000_000);
    assertTrue(fixture.shardState().horizonSlot() >= overwritten, "the horizon did not move");
    assertFalse(fixture.shardState().horizon().isBefore(second));
    assertTrue(fixture.shardState().horizon().isBefore(fixture.clock().minusMillis(85_000)));
  }

  @Test
  void aCollectNamesOnlyTheParticipantsOfOldOutcomes() {
    TxnId[] txn = new TxnId[1];
    LeaderFixture fixture = forgetful(ABORT, txn);
    fixture.from(
        PEER,
        new ServerMessage.Settled(
            IntStream.range(0, 1_000)
                .mapToObj(
                    i ->
                        new ServerMessage.Settled.Shard(
                            new ShardId(i), txn[0].begin(), Timestamp.ZERO))
                .toList()));
    settle(fixture, 400_000_000);
    assertEquals(Set.of(ELSEWHERE), fixture.shardState().tables().resolved().keySet());
    assertFalse(fixture.shardState().versions().outcome(txn[0]).isPresent());
  }
}
