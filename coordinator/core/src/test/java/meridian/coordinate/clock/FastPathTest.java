package meridian.coordinate.clock;

import static meridian.coordinate.CoordinatorFixture.A;
import static meridian.coordinate.CoordinatorFixture.B;
import static meridian.coordinate.CoordinatorFixture.C;
import static meridian.coordinate.CoordinatorFixture.LOW;
import static meridian.coordinate.CoordinatorFixture.MIDDLE;
import static meridian.coordinate.CoordinatorFixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.commit.CoordinatorMessage;
import meridian.commit.CoordinatorMessage.Choice;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.coordinate.CoordinatorFixture;
import meridian.coordinate.commit.FastPathHeuristic;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.entry.Ballot;
import meridian.entry.Electorate;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Write;
import meridian.node.Now;
import meridian.simulate.kernel.ExhaustiveChoices;
import org.junit.jupiter.api.Test;

/// The fast path as a coordinator sees it (rules C1, C4, E8).
class FastPathTest {
  private static final Now START = new Now(0, 0);
  private static final Ballot FIRST = new Ballot(1, A);
  private static final Ballot SECOND = new Ballot(2, B);
  private static final Electorate TWO = new Electorate(List.of(A, B));
  private static final Electorate ALL = new Electorate(List.of(A, B, C));

  private final CoordinatorFixture fixture = new CoordinatorFixture();

  private static CoordinatorMessage.Vote vote(TxnPart part, NodeId by, Ballot ballot, long ts) {
    Timestamp at = new Timestamp(ts);
    return by.equals(ballot.leader())
        ? new CoordinatorMessage.Vote(4, part.txn(), part.hash(), new Choice.Yes(at, true))
        : new CoordinatorMessage.Vote(0, part.txn(), part.hash(), new Choice.Tentative(at));
  }

  private static void voted(
      CoordinatorFixture fixture,
      NodeId by,
      Ballot ballot,
      Electorate electorate,
      CoordinatorMessage.Vote vote) {
    fixture.from(by, new CoordinatorMessage.Voted(LOW, ballot, electorate, List.of(vote)));
  }

  /// E8: only a fast quorum ensures that a new leader finds the vote. Tries all combinations of
  /// ballots and timestamps for three votes, with electorates of two or three.
  @Test
  void aFastQuorumIsEqualVotesOfOneBallotWithTheLeadersAmongThem() {
    ExhaustiveChoices.forEveryChoice(
        given -> {
          CoordinatorFixture fixture = new CoordinatorFixture();
          fixture.commit(put("a"));
          TxnPart part = fixture.part(LOW);
          Electorate electorate = given.pick(TWO, ALL);
          Map<String, TreeSet<NodeId>> equal = new TreeMap<>();
          boolean proven = false;
          for (NodeId by : given.anyOrderOf(List.of(A, B, C))) {
            Ballot ballot = given.pick(FIRST, SECOND);
            long ts = given.pick(60L, 61L);
            if (given.flip()) {
              continue;
            }
            voted(fixture, by, ballot, electorate, vote(part, by, ballot, ts));
            if (electorate.contains(by)) {
              TreeSet<NodeId> voters =
                  equal.computeIfAbsent(ballot + "@" + ts, k -> new TreeSet<>());
              voters.add(by);
              proven |=
                  voters.contains(ballot.leader()) && voters.size() == electorate.members().size();
            }
          }
          assertEquals(proven ? 1 : 0, fixture.outcomes().size());
        });
  }

  /// L3: a leader's YES that is not marked as fast counts only as an ordinary vote, since the next
  /// leader may be unable to repeat it.
  @Test
  void aLeadersSlowYesProvesNothingBesideTentativeVotes() {
    fixture.commit(put("a"));
    TxnPart part = fixture.part(LOW);
    voted(fixture, B, FIRST, TWO, vote(part, B, FIRST, 60));
    voted(fixture, A, FIRST, TWO, CoordinatorFixture.yes(part, 4, 60));
    assertTrue(fixture.outcomes().isEmpty());
    voted(fixture, C, FIRST, TWO, CoordinatorFixture.yes(part, 4, 60));
    assertEquals(List.of(new Outcome.Committed(new Timestamp(60))), fixture.outcomes());
  }

  /// Tentative votes prove nothing without the leader's vote.
  @Test
  void aTentativeVoteIsNotAnAcceptedOne() {
    fixture.commit(put("a"));
    TxnPart part = fixture.part(LOW);
    for (NodeId by : List.of(A, B, C)) {
      voted(
          fixture,
          by,
          FIRST,
          ALL,
          new CoordinatorMessage.Vote(0, part.txn(), part.hash(), new Choice.Tentative(part.ts())));
    }
    assertTrue(fixture.outcomes().isEmpty());
  }

  /// A vote with the same transaction id but another content hash is ignored.
  @Test
  void aFastVoteOnOtherContentIsNotCounted() {
    fixture.commit(put("a"));
    TxnPart part = fixture.part(LOW);
    voted(fixture, A, FIRST, TWO, vote(part, A, FIRST, 60));
    voted(
        fixture,
        B,
        FIRST,
        TWO,
        new CoordinatorMessage.Vote(
            0, part.txn(), part.hash() + 1, new Choice.Tentative(new Timestamp(60))));
    assertTrue(fixture.outcomes().isEmpty());
  }

  /// Each shard's vote is proven by whichever path finishes first.
  @Test
  void oneShardMayBeProvenFastAndAnotherByAMajority() {
    TxnId txn = fixture.commit(put("a"), put("i"));
    TxnPart low = fixture.part(LOW);
    voted(fixture, A, FIRST, TWO, vote(low, A, FIRST, 60));
    voted(fixture, B, FIRST, TWO, vote(low, B, FIRST, 60));
    fixture.status(MIDDLE, txn, new TxnStatus.Prepared(new Timestamp(70)));

    assertEquals(List.of(new Outcome.Committed(new Timestamp(70))), fixture.outcomes());
  }

  /// The coordinator learns the electorate from votes, and then asks it in parallel with the
  /// leader.
  @Test
  void theElectorateThatVotesTellOfIsAskedBesideTheLeader() {
    fixture.commit(put("a"), put("i"));
    TxnPart first = fixture.part(LOW);
    assertEquals(1, to(first).size());
    voted(fixture, A, FIRST, TWO, vote(first, A, FIRST, 60));
    fixture.sent.clear();
    fixture.commit(put("b"), put("j"));
    assertEquals(List.of(A, B), to(fixture.part(LOW)));
    assertEquals(1, to(fixture.part(MIDDLE)).size());

    // The coordinator does not yet know the electorate of a new ballot.
    fixture.from(C, new CoordinatorMessage.NotLeader(LOW, SECOND, java.util.Optional.empty(), 0));
    fixture.sent.clear();
    fixture.commit(put("b"), put("j"));
    assertEquals(List.of(B), to(fixture.part(LOW)));
  }

  /// K40: a new leader would recover the put without its version.
  @Test
  void noElectorIsAskedAboutAPlainPut() {
    var far =
        new CoordinatorFixture(
            CoordinatorLimits.DEFAULT, new TreeMap<>(Map.of(A, 90_000L, B, 90_000L, C, 90_000L)));
    far.from(A, new CoordinatorMessage.Voted(CoordinatorFixture.HIGH, SECOND, ALL, List.of()));
    far.commit(put("z"));
    assertEquals(3, far.take(ParticipantMessage.PrepareTxn.class).size());
    far.from(CoordinatorFixture.CLIENT, far.plainPut());
    assertFalse(far.takeOne(ParticipantMessage.PrepareTxn.class).fast());
  }

  /// If the fast path rarely finishes first, the coordinator suspends it and relies on ordinary
  /// replication.
  @Test
  void anElectorateThatIsRarelyFirstIsLeftAloneForAWhile() {
    prove(1, false);
    int enough = FastPathHeuristic.WINDOW * FastPathHeuristic.PERCENT_MIN / 100 + 1;
    prove(enough, true);
    prove(FastPathHeuristic.WINDOW - enough, false);
    assertEquals(List.of(A, B), askedNext(), "it pays just so");
    prove(enough - 1, true);
    prove(FastPathHeuristic.WINDOW - enough + 1, false);
    assertEquals(List.of(A), askedNext());
    fixture.pass(FastPathHeuristic.SUSPEND_MICROS);
    assertEquals(List.of(A, B), askedNext());
  }

  /// Starts two-shard commits, and proves the vote of LOW by its electorate if `fast`, or else by a
  /// majority.
  private void prove(int commits, boolean fast) {
    for (int i = 0; i < commits; i++) {
      fixture.sent.clear();
      fixture.commit(put("a"), put("i"));
      TxnPart part = fixture.part(LOW);
      voted(fixture, A, FIRST, TWO, vote(part, A, FIRST, part.ts().packed()));
      if (fast) {
        voted(fixture, B, FIRST, TWO, vote(part, B, FIRST, part.ts().packed()));
      } else {
        voted(fixture, C, FIRST, TWO, CoordinatorFixture.yes(part, 4, part.ts().packed()));
      }
    }
  }

  private List<NodeId> askedNext() {
    fixture.sent.clear();
    fixture.commit(put("b"), put("j"));
    return to(fixture.part(LOW));
  }

  private List<NodeId> to(TxnPart part) {
    List<NodeId> to = new ArrayList<>();
    fixture.sent.forEach(
        send -> {
          if (send.message() instanceof ParticipantMessage.PrepareTxn m && m.part().equals(part)) {
            to.add(send.to());
          }
        });
    return to;
  }

  /// C1: while a shard votes above the proposed timestamps, the coordinator proposes later ones, up
  /// to a limit. The lead shrinks again afterwards.
  @Test
  void whatIsProposedAdaptsToTimestampsThatWereRaised() {
    ProposalLeadTimeEstimator ahead = new ProposalLeadTimeEstimator(0);
    Timestamp proposed = Timestamp.ofMillis(1_000);
    assertEquals(40, ahead.millis(LOW, 40_000, START));
    ahead.prepared(LOW, proposed, proposed.plusMillis(20), START);
    long more = ahead.millis(LOW, 40_000, START);
    assertTrue(more > 40 && more <= 61, "ms ahead: " + more);
    for (int i = 0; i < 1_000; i++) {
      ahead.prepared(LOW, proposed, proposed.plusMillis(100_000), START);
    }
    assertTrue(ahead.millis(LOW, 40_000, START) <= 340);
    for (int i = 0; i < 1_000; i++) {
      ahead.prepared(LOW, proposed, proposed, START);
    }
    assertEquals(40, ahead.millis(LOW, 40_000, START));
    assertEquals(0, ahead.millis(MIDDLE, 0, START));
    assertFalse(
        ahead.millis(MIDDLE, 1, START) == 0, "a way of less than a millisecond is rounded up");
  }

  @Test
  void aMarginExpiresWithoutFurtherCommits() {
    var ahead = new ProposalLeadTimeEstimator(0);
    Timestamp proposed = Timestamp.ofMillis(1_000);
    ahead.prepared(LOW, proposed, proposed.plusMillis(99), START);
    long lifetime = ProposalLeadTimeEstimator.LIFETIME_MICROS;
    assertEquals(50, ahead.millis(LOW, 0, new Now(lifetime - 1, 0)));
    assertEquals(0, ahead.millis(LOW, 0, new Now(lifetime, 0)));
  }

  /// C1: a watch reports a commit only once the clock has reached its timestamp.
  @Test
  void onlyACommitThatMayUseTheFastPathIsDatedAhead() {
    prove(1, false);
    fixture.sent.clear();
    fixture.commit(put("a"), put("i"));
    TxnPart raised = fixture.part(LOW);
    long late = raised.ts().plusMillis(199).packed();
    voted(fixture, A, FIRST, TWO, vote(raised, A, FIRST, late));
    voted(fixture, B, FIRST, TWO, vote(raised, B, FIRST, late));
    fixture.pass(1_000_000);

    assertEquals(0, leadMillis(put("b")));
    assertTrue(leadMillis(put("c"), put("j")) >= 100);
  }

  /// A proposal without a lead is late by its way to the leader, whatever the margin is.
  @Test
  void commitsThatAreNotDatedAheadDoNotInflateTheMargin() {
    prove(1 + FastPathHeuristic.WINDOW, false);
    for (int i = 0; i < 100; i++) {
      fixture.pass(FastPathHeuristic.SUSPEND_MICROS / 100);
      fixture.sent.clear();
      fixture.commit(put("a"), put("i"));
      TxnPart part = fixture.part(LOW);
      long ts = Timestamp.max(part.ts(), fixture.clock().plusMillis(10)).packed();
      voted(fixture, A, FIRST, TWO, vote(part, A, FIRST, ts));
      voted(fixture, C, FIRST, TWO, CoordinatorFixture.yes(part, 4, ts));
    }
    assertEquals(List.of(A, B), askedNext());
    long lead = leadMillis(put("c"), put("j"));
    assertTrue(lead <= 50, "10 ms would do, but the commit is dated ahead by " + lead + " ms");
  }

  private long leadMillis(Write... writes) {
    fixture.sent.clear();
    fixture.commit(writes);
    return fixture.part(LOW).ts().millis() - fixture.clock().millis();
  }
}
