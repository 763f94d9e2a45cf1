package meridian.federation.fast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import meridian.entry.Decision;
import meridian.federation.agreement.AgreementMessage.Prepare;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.SignedRequest;
import meridian.federation.fast.FastMessage.FastVote;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.membership.TestFederation;
import meridian.federation.membership.View;
import meridian.federation.node.EnvelopeCodec;
import meridian.federation.node.SimulatedFederation;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.validate.TestParts;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Envelope;
import meridian.program.ProgramCall;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests fast-path commits on simulated servers in four regions. Server 2 leads shard 1, and server
/// 3 leads shard 2.
class FastCommitTest {
  private static final ShardId SHARD = new ShardId(1);
  private static final List<String> REGIONS = List.of("oregon", "iowa", "belgium", "taiwan");
  private static final long[][] ROUND_TRIP_MILLIS = {
    {0, 38, 136, 118}, {38, 0, 98, 153}, {136, 98, 0, 252}, {118, 153, 252, 0}
  };
  private static final Configuration FIRST =
      new Configuration(
          "test",
          0,
          1,
          IntStream.rangeClosed(1, 4).mapToObj(FastCommitTest::member).toList(),
          List.of(),
          List.of(),
          List.of(Key.utf8("m")),
          false);

  private final SimulatedFederation federation = new SimulatedFederation(FIRST);

  private static Member member(int number) {
    return TestFederation.member(number)
        .withServers(
            List.of(
                new Server(
                    new NodeId(number),
                    TestFederation.signer(number).publicKey(),
                    REGIONS.get(number - 1),
                    "localhost",
                    0,
                    0)));
  }

  @Test
  void aFastCommitSurvivesTheLossOfItsBlockAndOfItsServer() {
    federation.drop((_, message) -> isPrepare(message));
    var commit = (Outcome.Committed) federation.put(4, "fast", "a", "z").outcome();
    assertTrue(federation.now().millis() - commit.ts().millis() < 100);
    federation.drop((to, message) -> to.number() == 4 || isPrepare(message));
    federation.run(5_000);
    // A second, ordinary vote would get a later timestamp.
    assertEquals(
        List.of("fast", "fast"),
        SimulatedFederation.values(
            federation.read(1, Reading.Mode.NEAREST, commit.ts(), "a", "z")));
    assertEquals(List.of("fast", "fast"), federation.get(1, "a", "z"));
  }

  @Test
  void aStrictReadElsewhereSeesAFastCommit() {
    putWithoutBlock();
    assertTrue(millisOf(() -> federation.get(1, "b")) < 50, "other keys do not wait");
    assertEquals(List.of("fast"), federation.get(1, "a"));
  }

  private Timestamp demandCeiling(int server) {
    var done =
        (ClientMessage.ReadDone)
            federation.ask(
                server,
                id ->
                    new ClientMessage.Read(
                        id,
                        List.of(Reading.Range.point(Key.utf8("a"))),
                        Reading.Mode.STRICT,
                        9_000_000,
                        Timestamp.ZERO.next(),
                        false,
                        Optional.empty(),
                        true));
    assertTrue(done.strong());
    return done.revealed();
  }

  @Test
  void aDemandedCeilingCoversAFastCommitElsewhere() {
    putWithoutBlock();
    assertEquals(
        List.of("fast"),
        SimulatedFederation.values(
            federation.read(1, Reading.Mode.NEAREST, demandCeiling(1), "a")));
  }

  @Test
  void aDemandedCeilingCoversATimestampThatAnotherShardHasRaised() {
    Timestamp ahead = federation.now().plusMillis(1_200);
    List<Write> writes = List.of(new Write.Put(Key.utf8("z"), Value.EMPTY));
    federation.ask(
        3,
        id ->
            new ClientMessage.Commit(id, federation.newTxn(), List.of(), writes, ahead, 9_000_000));
    var commit = (Outcome.Committed) federation.put(2, "both", "a", "z").outcome();
    assertTrue(commit.ts().isAfter(ahead));
    assertFalse(commit.ts().isAfter(demandCeiling(2)));
  }

  @Test
  void aWeakReadAtTheSameServerSeesAFastCommit() {
    putWithoutBlock();
    assertEquals(
        List.of("fast"),
        SimulatedFederation.values(federation.read(4, Reading.Mode.NEAREST, Timestamp.ZERO, "a")));
  }

  @Test
  void aProgramReturnsTheSameResultOnBothPaths() {
    federation.put(2, "41", "a");
    federation.run(20);
    var call =
        ProgramCall.of(
            meridian.program.Procedure.parse("peek(k text) { return found = get k }").program(),
            Map.of("k", Value.utf8("a")));
    var ordinary = execute(2, call);
    federation.run(20);
    federation.drop((_, message) -> isPrepare(message));
    assertTrue(millisOf(() -> assertEquals(ordinary.end(), execute(4, call).end())) < 100);
  }

  @Test
  void onlyAQuorumOfEqualVotesInOneViewIsLearned() {
    FastVoteCollector learner =
        federation.node(4).replica(SHARD).orElseThrow().fastPath().learner();
    SignedRequest request =
        TestParts.signed(TestParts.increment(MemberTxnIds.tag(federation.newTxn(), 4), "a"));
    learner.requestFastVotes(List.of(request), new NodeId(2));
    var vote =
        new FastVote(
            View.first(FIRST),
            FastPathCandidate.hashOf(request),
            new Decision.Commit(federation.now()));
    assertEquals(Optional.empty(), learner.onVote(new NodeId(1), vote));
    assertEquals(Optional.empty(), learner.onVote(new NodeId(2), vote));
    assertEquals(
        Optional.empty(),
        learner.onVote(
            new NodeId(3), new FastVote(vote.view().next(), vote.request(), vote.vote())));
    assertEquals(
        Optional.empty(),
        learner.onVote(
            new NodeId(3),
            new FastVote(vote.view(), vote.request(), new Decision.Commit(Timestamp.ZERO))));
    assertTrue(learner.onVote(new NodeId(4), vote).isPresent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void latencyIsWithinATenthOfWhatDistanceAllows(boolean isFast) {
    federation
        .world()
        .network()
        .tamper(
            (from, to, message) -> {
              if (!(message instanceof Envelope envelope)) {
                return List.of(0L);
              }
              // The simulated network adds a millisecond.
              return !isFast && EnvelopeCodec.open(envelope) instanceof ReplicaMessage.Fast
                  ? List.of()
                  : List.of(
                      Math.max(
                          0, delayMicros((int) from.number() - 1, (int) to.number() - 1) - 1_000));
            });
    // A leader sizes its pipeline by the latency that it has seen.
    federation.run(1_000);
    for (int site = 0; site < 4; site++) {
      int server = site + 1;
      double millis =
          IntStream.range(0, 3)
              .mapToLong(i -> millisOf(() -> federation.put(server, "value", "a" + server + i)))
              .average()
              .orElseThrow();
      double bound = (isFast && site != 1 ? fastMicros(site) : ordinaryMicros(site)) / 1_000.0;
      assertTrue(
          millis <= 1.1 * bound, REGIONS.get(site) + ": " + millis + " ms instead of " + bound);
    }
  }

  private static long delayMicros(int from, int to) {
    return 500 * ROUND_TRIP_MILLIS[from][to];
  }

  /// Returns the time at which a site has the messages of a quorum, given the time at which each
  /// site sends.
  private static long quorumMicros(int site, IntToLongFunction sent) {
    return IntStream.range(0, 4)
        .mapToLong(from -> sent.applyAsLong(from) + delayMicros(from, site))
        .sorted()
        .toArray()[2];
  }

  private static long ordinaryMicros(int client) {
    IntToLongFunction proposed = site -> delayMicros(client, 1) + delayMicros(1, site);
    return quorumMicros(
        client, site -> Math.max(proposed.applyAsLong(site), quorumMicros(site, proposed)));
  }

  private static long fastMicros(int client) {
    return quorumMicros(
        client,
        site ->
            Math.max(
                delayMicros(client, 1) + delayMicros(1, site),
                quorumMicros(site, voter -> delayMicros(client, voter))));
  }

  /// Commits a write on the fast path while the votes for its block are lost. The block commits
  /// half a second later, when they are resent.
  private void putWithoutBlock() {
    federation.drop((_, message) -> isPrepare(message));
    assertTrue(millisOf(() -> federation.put(4, "fast", "a")) < 100);
    federation.world().after(100_000, () -> federation.drop((_, _) -> false));
  }

  private ClientMessage.Executed execute(int server, ProgramCall call) {
    return assertInstanceOf(
            ClientMessage.Ended.class,
            federation.ask(
                server,
                id ->
                    new ClientMessage.Execute(
                        id, federation.newTxn(), call, Timestamp.ZERO, 5_000_000)))
        .executed()
        .orElseThrow();
  }

  /// Returns whether the message is a `Prepare` of the first view.
  private static boolean isPrepare(Message message) {
    return message instanceof ReplicaMessage.Consensus consensus
        && consensus.message() instanceof Prepare prepare
        && prepare.vote().vote().view().round() == 0;
  }

  private long millisOf(Runnable action) {
    long start = federation.now().millis();
    action.run();
    return federation.now().millis() - start;
  }
}
