package meridian.coordinate.routing;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.CLIENT;
import static meridian.coordinate.CoordinatorFixture.GENERATION;
import static meridian.coordinate.CoordinatorFixture.LAYOUT;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.MIDDLE;
import static meridian.coordinate.CoordinatorFixture.key;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.LeaderlessMessage.ProposalRefused;
import meridian.commit.LeaderlessMessage.Propose;
import meridian.commit.LeaderlessMessage.Proven;
import meridian.commit.LeaderlessMessage.QuorumRead;
import meridian.commit.LeaderlessMessage.QuorumReadRefused;
import meridian.commit.LeaderlessMessage.QuorumReadReply;
import meridian.commit.ParticipantMessage;
import meridian.coordinate.CoordinatorFixture;
import meridian.entry.Ballot;
import meridian.entry.LeaderlessVote;
import meridian.entry.Period;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import meridian.validation.UnloggedReadCodec;
import org.junit.jupiter.api.Test;

/// How a coordinator uses a leaderless shard (rules O3, O12). A leads it, and B is nearest.
class LeaderlessRoutingTest {
  private static final Period PERIOD = new Period(0, 5);

  private final CoordinatorFixture fixture =
      new CoordinatorFixture(
          CoordinatorLimits.DEFAULT, new TreeMap<>(Map.of(A, 100_000L, B, 1_000L, C, 50_000L)));

  LeaderlessRoutingTest() {
    fixture.step(
        new Input.Mapped(
            LAYOUT.map(),
            LAYOUT.directory(),
            Optional.empty(),
            Optional.empty(),
            Map.of(),
            List.of(LOW, CoordinatorFixture.HIGH)));
  }

  /// K40: other replicas would store the put without its version.
  @Test
  void aPlainPutGoesToTheLeader() {
    fixture.from(CLIENT, fixture.plainPut());
    assertEquals(List.of(), fixture.receivers(Propose.class));
    assertEquals(1, fixture.receivers(ParticipantMessage.PrepareTxn.class).size());
  }

  private TxnPart propose(Write... writes) {
    fixture.commit(writes);
    assertEquals(List.of(B), fixture.receivers(Propose.class));
    return fixture.takeOne(Propose.class).part();
  }

  private void prove(TxnPart part, long hash) {
    fixture.from(
        B, new Proven(LOW, new LeaderlessVote.Subject(part.txn(), hash, part.ts(), PERIOD, B)));
  }

  private long read() {
    fixture.from(
        CLIENT,
        new ClientMessage.Read(
            1, List.of(Reading.Range.point(key("a"))), Reading.Mode.STRICT, 3_000_000));
    assertEquals(List.of(A, B, C), fixture.receivers(QuorumRead.class));
    return fixture.take(QuorumRead.class).getFirst().id();
  }

  private void answer(NodeId from, long id, Period period, int members, long slot) {
    var page =
        new Reading.Page(
            LOW, GENERATION, slot, KeyRange.point(key("a")), List.of(), Optional.empty());
    var reply =
        new CoordinatorMessage.ReadReply(LOW, id, List.of(page), true, Ballot.ZERO, Timestamp.ZERO);
    fixture.from(from, new QuorumReadReply(period, members, reply, false));
  }

  private void answerWithValue(NodeId from, long id, long millis, boolean isUnlogged) {
    Timestamp ts = Timestamp.ofMillis(millis);
    var row = new Reading.Row(key("a"), Value.number(millis), ts);
    var page =
        new Reading.Page(
            LOW,
            GENERATION,
            isUnlogged ? UnloggedReadCodec.slotFor(ts) : 9,
            KeyRange.point(key("a")),
            List.of(row),
            Optional.empty());
    var reply =
        new CoordinatorMessage.ReadReply(LOW, id, List.of(page), true, Ballot.ZERO, Timestamp.ZERO);
    fixture.from(from, new QuorumReadReply(PERIOD, 3, reply, isUnlogged));
  }

  private void assertNewerWins(boolean isNewerUnlogged) {
    long id = read();
    answerWithValue(B, id, 1, !isNewerUnlogged);
    answerWithValue(C, id, 2, isNewerUnlogged);
    Reading.Page page =
        fixture.takeOne(ClientMessage.ReadDone.class).results().getFirst().pages().getFirst();
    assertEquals(Value.number(2), page.rows().getFirst().value());
  }

  @Test
  void anUnloggedCommitIsOrderedByItsTimestamp() {
    assertNewerWins(true);
    assertNewerWins(false);
  }

  @Test
  void anUnloggedValueThatMayBeDeletedIsReadAtTheLeader() {
    long id = read();
    answerWithValue(B, id, 0, true);
    answer(C, id, PERIOD, 3, 9);
    assertEquals(List.of(A), fixture.receivers(ParticipantMessage.ReadRequest.class));
  }

  @Test
  void aProofOfTheSameContentCommitsASoleParticipantWithoutTheLeader() {
    TxnPart part = propose(put("a"));
    prove(part, part.hash() + 1);
    assertEquals(List.of(), fixture.outcomes());
    prove(part, part.hash());
    assertEquals(List.of(new Outcome.Committed(part.ts())), fixture.outcomes());
    assertEquals(List.of(), fixture.take(ParticipantMessage.class));
  }

  @Test
  void aProofIsOnlyOneVoteOfATransactionWithALeaderBasedShard() {
    TxnPart part = propose(put("a"), put("i"));
    prove(part, part.hash());
    assertEquals(List.of(), fixture.outcomes());
    Timestamp later = part.ts().next();
    fixture.chosen(MIDDLE, CoordinatorFixture.yes(fixture.part(MIDDLE), 3, later.packed()));
    assertEquals(List.of(new Outcome.Committed(later)), fixture.outcomes());
    assertEquals(2, fixture.take(ParticipantMessage.Decided.class).size());
  }

  @Test
  void aRefusalAsksTheLeaderOnceAndIsNoAbort() {
    TxnPart part = propose(put("a"));
    fixture.from(B, new ProposalRefused(LOW, part.txn(), true));
    fixture.from(B, new ProposalRefused(LOW, part.txn(), true));
    assertEquals(List.of(A), fixture.receivers(ParticipantMessage.PrepareTxn.class));
    prove(part, part.hash());
    assertEquals(List.of(new Outcome.Committed(part.ts())), fixture.outcomes());
  }

  @Test
  void aShardBetweenPeriodsGetsNoProposalsForAWhile() {
    fixture.from(B, new ProposalRefused(LOW, propose(put("a")).txn(), false));
    fixture.commit(put("b"));
    assertEquals(List.of(), fixture.receivers(Propose.class));
    fixture.pass(500_000);
    propose(put("c"));
  }

  @Test
  void aSilentProposerIsReplacedByTheLeader() {
    TxnPart part = propose(put("a"));
    fixture.pass(2_000_000);
    assertEquals(part, fixture.part(LOW));
  }

  @Test
  void aProposerThatIsDownIsReplacedByTheLeaderAtOnce() {
    propose(put("a"));
    fixture.down(C);
    fixture.pass(20_000);
    assertEquals(List.of(), fixture.receivers(ParticipantMessage.PrepareTxn.class));
    fixture.down(B);
    fixture.pass(20_000);
    fixture.pass(20_000);
    assertEquals(List.of(A), fixture.receivers(ParticipantMessage.PrepareTxn.class));
  }

  @Test
  void thePartOfASilentProposerFollowsAFailover() {
    propose(put("a"));
    fixture.pass(2_000_000);
    fixture.down(A);
    fixture.from(
        C, new CoordinatorMessage.PromisedTo(LOW, ReplicaProber.PROBE_ID, new Ballot(2, C), 0));
    fixture.sent.clear();
    fixture.pass(20_000);
    assertEquals(List.of(C), fixture.receivers(ParticipantMessage.PrepareTxn.class));
  }

  @Test
  void aReplicaThatIsDownCountsAsRefusingARead() {
    fixture.from(A, new QuorumReadRefused(LOW, read(), true));
    fixture.down(C);
    fixture.pass(20_000);
    assertEquals(List.of(A), fixture.receivers(ParticipantMessage.ReadRequest.class));
  }

  @Test
  void anAnswerStillCountsAfterItsReplicaGoesDown() {
    long id = read();
    answer(C, id, PERIOD, 3, 9);
    fixture.down(C);
    fixture.from(A, new QuorumReadRefused(LOW, id, true));
    answer(B, id, PERIOD, 3, 9);
    assertTrue(fixture.takeOne(ClientMessage.ReadDone.class).strong());
  }

  @Test
  void aStrictReadTakesTheNewestAnswerOfAMajorityInOnePeriod() {
    long id = read();
    answer(B, id, PERIOD, 3, 9);
    answer(B, id, PERIOD, 3, 9);
    answer(A, id, new Period(0, 2), 3, 3);
    assertEquals(List.of(), fixture.take(ClientMessage.ReadDone.class));
    answer(C, id, PERIOD, 3, 7);
    ClientMessage.ReadDone done = fixture.takeOne(ClientMessage.ReadDone.class);
    assertTrue(done.strong());
    assertEquals(9, done.results().getFirst().pages().getFirst().slot());
  }

  @Test
  void twoAnswersOfFiveMembersLeaveTheReadToTheLeader() {
    long id = read();
    answer(B, id, PERIOD, 5, 9);
    answer(C, id, PERIOD, 5, 9);
    fixture.pass(1_000_000);
    assertEquals(List.of(), fixture.take(ClientMessage.ReadDone.class));
    assertEquals(List.of(A), fixture.receivers(ParticipantMessage.ReadRequest.class));
  }

  @Test
  void theNearestReplicasRefusalSendsAReadToTheLeader() {
    fixture.from(B, new QuorumReadRefused(LOW, read(), false));
    assertEquals(List.of(A), fixture.receivers(ParticipantMessage.ReadRequest.class));
  }
}
