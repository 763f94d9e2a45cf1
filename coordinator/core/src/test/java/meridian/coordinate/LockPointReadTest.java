package meridian.coordinate;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.HIGH;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.yes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.CoordinatorMessage.Choice;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.entry.Ballot;
import meridian.entry.Decision;
import meridian.entry.Electorate;
import meridian.model.AbortReason;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.simulate.kernel.ExhaustiveChoices;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;

/// Tests strict reads of several shards in one round (rules S7 and C2).
class LockPointReadTest {
  private static final Ballot FIRST = new Ballot(1, A);
  private static final Ballot SECOND = new Ballot(2, C);

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private void read(String... keys) {
    List<Reading.Range> ranges =
        List.of(keys).stream().map(text -> Reading.Range.point(key(text))).toList();
    fixture.from(CLIENT, new ClientMessage.Read(1, ranges, Reading.Mode.STRICT, 3_000_000));
  }

  private void says(TxnPart part, Ballot ballot, long slot, String value) {
    List<Reading.Page> pages =
        part.reads().stream()
            .map(
                read ->
                    new Reading.Page(
                        part.shard(),
                        GENERATION,
                        slot,
                        read.range(),
                        List.of(
                            new Reading.Row(
                                read.range().start(), Value.utf8(value), new Timestamp(3))),
                        Optional.empty()))
            .toList();
    fixture.from(
        A,
        new CoordinatorMessage.ReadAtVote(
            part.shard(), part.txn(), ballot, slot, pages, Timestamp.ZERO));
  }

  private void proves(ShardId shard, Ballot ballot, CoordinatorMessage.Vote vote) {
    fixture.voted(shard, A, ballot, vote);
    fixture.voted(shard, C, ballot, vote);
  }

  private static List<String> values(ClientMessage.ReadDone done) {
    return done.results().stream()
        .flatMap(result -> result.pages().stream())
        .flatMap(page -> page.rows().stream())
        .map(row -> row.key() + "=" + row.value().toUtf8())
        .toList();
  }

  @Test
  void everyParticipantIsAskedForAVoteThatReadsAndWritesNothing() {
    read("z", "a", "b");
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    assertEquals(List.of(LOW, HIGH), low.participants());
    assertEquals(List.of(LOW, HIGH), high.participants());
    assertEquals(low.txn(), high.txn());
    assertTrue(low.writes().isEmpty() && high.writes().isEmpty());
    assertEquals(
        List.of(KeyRange.point(key("a")), KeyRange.point(key("b"))),
        low.reads().stream().map(Observed::range).toList());
    assertTrue(low.reads().stream().allMatch(Observed::isAtVote));
    assertEquals(0, fixture.take(ParticipantMessage.ReadRequest.class).size());
  }

  @Test
  void theClientIsAnsweredOnceEveryVoteIsProvenAndWhatItReadIsThere() {
    read("z", "a");
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    says(low, FIRST, 5, "1");
    says(high, FIRST, 6, "2");
    proves(LOW, FIRST, yes(low, 5, 50));
    fixture.voted(HIGH, A, FIRST, yes(high, 6, 60));
    assertEquals(0, fixture.take(ClientMessage.ReadDone.class).size(), "one vote is not chosen");
    fixture.voted(HIGH, C, FIRST, yes(high, 6, 60));
    var done = fixture.takeOne(ClientMessage.ReadDone.class);
    assertTrue(done.strong());
    assertEquals(List.of("z=2", "a=1"), values(done));
    for (var decided : fixture.take(ParticipantMessage.Decided.class)) {
      assertEquals(new Decision.Commit(new Timestamp(60)), decided.decision());
    }
  }

  /// C2: a leader's values count only if their ballot and slot match the proven vote. Otherwise the
  /// result could mix two points in time.
  @Test
  void whatWasReadInAnotherBallotOrSlotThanTheProofsIsNotBelieved() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          LockPointReadTest test = new LockPointReadTest();
          test.read("a", "z");
          TxnPart low = test.fixture.part(LOW);
          TxnPart high = test.fixture.part(HIGH);
          test.says(high, FIRST, 6, "2");
          test.proves(HIGH, FIRST, yes(high, 6, 60));
          Ballot said = given.pick(FIRST, SECOND);
          Ballot proven = given.pick(FIRST, SECOND);
          long saidSlot = given.pick(5L, 7L);
          boolean first = given.flip();
          if (first) {
            test.says(low, said, saidSlot, "1");
          }
          test.proves(LOW, proven, yes(low, 5, 50));
          if (!first) {
            test.says(low, said, saidSlot, "1");
          }
          boolean matches = said.equals(proven) && saidSlot == 5;
          assertEquals(matches ? 1 : 0, test.fixture.take(ClientMessage.ReadDone.class).size());
        });
  }

  /// C2: an elector's tentative vote has no slot, so the values must match the slot of the leader's
  /// vote.
  @Test
  void onTheFastPathTheProofIsOfTheLeadersSlot() {
    Electorate two = new Electorate(List.of(A, B));
    for (long saidSlot : new long[] {5, 7}) {
      LockPointReadTest test = new LockPointReadTest();
      CoordinatorFixture fixture = test.fixture;
      fixture.from(B, new CoordinatorMessage.Voted(LOW, FIRST, two, List.of()));
      test.read("a", "z");
      TxnPart low = fixture.part(LOW);
      TxnPart high = fixture.part(HIGH);
      assertEquals(
          List.of(A, B, C), fixture.receivers(ParticipantMessage.PrepareTxn.class), "A, B for low");
      test.says(high, FIRST, 6, "2");
      test.proves(HIGH, FIRST, yes(high, 6, 60));
      test.says(low, FIRST, saidSlot, "1");
      fixture.from(
          A,
          new CoordinatorMessage.Voted(
              LOW, FIRST, two, List.of(vote(low, 5, new Choice.Yes(low.ts(), true)))));
      assertEquals(0, fixture.take(ClientMessage.ReadDone.class).size());
      fixture.from(
          B,
          new CoordinatorMessage.Voted(
              LOW, FIRST, two, List.of(vote(low, 0, new Choice.Tentative(low.ts())))));
      assertEquals(saidSlot == 5 ? 1 : 0, fixture.take(ClientMessage.ReadDone.class).size());
    }
  }

  private static CoordinatorMessage.Vote vote(TxnPart part, long slot, Choice choice) {
    return new CoordinatorMessage.Vote(slot, part.txn(), part.hash(), choice);
  }

  @Test
  void whatIsRefusedOrNotAnsweredIsReadInTheUsualWay() {
    for (boolean refused : new boolean[] {false, true}) {
      LockPointReadTest test = new LockPointReadTest();
      test.read("a", "z");
      TxnPart high = test.fixture.part(HIGH);
      test.says(high, FIRST, 6, "2");
      test.proves(HIGH, FIRST, yes(high, 6, 60));
      if (refused) {
        test.refuses(test.fixture.part(LOW), AbortReason.Kind.TOO_OLD);
        assertFalse(test.fixture.take(ParticipantMessage.Decided.class).isEmpty());
      }
      test.fixture.pass(refused ? 100_000 : 1_000_000);
      assertTrue(test.fixture.take(ParticipantMessage.ReadRequest.class).size() >= 2);
      assertEquals(0, test.fixture.take(ClientMessage.ReadDone.class).size());
    }
  }

  /// L5: under wait-die, only older transactions wait for a lock, so the read backdates its age to
  /// avoid being refused.
  @Test
  void theReadCallsItselfOlderThanItIsSoThatItMayWait() {
    read("a", "z");
    long begunMillis = fixture.part(LOW).txn().begin().millis();
    assertEquals(500, fixture.clock().millis() - begunMillis);
  }

  private void refuses(TxnPart part, AbortReason.Kind why) {
    fixture.take(ParticipantMessage.PrepareTxn.class);
    proves(
        part.shard(),
        FIRST,
        new CoordinatorMessage.Vote(
            5, part.txn(), 0, new CoordinatorMessage.Choice.No(AbortReason.of(why, "for a test"))));
  }

  /// An older transaction holds its lock for only a round trip or two. Falling back to an ordinary
  /// read would also wait for all later transactions.
  @Test
  void whatAnOlderTransactionHoldsIsAskedForAgainAFewTimes() {
    read("a", "z");
    TxnPart first = fixture.part(LOW);
    TxnPart last = first;
    for (int attempt = 1; attempt < 4; attempt++) {
      refuses(last, AbortReason.Kind.LOCK_CONFLICT);
      last = fixture.part(LOW);
      assertEquals(attempt, last.txn().attempt());
      assertTrue(last.txn().isSameTransaction(first.txn()), "it keeps its age");
    }
    refuses(last, AbortReason.Kind.LOCK_CONFLICT);
    fixture.pass(100_000);
    assertEquals(2, fixture.take(ParticipantMessage.ReadRequest.class).size());
  }

  @Test
  void whatWasHeldAndIsFreeIsReadByTheNextVotes() {
    read("a", "z");
    refuses(fixture.part(LOW), AbortReason.Kind.LOCK_CONFLICT);
    TxnPart low = fixture.part(LOW);
    TxnPart high = fixture.part(HIGH);
    says(low, FIRST, 7, "1");
    says(high, FIRST, 8, "2");
    proves(LOW, FIRST, yes(low, 7, 70));
    proves(HIGH, FIRST, yes(high, 8, 80));
    assertEquals(List.of("a=1", "z=2"), values(fixture.takeOne(ClientMessage.ReadDone.class)));
  }

  /// G3: a transaction that one shard has forgotten may have committed, and other shards may still
  /// record that.
  @Test
  void ofWhatAShardHasForgottenNobodyIsToldThatItWasAborted() {
    read("a", "z");
    TxnPart high = fixture.part(HIGH);
    proves(HIGH, FIRST, yes(high, 6, 60));
    fixture.status(LOW, high.txn(), new TxnStatus.Forgotten());
    fixture.pass(1_000_000);
    assertEquals(0, fixture.take(ParticipantMessage.Decided.class).size());
    assertFalse(fixture.take(ParticipantMessage.ReadRequest.class).isEmpty());
  }

  /// The coordinator does not wait for the votes, since they cannot carry the whole result.
  @Test
  void whatIsTooMuchForAVoteIsReadInTheUsualWayAtOnce() {
    read("a", "z");
    TxnPart low = fixture.part(LOW);
    KeyRange all = KeyRange.point(key("a"));
    KeyRange none = KeyRange.of(key("a"), key("a"));
    var more = new Reading.Page(LOW, GENERATION, 5, none, List.of(), Optional.of(all));
    var tooMuch =
        new CoordinatorMessage.ReadAtVote(LOW, low.txn(), FIRST, 5, List.of(more), Timestamp.ZERO);
    fixture.from(A, tooMuch);
    assertEquals(2, fixture.take(ParticipantMessage.ReadRequest.class).size());
    fixture.from(A, tooMuch);
    assertEquals(0, fixture.take(ParticipantMessage.ReadRequest.class).size(), "said twice");
  }

  /// If each elector's `NotLeader` caused a resend to the whole electorate, the messages would
  /// multiply.
  @Test
  void aNewLeaderIsAskedOnceHoweverManySayThatTheyDoNotLead() {
    read("a", "z");
    TxnPart low = fixture.part(LOW);
    fixture.take(ParticipantMessage.PrepareTxn.class);
    var no = new CoordinatorMessage.NotLeader(LOW, SECOND, Optional.of(low.txn()), 0);
    fixture.from(A, no);
    assertEquals(List.of(C), fixture.receivers(ParticipantMessage.PrepareTxn.class));
    fixture.take(ParticipantMessage.PrepareTxn.class);
    fixture.from(B, no);
    fixture.from(A, no);
    assertEquals(0, fixture.take(ParticipantMessage.PrepareTxn.class).size());

    // C is about to continue as leader in a new ballot.
    Ballot renewed = new Ballot(SECOND.round() + 1, C);
    fixture.from(C, new CoordinatorMessage.NotLeader(LOW, renewed, Optional.of(low.txn()), 0));
    assertEquals(List.of(C), fixture.receivers(ParticipantMessage.PrepareTxn.class));
  }

  /// Without the deletion's timestamp, a session that has seen a key as deleted could later read
  /// its old value.
  @Test
  void theAnswerSaysWhenWhatItLeavesOutWasDeleted() {
    read("a", "z");
    for (ShardId shard : List.of(LOW, HIGH)) {
      TxnPart part = fixture.part(shard);
      fixture.from(
          A,
          new CoordinatorMessage.ReadAtVote(
              shard, part.txn(), FIRST, 5, List.of(), new Timestamp(40)));
      proves(shard, FIRST, yes(part, 5, 50));
    }
    assertEquals(new Timestamp(40), fixture.takeOne(ClientMessage.ReadDone.class).revealed());
  }

  @Test
  void aReadOfOneShardOrWithALimitOverSeveralIsNotDoneSo() {
    read("a", "b");
    assertEquals(0, fixture.take(ParticipantMessage.PrepareTxn.class).size());
    Reading.Range limited = new Reading.Range(KeyRange.ALL, 3, false);
    fixture.from(
        CLIENT, new ClientMessage.Read(2, List.of(limited), Reading.Mode.STRICT, 3_000_000));
    assertEquals(0, fixture.take(ParticipantMessage.PrepareTxn.class).size());
  }

  private ClientMessage.ReadDone answer(List<KeyRange> ranges, String value) {
    List<Reading.Range> asked = ranges.stream().map(r -> new Reading.Range(r, 0, false)).toList();
    fixture.from(CLIENT, new ClientMessage.Read(1, asked, Reading.Mode.STRICT, 3_000_000));
    for (var prepare : fixture.take(ParticipantMessage.PrepareTxn.class)) {
      says(prepare.part(), FIRST, 5, value);
      proves(prepare.part().shard(), FIRST, yes(prepare.part(), 5, 50));
    }
    return fixture.takeOne(ClientMessage.ReadDone.class);
  }

  @Test
  void rangesThatOverlapGetEachKeyOnce() {
    KeyRange b = KeyRange.point(key("b"));
    var done = answer(List.of(KeyRange.of(key("a"), key("k")), b, b), "1");
    assertEquals(
        List.of(
            List.of(KeyRange.of(key("a"), key("h")), KeyRange.of(key("h"), key("k"))),
            List.of(b),
            List.of(b)),
        done.results().stream()
            .map(result -> result.pages().stream().map(Reading.Page::covered).toList())
            .toList());
  }

  @Test
  void aReverseScanGetsItsRowsInDescendingOrder() {
    var range = new Reading.Range(KeyRange.of(key("a"), key("k")), 0, true);
    fixture.from(CLIENT, new ClientMessage.Read(1, List.of(range), Reading.Mode.STRICT, 3_000_000));
    for (var prepare : fixture.take(ParticipantMessage.PrepareTxn.class)) {
      TxnPart part = prepare.part();
      KeyRange keys = part.reads().getFirst().range();
      List<Reading.Row> rows =
          Stream.of(key("a"), key("b"), key("i"), key("j"))
              .filter(keys::contains)
              .map(key -> new Reading.Row(key, Value.utf8("1"), new Timestamp(3)))
              .toList();
      var page = new Reading.Page(part.shard(), GENERATION, 5, keys, rows, Optional.empty());
      fixture.from(
          A,
          new CoordinatorMessage.ReadAtVote(
              part.shard(), part.txn(), FIRST, 5, List.of(page), Timestamp.ZERO));
      proves(part.shard(), FIRST, yes(part, 5, 50));
    }
    assertEquals(
        List.of("j=1", "i=1", "b=1", "a=1"), values(fixture.takeOne(ClientMessage.ReadDone.class)));
  }

  /// Shards count a range once, however often the request names it.
  @Test
  void repeatedRangesDoNotOverfillTheAnswer() {
    KeyRange range = KeyRange.of(key("a"), key("k"));
    var done = answer(Collections.nCopies(20, range), "v".repeat(Limits.VALUE_BYTES_MAX));
    assertEquals(4, values(done).size());
    assertEquals(
        new ClientMessage.RangeResult(List.of(), Optional.of(range)), done.results().getLast());
  }
}
