package meridian.participant.vote;

import static meridian.participant.LeaderFixture.ABORT;
import static meridian.participant.LeaderFixture.COORDINATOR;
import static meridian.participant.LeaderFixture.ELSEWHERE;
import static meridian.participant.LeaderFixture.PEER;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.commit.CoordinatorMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lane;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.UserSpace;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.DiskSpaceLevel;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.program.Inputs;
import meridian.simulate.kernel.ExhaustiveChoices;
import org.junit.jupiter.api.Test;

/// Tests how a leader votes (rules L1, L2, L5, L8, K1). [WaitDieTest] covers lock waits, and
/// [ValidationTest] the validation of reads.
class VotingTest {
  private final LeaderFixture fixture = new LeaderFixture();

  // ---- L1: one vote

  /// L1: any number of resends yields one entry with one timestamp, so a retry cannot change the
  /// outcome.
  @Test
  void aResendGetsTheRecordedVoteAndNeverASecondOne() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          LeaderFixture fixture = new LeaderFixture();
          TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
          fixture.prepare(part);
          Command vote = fixture.about(part.txn()).getFirst();
          for (int i = 0; i < 3; i++) {
            switch (given.index(4)) {
              case 0 -> fixture.chooseAll();
              case 1 -> fixture.decide(part.txn(), new Decision.Commit(fixture.ts(part.txn())));
              case 2 -> fixture.written("b", "moves the clocks on");
              default -> {
                fixture.depose();
                fixture.leadAgain();
              }
            }
            fixture.prepare(part);
          }
          assertEquals(vote, fixture.about(part.txn()).getFirst());
          assertTrue(
              fixture.about(part.txn()).stream()
                  .skip(1)
                  .allMatch(Command.Decide.class::isInstance));
          assertTrue(fixture.about(part.txn()).size() <= 2);
        });
  }

  @Test
  void aResendIsAnsweredWithWhatIsAcceptedAndOnceChosenWithAProof() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.prepare(part);
    List<CoordinatorMessage.Vote> first = fixture.votes();
    fixture.prepare(part);
    assertEquals(first, fixture.votes());

    fixture.chooseAll();
    fixture.prepare(part);
    assertTrue(fixture.votes().isEmpty());
    var status = fixture.takeOne(CoordinatorMessage.Status.class);
    assertEquals(fixture.preparedStatus(part.txn(), Inputs.NONE), status.status());
  }

  /// L7: two different transactions with the same id must not share a vote.
  @Test
  void anIdThatComesWithOtherContentIsNotVotedOn() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.prepare(part);
    fixture.votes();
    fixture.prepare(fixture.part(part.txn(), List.of(), put("a", "2")));

    assertTrue(fixture.votes().isEmpty());
    fixture.takeOne(CoordinatorMessage.Busy.class);
    assertEquals(1, fixture.about(part.txn()).size());
  }

  /// L9: a coordinator with a different map must not write keys to a shard that does not serve
  /// them.
  @Test
  void aPartWithKeysOfAnotherShardIsRefused() {
    List<TxnPart> foreign =
        List.of(
            fixture.part(fixture.txn(), List.of(), put("a", "1"), put("m", "1")),
            fixture.part(
                fixture.txn(),
                List.of(new Observed(KeyRange.of(Key.utf8("a"), Key.utf8("z")), 1)),
                put("a", "1")));
    for (TxnPart part : foreign) {
      fixture.prepare(part);
      fixture.chooseAll();
      assertInstanceOf(Command.Fence.class, fixture.about(part.txn()).getFirst());
    }
  }

  @Test
  void aPartThatDoesNotHaveTheHashItCarriesIsNotVotedOn() {
    TxnPart good = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    TxnPart bad =
        new TxnPart(
            good.txn(),
            good.shard(),
            good.ts(),
            good.deadline(),
            good.coordinator(),
            good.participants(),
            good.isolation(),
            good.snapshot(),
            good.reads(),
            List.of(put("a", "2")),
            List.of(),
            good.hash(),
            List.of(),
            Optional.empty());
    fixture.prepare(bad);
    fixture.takeOne(CoordinatorMessage.Busy.class);
    assertTrue(fixture.about(good.txn()).isEmpty());
  }

  /// The hash covers content alone: the same transaction through another coordinator is a resend.
  @Test
  void theSameTransactionThroughAnotherCoordinatorIsAResendAndKeepsItsTimestamp() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.prepare(part);
    fixture.votes();
    TxnPart again =
        TxnPart.of(
            part.txn(),
            SHARD,
            part.ts().plusMillis(100),
            part.deadline().plusMillis(100),
            PEER,
            part.participants(),
            part.reads(),
            part.writes());
    fixture.prepare(again);

    assertEquals(
        List.of(new CoordinatorMessage.Choice.Yes(part.ts())),
        fixture.votes().stream().map(CoordinatorMessage.Vote::choice).toList());
    assertEquals(1, fixture.about(part.txn()).size());
  }

  // ---- L5: refusals

  /// L5: a NO counts only once it is chosen, so it is reported as an accepted entry, like a YES.
  @Test
  void aRefusalIsInTheLogAndIsReportedOnlyAsAnAcceptedEntry() {
    fixture.prepared(fixture.txn(), List.of(), put("a", "1"));
    fixture.sent.clear();
    TxnId young = fixture.txn();
    fixture.prepare(fixture.part(young, List.of(), put("a", "2")));

    assertEquals(AbortReason.Kind.LOCK_CONFLICT, fixture.refusal(young).orElseThrow().kind());
    List<CoordinatorMessage.Vote> votes = fixture.votes();
    assertEquals(1, votes.size());
    assertEquals(fixture.log().slotLast(), votes.getFirst().slot());
    assertTrue(votes.getFirst().choice() instanceof CoordinatorMessage.Choice.No);
    assertTrue(
        fixture.take(CoordinatorMessage.Status.class).isEmpty(), "shown before it is chosen");
    assertTrue(fixture.disk.slotLast() >= votes.getFirst().slot(), "told before it is durable");
  }

  @Test
  void aRefusedTransactionStaysRefusedEvenWhenNothingIsInItsWayAnyMore() {
    TxnId holder = fixture.txn();
    fixture.prepared(holder, List.of(), put("a", "1"));
    TxnPart young = fixture.part(fixture.txn(), List.of(), put("a", "2"));
    fixture.prepare(young);
    fixture.decide(holder, ABORT);
    fixture.chooseAll();
    fixture.prepare(young);
    assertTrue(fixture.refusal(young.txn()).isPresent());
    assertFalse(fixture.isPrepared(young.txn()));
  }

  @Test
  void theReasonOfARefusalNamesTheKeyAndTheHolder() {
    TxnId holder = fixture.txn();
    fixture.prepared(holder, List.of(), put("a", "1"));
    TxnId young = fixture.txn();
    fixture.prepare(fixture.part(young, List.of(), put("a", "2")));
    AbortReason reason = fixture.refusal(young).orElseThrow();
    assertEquals(Optional.of(Key.utf8("a")), reason.key());
    assertEquals(Optional.of(holder), reason.holder());
  }

  // ---- K1: timestamps

  @Test
  void aWriteGetsATimestampAboveTheLastVersionOfEveryKeyItWrites() {
    TxnId first = fixture.txn();
    fixture.prepared(first, List.of(), put("a", "1"));
    Timestamp far = fixture.clock().plusMillis(60_000);
    fixture.commit(first, far);
    TxnId second = fixture.txn();
    fixture.prepare(fixture.part(second, List.of(), put("a", "2")));
    assertEquals(far.next(), fixture.ts(second));
    TxnId elsewhere = fixture.txn();
    fixture.prepare(fixture.part(elsewhere, List.of(), put("b", "2")));
    assertTrue(fixture.ts(elsewhere).isBefore(far), "another key is not held up");
  }

  @Test
  void aPushedVoteStaysInItsLaneOrIsRefused() {
    TxnId first = fixture.txn();
    fixture.prepared(first, List.of(), put("a", "1"), put("b", "1"));
    Timestamp far = fixture.clock().plusMillis(60_000);
    fixture.commit(first, far);
    TxnId second = fixture.txn();
    Lane lane = Lane.of(7, far.plusMillis(1));
    fixture.prepare(fixture.part(second, List.of(), put("a", "2")).in(lane));
    assertEquals(lane.roundUp(far.next()), fixture.ts(second));
    TxnId late = fixture.txn();
    fixture.prepare(fixture.part(late, List.of(), put("b", "2")).in(Lane.of(8, far)));
    assertEquals(Optional.of(Voter.LANE_ENDED), fixture.refusal(late));
  }

  /// K1: a read that found no value must also be ordered before a later write of that key.
  @Test
  void aWriteGetsATimestampAboveEveryCommittedReaderOfItsKeyOrOfARangeAroundIt() {
    for (Observed read : List.of(fixture.sees("e"), fixture.sees("d", "f"))) {
      LeaderFixture fixture = new LeaderFixture();
      TxnId reader = fixture.txn();
      fixture.prepared(reader, List.of(read));
      Timestamp far = fixture.clock().plusMillis(60_000);
      fixture.commit(reader, far);
      TxnId writer = fixture.txn();
      fixture.prepare(fixture.part(writer, List.of(), put("e", "1")));
      assertEquals(far.next(), fixture.ts(writer));
    }
  }

  @Test
  void aReaderGetsATimestampAboveTheVersionsItHasSeen() {
    TxnId first = fixture.txn();
    fixture.prepared(first, List.of(), put("a", "1"));
    Timestamp far = fixture.clock().plusMillis(60_000);
    fixture.commit(first, far);
    TxnId reader = fixture.txn();
    fixture.prepare(fixture.part(reader, List.of(fixture.sees("a"))));
    assertTrue(fixture.ts(reader).isAfter(far));
  }

  /// B4: a new leader does not know about earlier reads, so it votes above every timestamp in its
  /// log.
  @Test
  void aNewLeaderStartsAboveEveryTimestampInItsLog() {
    TxnId reader = fixture.txn();
    fixture.prepared(reader, List.of(fixture.sees("e")));
    Timestamp far = fixture.clock().plusMillis(60_000);
    fixture.decide(reader, new Decision.Commit(far));
    fixture.depose();
    fixture.leadAgain();
    TxnId writer = fixture.txn();
    fixture.prepare(fixture.part(writer, List.of(), put("e", "1")));
    assertTrue(fixture.ts(writer).isAfter(far));
  }

  @Test
  void aTimestampTooFarAheadOfTheClockIsRefused() {
    TxnId txn = fixture.txn();
    TxnPart part =
        TxnPart.of(
            txn,
            SHARD,
            fixture.clock().plusMillis(Settings.DEFAULT.aheadMillisMax() + 2),
            fixture.clock().plusMillis(60_000),
            COORDINATOR,
            List.of(SHARD, ELSEWHERE),
            List.of(),
            List.of(put("a", "1")));
    fixture.prepare(part);
    assertEquals(AbortReason.Kind.CLOCK_SKEW, fixture.refusal(txn).orElseThrow().kind());
  }

  // ---- L8: one phase

  /// L8: a resent one-phase commit must not be applied twice.
  @Test
  void aTransactionOfOneShardThatIsAskedAgainReturnsTheRecordedTimestampAndHappensOnce() {
    TxnId txn = fixture.txn();
    TxnPart part = fixture.part(txn, List.of(SHARD), List.of(), new Write.Add(Key.utf8("k"), 5));
    fixture.prepare(part);
    Timestamp ts = ((Command.OnePhase) fixture.about(txn).getFirst()).ts();
    var done = new CoordinatorMessage.Choice.Done(ts);
    assertEquals(List.of(done), fixture.votes().stream().map(v -> v.choice()).toList());
    fixture.prepare(part);
    assertEquals(List.of(done), fixture.votes().stream().map(v -> v.choice()).toList());

    fixture.chooseAll();
    fixture.prepare(part);
    assertEquals(
        new TxnStatus.Settled(new Decision.Commit(ts)),
        fixture.takeOne(CoordinatorMessage.Status.class).status());
    assertEquals(1, fixture.about(txn).size());
    assertEquals(
        5,
        fixture
            .shardState()
            .latest(Key.utf8("k"))
            .orElseThrow()
            .value()
            .orElseThrow()
            .asNumber()
            .orElseThrow());
  }

  @Test
  void anAdditionThatCannotBeMadeIsRefused() {
    fixture.written("k", "no number");
    fixture.written("l", Long.toString(Long.MAX_VALUE));
    for (String key : List.of("k", "l")) {
      TxnId txn = fixture.txn();
      fixture.prepare(
          fixture.part(txn, List.of(SHARD), List.of(), new Write.Add(Key.utf8(key), 1)));
      assertEquals(AbortReason.Kind.INVALID, fixture.refusal(txn).orElseThrow().kind());
    }
  }

  // ---- who may vote

  @Test
  void areplicaThatDoesNotLeadSaysWhoDoesAndVotesOnNothing() {
    fixture.depose();
    TxnId txn = fixture.txn();
    fixture.prepare(fixture.part(txn, List.of(), put("a", "1")));
    assertEquals(
        LeaderFixture.PEER, fixture.takeOne(CoordinatorMessage.NotLeader.class).ballot().leader());
    assertTrue(fixture.about(txn).isEmpty());
  }

  /// C5: any replica that holds the entry answers a resend with its vote, whether or not it leads.
  @Test
  void aReplicaThatHasTheEntryAnswersWithItsVoteForItEvenWhenItLeadsNoMore() {
    TxnPart part = fixture.part(fixture.txn(), List.of(), put("a", "1"));
    fixture.prepare(part);
    List<CoordinatorMessage.Vote> votes = fixture.votes();
    fixture.depose();
    fixture.prepare(part);
    assertEquals(votes, fixture.votes());
  }

  /// F1: deletions are still accepted, since they free space.
  @Test
  void aFullDiskTakesNothingButDeletionsAndNamesItself() {
    fixture.prepared(fixture.txn(), List.of(), put("b", "1"));
    fixture.replica().replica().room(DiskSpaceLevel.SCARCE);
    TxnId refused = fixture.txn();
    fixture.prepare(
        fixture.part(refused, List.of(), new Write.Delete(Key.utf8("a")), put("b", "2")));
    AbortReason reason = fixture.refusal(refused).orElseThrow();
    assertEquals(AbortReason.Kind.OVERLOADED, reason.kind());
    assertTrue(reason.detail().contains("the disk of " + LeaderFixture.SELF), reason::detail);
    fixture.prepared(fixture.txn(), List.of(), new Write.Delete(Key.utf8("c")));

    fixture.replica().replica().room(DiskSpaceLevel.ENOUGH);
    fixture.prepared(fixture.txn(), List.of(), put("d", "1"));
  }

  @Test
  void aFullDiskTakesLimitedBookkeeping() {
    Key receipt = UserSpace.RECEIPTS.key("ada", "r");
    int bytes = FullDiskPolicy.BOOKKEEPING_BYTES_MAX - receipt.size();
    var shard = new ShardId(1);
    assertTrue(
        FullDiskPolicy.admits(shard, List.of(new Write.Put(receipt, Value.wrap(new byte[bytes])))));
    assertFalse(
        FullDiskPolicy.admits(
            shard, List.of(new Write.Put(receipt, Value.wrap(new byte[bytes + 1])))));
    assertFalse(
        FullDiskPolicy.admits(shard, List.of(put("a", "1"), new Write.Put(receipt, Value.EMPTY))));
  }

  @Test
  void aFullDiskTakesTheDefinitionsOfACreatedDatabaseButNotItsRows() {
    Predicate<String> admits =
        hex -> {
          Key key = Key.wrap(HexFormat.of().parseHex("73716c13fb" + hex));
          return FullDiskPolicy.admits(
              new ShardId(1), List.of(new Write.Put(key, Value.number(1))));
        };
    assertTrue(admits.test("1507" + "1400"));
    assertTrue(admits.test("160100" + "150300"));
    assertFalse(admits.test("1507" + "150315011501"));
    assertFalse(admits.test("1c"));
  }

  @Test
  void tooMuchUnderWayChangesNothingAndSaysWhenToComeBack() {
    LeaderFixture behind = new LeaderFixture(SCARCE);
    for (int i = 0; i <= SCARCE.unappliedMax(); i++) {
      behind.prepare(behind.part(behind.txn(), List.of(), put("a" + i, "1")));
    }
    refusesForNow(behind, "b", "in progress");
    behind.chooseAll();
    behind.prepared(behind.txn(), List.of(), put("b", "1"));

    LeaderFixture queued = new LeaderFixture(SCARCE);
    TxnId oldest = queued.txn();
    TxnId older = queued.txn();
    queued.prepared(queued.txn(), List.of(), put("b", "1"), put("c", "1"));
    queued.prepare(queued.part(older, List.of(), put("c", "2")));
    refusesForNow(queued, oldest, "b", "wait");
  }

  /// Limits of one waiting transaction and three unapplied entries.
  private static final Settings SCARCE =
      Settings.builder().closedLagMillis(500).waitersMax(1).unappliedMax(3).build();

  private static void refusesForNow(LeaderFixture fixture, String key, String why) {
    refusesForNow(fixture, fixture.txn(), key, why);
  }

  private static void refusesForNow(LeaderFixture fixture, TxnId txn, String key, String why) {
    fixture.take(CoordinatorMessage.Busy.class);
    fixture.prepare(fixture.part(txn, List.of(), put(key, "2")));
    CoordinatorMessage.Busy busy = fixture.takeOne(CoordinatorMessage.Busy.class);
    assertTrue(busy.retryAfterMicros() > 0);
    assertTrue(busy.why().contains(why), busy::why);
    assertTrue(fixture.about(txn).isEmpty());
  }

  /// Undecided parts belong to the shard metadata, which must fit into one message to a follower.
  @Test
  void whatIsUndecidedInAShardIsBoundedUnlessOneAloneIsLarger() {
    TxnPart first = large("a");
    fixture.prepare(first);
    assertTrue(fixture.isPrepared(first.txn()));
    fixture.take(CoordinatorMessage.Busy.class);
    TxnPart second = large("b");
    fixture.prepare(second);
    assertEquals(List.of(), fixture.about(second.txn()));
    assertEquals(
        List.of(second.txn()),
        fixture.take(CoordinatorMessage.Busy.class).stream().map(m -> m.txn()).toList());

    fixture.chooseAll();
    fixture.decide(first.txn(), ABORT);
    fixture.prepare(second);
    assertTrue(fixture.isPrepared(second.txn()));
  }

  private TxnPart large(String prefix) {
    String value = "v".repeat(1 << 20);
    Write[] writes = new Write[7];
    for (int i = 0; i < writes.length; i++) {
      writes[i] = put(prefix + i, value);
    }
    return fixture.part(fixture.txn(), List.of(), writes);
  }
}
