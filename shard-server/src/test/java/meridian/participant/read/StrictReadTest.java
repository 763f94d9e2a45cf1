package meridian.participant.read;

import static meridian.participant.LeaderFixture.COORDINATOR;
import static meridian.participant.LeaderFixture.SHARD;
import static meridian.participant.LeaderFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.DiskSpaceLevel;
import meridian.participant.LeaderFixture;
import meridian.participant.group.Settings;
import meridian.paxos.PaxosMessage;
import meridian.simulate.kernel.ExhaustiveChoices;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Reads of one shard (rules K2 and S5).
class StrictReadTest {
  private final LeaderFixture fixture = new LeaderFixture();
  private long ids;

  private void read(Reading.Mode mode, Reading.Range... ranges) {
    fixture.ask(new ParticipantMessage.ReadRequest(SHARD, 3, ++ids, List.of(ranges), mode));
  }

  private static Reading.Range point(String key) {
    return Reading.Range.point(Key.utf8(key));
  }

  private static Reading.Range range(String first, String end, int limit, boolean reverse) {
    return new Reading.Range(KeyRange.of(Key.utf8(first), Key.utf8(end)), limit, reverse);
  }

  private List<CoordinatorMessage.ReadReply> replies() {
    return fixture.take(CoordinatorMessage.ReadReply.class);
  }

  private CoordinatorMessage.ReadReply reply() {
    return fixture.takeOne(CoordinatorMessage.ReadReply.class);
  }

  private static List<String> rows(CoordinatorMessage.ReadReply reply) {
    return reply.pages().stream()
        .flatMap(page -> page.rows().stream())
        .map(row -> row.key() + "=" + row.value().toUtf8())
        .toList();
  }

  @Test
  void aStrictReadIsAnsweredOnlyAfterAMajorityHasConfirmedTheLeaderSinceItBegan() {
    fixture.written("a", "1");
    fixture.confirm();
    read(Reading.Mode.STRICT, point("a"));
    assertEquals(List.of(), replies());
    fixture.confirm();
    var reply = reply();
    assertTrue(reply.strong());
    assertEquals(List.of("a=1"), rows(reply));
  }

  /// If the coordinator confirms the ballot with the followers itself, the leader replies without a
  /// probe and names its ballot. It still waits for conflicting writes.
  @Test
  void aReadThatItsCoordinatorConfirmsIsAnsweredWithTheLeadersBallot() {
    fixture.written("a", "1");
    TxnId writer = fixture.txn();
    fixture.prepare(fixture.part(writer, List.of(), put("b", "1")));
    fixture.sent.clear();
    fixture.ask(witnessed(point("a")));
    var reply = reply();
    assertTrue(reply.strong());
    assertEquals(fixture.ballot(), reply.ballot());
    assertEquals(List.of("a=1"), rows(reply));

    fixture.ask(witnessed(point("b")));
    assertEquals(List.of(), replies(), "something undecided is in the way");
    fixture.chooseAll();
    fixture.decide(writer, new Decision.Commit(fixture.ts(writer)));
    fixture.chooseAll();
    assertEquals(List.of("b=1"), rows(reply()));
  }

  private ParticipantMessage.ReadRequest witnessed(Reading.Range range) {
    return new ParticipantMessage.ReadRequest(
        SHARD, 3, ++ids, List.of(range), Reading.Mode.STRICT, Timestamp.ZERO, true);
  }

  @Test
  void whoIsAskedWhichBallotItHasPromisedSaysSoOnceThatIsDurable() {
    fixture.ask(new ParticipantMessage.WhoLeads(SHARD, 7));
    assertEquals(
        new CoordinatorMessage.PromisedTo(SHARD, 7, fixture.ballot()),
        fixture.takeOne(CoordinatorMessage.PromisedTo.class));
  }

  @Test
  void anAnswerToAnEarlierQuestionDoesNotConfirmALaterRead() {
    fixture.written("a", "1");
    read(Reading.Mode.STRICT, point("a"));
    read(Reading.Mode.STRICT, point("b"));
    fixture.from(
        LeaderFixture.PEER,
        new PaxosMessage.Accepted(SHARD, fixture.ballot(), 0, 1, DiskSpaceLevel.ENOUGH));
    assertEquals(1, replies().size());
    fixture.confirm();
    assertEquals(1, replies().size());
  }

  /// S5: the read waits for every write that may have been acknowledged, or it could miss a commit.
  @Test
  void aStrictReadWaitsForEveryWriteInItsWayThatIsUndecidedOrNotApplied() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          StrictReadTest test = new StrictReadTest();
          LeaderFixture fixture = test.fixture;
          String key = given.pick("a", "b", "c");
          boolean inTheWay = key.equals("b");
          TxnId txn = fixture.txn();
          boolean onePhase = given.flip();
          if (onePhase) {
            fixture.prepare(fixture.part(txn, List.of(SHARD), List.of(), put(key, "1")));
          } else {
            fixture.prepare(fixture.part(txn, List.of(), put(key, "1")));
          }
          test.read(Reading.Mode.STRICT, range("b", "c", 0, false));
          fixture.confirm();
          assertEquals(inTheWay ? 0 : 1, test.replies().size());
          fixture.chooseAll();
          if (!onePhase) {
            assertEquals(0, test.replies().size(), "a prepared write is not waited for");
            fixture.decide(txn, new Decision.Commit(fixture.ts(txn)));
            assertEquals(0, test.replies().size(), "a decision that is not chosen is not enough");
            fixture.chooseAll();
          }
          fixture.pass(1_000);
          fixture.chooseAll();
          List<CoordinatorMessage.ReadReply> answered = test.replies();
          assertEquals(inTheWay ? 1 : 0, answered.size());
          if (inTheWay) {
            assertEquals(List.of("b=1"), rows(answered.getFirst()));
          }
        });
  }

  /// A constantly written key must stay readable.
  @Test
  void aStrictReadOfOneKeyDoesNotWaitForWritersThatCameAfterIt() {
    fixture.written("a", "1");
    read(Reading.Mode.STRICT, point("a"));
    fixture.prepare(fixture.part(fixture.txn(), List.of(), put("a", "2")));
    fixture.confirm();
    var reply = reply();
    assertTrue(reply.strong());
    assertEquals(List.of("a=1"), rows(reply));
  }

  /// A multi-key read could show one write but miss an earlier, acknowledged one. After a timeout
  /// the leader replies anyway, and the commit must validate the read.
  @Test
  void aStrictReadOfSeveralKeysIsServedUnprovedWhereAWriterNeverEnds() {
    fixture.written("a", "1");
    read(Reading.Mode.STRICT, range("a", "c", 0, false));
    fixture.prepare(fixture.part(fixture.txn(), List.of(), put("b", "2")));
    fixture.chooseAll();
    fixture.confirm();
    fixture.pass(900_000);
    fixture.chooseAll();
    assertEquals(List.of(), replies());
    fixture.pass(200_000);
    var reply = reply();
    assertFalse(reply.strong());
    assertEquals(List.of("a=1"), rows(reply));
  }

  /// L6: the leader refuses writers that began after the read, so that they cannot starve it.
  @Test
  void aStrictReadOfSeveralKeysThatWaitsKeepsYoungerWritersAway() {
    TxnId before = fixture.txn();
    TxnId older = fixture.txn();
    TxnId younger = new TxnId(fixture.clock().plusMillis(1), 7, 1_000, 0);
    fixture.prepared(before, List.of(), put("a", "1"));
    read(Reading.Mode.STRICT, range("a", "c", 0, false));
    fixture.prepare(fixture.part(younger, List.of(), put("b", "3")));
    fixture.prepare(fixture.part(older, List.of(), put("b", "2")));
    assertTrue(fixture.refusal(younger).isPresent());
    assertTrue(fixture.isPrepared(older));

    fixture.confirm();
    for (TxnId txn : List.of(before, older)) {
      assertEquals(List.of(), replies());
      fixture.decide(txn, new Decision.Commit(fixture.ts(txn)));
      fixture.chooseAll();
    }
    fixture.pass(1_000);
    fixture.chooseAll();
    var reply = reply();
    assertTrue(reply.strong());
    assertEquals(List.of("a=1", "b=2"), rows(reply));

    TxnId next = younger.nextAttempt();
    fixture.prepare(fixture.part(next, List.of(), put("b", "3")));
    assertTrue(fixture.isPrepared(next), "kept for longer than it is needed");
  }

  @Test
  void aLeaderWithTooManyReadsWaitingSendsTheNextBackAtOnce() {
    LeaderFixture scarce =
        new LeaderFixture(
            Settings.builder().closedLagMillis(500).waitersMax(1).unappliedMax(1_000).build());
    List<Reading.Range> ranges = List.of(point("a"));
    for (long id = 1; id <= 2; id++) {
      scarce.ask(new ParticipantMessage.ReadRequest(SHARD, 3, id, ranges, Reading.Mode.STRICT));
    }
    var refused = scarce.takeOne(CoordinatorMessage.ReadRefused.class);
    assertEquals(2, refused.id());
    scarce.confirm();
    assertEquals(1, scarce.takeOne(CoordinatorMessage.ReadReply.class).id());
  }

  @Test
  void aReaderInTheLogIsInNobodysWay() {
    fixture.prepared(fixture.txn(), List.of(fixture.sees("a")));
    read(Reading.Mode.STRICT, point("a"));
    fixture.confirm();
    assertTrue(reply().strong());
  }

  /// S5: the next leader must not give a later write a timestamp below the versions that the read
  /// returned.
  @Test
  void aStrictReadOfSeveralKeysIsStrongOnlyUnderAChosenClosedTimestamp() {
    fixture.written("a", "1");
    fixture.written("b", "1");
    read(Reading.Mode.STRICT, range("a", "c", 0, false));
    fixture.confirm();
    assertEquals(List.of(), replies(), "nothing tells the next leader");

    fixture.pass(1_000);
    assertTrue(
        fixture.log().get(fixture.log().slotLast()).command() instanceof Command.ClosedTimestamp,
        "nobody logs the limit that is wanted");
    assertEquals(List.of(), replies(), "a limit that is not chosen");

    fixture.chooseAll();
    var reply = reply();
    assertTrue(reply.strong());
    assertEquals(List.of("a=1", "b=1"), rows(reply));
  }

  @Test
  void aDeletionCountsAmongTheVersionsThatMustLieUnderTheLimit() {
    fixture.prepare(
        fixture.part(
            fixture.txn(),
            List.of(SHARD),
            List.of(),
            new meridian.model.Write.Delete(Key.utf8("a"))));
    fixture.chooseAll();
    read(Reading.Mode.STRICT, range("a", "c", 0, false));
    fixture.confirm();
    assertEquals(List.of(), replies());
    fixture.pass(1_000);
    fixture.chooseAll();
    assertTrue(reply().strong());
  }

  /// S7: a read made with a vote reflects the log up to that vote, chosen or not. Only a YES
  /// returns values.
  @Test
  void aVoteThatReadsTellsWhatTheWholeLogHoldsUpToIt() {
    fixture.written("a", "1");
    fixture.prepare(fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("b", "2")));
    fixture.prepared(fixture.txn(), List.of(), put("d", "4"));
    KeyRange free = KeyRange.of(Key.utf8("a"), Key.utf8("d"));
    TxnId txn = fixture.txn();
    fixture.prepare(
        fixture.part(
            txn, List.of(new meridian.model.Observed(free, meridian.model.Observed.AT_VOTE))));
    var read = fixture.takeOne(CoordinatorMessage.ReadAtVote.class);
    assertEquals(txn, read.txn());
    assertEquals(fixture.ballot(), read.ballot());
    assertEquals(
        fixture.votes().stream().filter(v -> v.txn().equals(txn)).findFirst().orElseThrow().slot(),
        read.slot());
    assertEquals(
        List.of("a=1", "b=2"),
        read.pages().getFirst().rows().stream()
            .map(row -> row.key() + "=" + row.value().toUtf8())
            .toList());
    assertEquals(3, read.pages().getFirst().generation());

    // While the reader is prepared, writers of its keys are refused.
    TxnId writer = fixture.txn();
    fixture.prepare(fixture.part(writer, List.of(), put("c", "3")));
    assertTrue(fixture.refusal(writer).isPresent());

    // A reader that conflicts with an undecided write is refused.
    TxnId refused = fixture.txn();
    fixture.prepare(
        fixture.part(
            refused,
            List.of(
                new meridian.model.Observed(
                    KeyRange.point(Key.utf8("d")), meridian.model.Observed.AT_VOTE))));
    assertEquals(0, fixture.take(CoordinatorMessage.ReadAtVote.class).size());
    assertTrue(fixture.refusal(refused).isPresent());
  }

  /// The coordinator combines all participants' rows in one message. It must learn that they do not
  /// fit, instead of waiting for them.
  @Test
  void aVoteThatReadsMoreThanGoesWithItSaysSo() {
    String large = "v".repeat(meridian.model.Limits.PORTABLE_VALUE_BYTES_MAX);
    List<meridian.model.Observed> reads = new java.util.ArrayList<>();
    for (String key : List.of("a", "b", "c", "d")) {
      fixture.written(key, large);
      reads.add(
          new meridian.model.Observed(
              KeyRange.point(Key.utf8(key)), meridian.model.Observed.AT_VOTE));
    }
    fixture.prepare(fixture.part(fixture.txn(), reads.subList(0, 3)));
    var some = fixture.takeOne(CoordinatorMessage.ReadAtVote.class);
    assertEquals(3, some.pages().size());
    assertTrue(some.pages().stream().allMatch(page -> page.rest().isEmpty()));
    fixture.prepare(fixture.part(fixture.txn(), reads));
    var page = fixture.takeOne(CoordinatorMessage.ReadAtVote.class).pages().getFirst();
    assertEquals(List.of(), page.rows());
    assertTrue(page.covered().isEmpty() && page.rest().isPresent());
  }

  /// K2: a write below a closed timestamp would change a snapshot after it was read.
  @Test
  void aClosedTimestampTrailsTheClockAndEveryLaterWriteIsAboveIt() {
    fixture.written("a", "1");
    read(Reading.Mode.STRICT, range("a", "c", 0, false));
    fixture.confirm();
    fixture.pass(2_000_000);
    var limit = (Command.ClosedTimestamp) fixture.log().get(fixture.log().slotLast()).command();
    long lag = Settings.DEFAULT.closedLagMillis();
    assertFalse(limit.limit().isAfter(fixture.clock().minusMillis(lag)));

    TxnId txn = fixture.txn();
    var late = limit.limit().minusMillis(100);
    fixture.prepare(
        meridian.model.TxnPart.of(
            txn,
            SHARD,
            late,
            fixture.clock().plusMillis(9_000),
            COORDINATOR,
            List.of(SHARD, LeaderFixture.ELSEWHERE),
            List.of(),
            List.of(put("b", "1"))));
    assertTrue(fixture.ts(txn).isAfter(limit.limit()));
  }

  @Test
  void aDeposedLeaderAnswersNoStrictReadAndSendsThoseWhoWaitElsewhere() {
    fixture.written("a", "1");
    read(Reading.Mode.STRICT, point("a"));
    fixture.depose();
    fixture.confirm();
    assertEquals(List.of(), replies());
    fixture.takeOne(CoordinatorMessage.NotLeader.class);
    read(Reading.Mode.STRICT, point("a"));
    fixture.takeOne(CoordinatorMessage.NotLeader.class);
  }

  /// B3: until its barrier is chosen, a new leader could miss the previous leader's commits.
  @Test
  void aNewLeaderAnswersNoStrictReadBeforeItsBarrierIsChosen() {
    fixture.written("a", "1");
    fixture.depose();
    fixture.leadAgain();
    read(Reading.Mode.STRICT, point("a"));
    fixture.confirm();
    assertEquals(List.of(), replies());
    fixture.chooseAll();
    fixture.confirm();
    assertEquals(List.of("a=1"), rows(reply()));
  }

  @Test
  void aReadNearByShowsOnlyWhatIsAppliedAndSaysAsOfWhichSlot() {
    fixture.written("a", "1");
    long slot = fixture.shardState().slot();
    fixture.prepare(fixture.part(fixture.txn(), List.of(SHARD), List.of(), put("a", "2")));
    read(Reading.Mode.NEAREST, point("a"));
    var reply = reply();
    assertFalse(reply.strong());
    assertEquals(List.of("a=1"), rows(reply));
    assertEquals(slot, reply.pages().getFirst().slot());
  }

  /// S1: a page names exactly the interval that it covered, so that validation checks the right
  /// keys.
  @Test
  void aPageEndsAtTheLastKeyReturnedWhenALimitEndsIt() {
    for (String key : List.of("b", "d", "f")) {
      fixture.written(key, "1");
    }
    read(Reading.Mode.NEAREST, range("a", "h", 2, false));
    var forward = reply().pages().getFirst();
    assertEquals(KeyRange.of(Key.utf8("a"), Key.utf8("d").next()), forward.covered());
    assertEquals(KeyRange.of(Key.utf8("d").next(), Key.utf8("h")), forward.rest().orElseThrow());

    read(Reading.Mode.NEAREST, range("a", "h", 2, true));
    var reverse = reply();
    assertEquals(List.of("f=1", "d=1"), rows(reverse));
    assertEquals(KeyRange.of(Key.utf8("d"), Key.utf8("h")), reverse.pages().getFirst().covered());
    assertEquals(
        KeyRange.of(Key.utf8("a"), Key.utf8("d")), reverse.pages().getFirst().rest().orElseThrow());

    read(Reading.Mode.NEAREST, range("a", "h", 3, false));
    read(Reading.Mode.NEAREST, range("a", "h", 4, false));
    var last = replies().getLast().pages().getFirst();
    assertEquals(KeyRange.of(Key.utf8("a"), Key.utf8("h")), last.covered());
    assertTrue(last.rest().isEmpty());
  }

  @Test
  void keysOfOtherShardsAndOtherGenerationsAreNotAnswered() {
    read(Reading.Mode.NEAREST, point("z"));
    fixture.ask(
        new ParticipantMessage.ReadRequest(
            SHARD, 2, 99, List.of(point("a")), Reading.Mode.NEAREST));
    assertEquals(2, fixture.take(CoordinatorMessage.ReadRefused.class).size());
    assertEquals(List.of(), replies());
  }

  /// The explicit refusal lets the coordinator try another server without waiting for a timeout.
  @Test
  void aShardThatIsNotHereIsDeclined() {
    ShardId unknown = new ShardId(9);
    fixture.ask(
        new ParticipantMessage.ReadRequest(
            unknown, 3, 7, List.of(point("a")), Reading.Mode.NEAREST));
    assertEquals(7, fixture.takeOne(CoordinatorMessage.ReadRefused.class).id());
    TxnId txn = fixture.txn();
    fixture.ask(
        new ParticipantMessage.PrepareTxn(
            TxnPart.of(
                txn,
                unknown,
                fixture.clock(),
                fixture.clock().plusMillis(10_000),
                COORDINATOR,
                List.of(unknown),
                List.of(),
                List.of(put("a", "1")))));
    assertEquals(Optional.of(txn), fixture.takeOne(CoordinatorMessage.NotLeader.class).txn());
  }

  @Test
  void aReplyToManyQuestionsEndsWhenItIsLargeEnough() {
    String large = "v".repeat(300_000);
    List<String> keys = List.of("a", "b", "c", "d", "e");
    keys.forEach(key -> fixture.written(key, large));
    read(Reading.Mode.NEAREST, keys.stream().map(k -> point(k)).toArray(Reading.Range[]::new));
    assertEquals(2, reply().pages().size());
  }
}
