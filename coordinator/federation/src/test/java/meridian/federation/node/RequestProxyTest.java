package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.TestFederation;
import meridian.federation.proxy.HeightMessage;
import meridian.federation.proxy.RequestProxy;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.validate.TestParts;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockStamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.program.ProgramCall;
import meridian.simulate.kernel.Observer;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RequestProxyTest {
  private static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));
  private static final ShardId SHARD = new ShardId(1);
  private static final NodeId OTHER_CLIENT = new NodeId(1L << 41);
  private static final long TIMEOUT_MICROS = 9_000_000;

  private SimulatedFederation federation = new SimulatedFederation(FIRST);

  private void send(int server, ClientMessage.Request request) {
    federation.machine(server).arrive(new Input.Deliver(OTHER_CLIENT, ClockStamp.NONE, request));
  }

  private static ClientMessage.Commit increment(long id, TxnId txn) {
    List<Write> writes = List.of(new Write.Add(Key.utf8("a"), 1), new Write.Add(Key.utf8("b"), 1));
    return new ClientMessage.Commit(id, txn, List.of(), writes, Timestamp.ZERO, TIMEOUT_MICROS);
  }

  private static ClientMessage.Execute payment(long id, TxnId txn) {
    var call =
        ProgramCall.of(
            meridian.program.Procedure.parse("pay(x text, y text) { add x 1; add y 1 }").program(),
            Map.of("x", Value.utf8("c"), "y", Value.utf8("z")));
    return new ClientMessage.Execute(id, txn, call, Timestamp.ZERO, TIMEOUT_MICROS);
  }

  private static Outcome outcome(ClientMessage.Reply reply) {
    return assertInstanceOf(ClientMessage.Ended.class, reply, reply::toString).outcome();
  }

  @Test
  void aProgramIsNotForwardedToAnotherOrganization() {
    federation.drop((_, message) -> isForShardTwo(message));
    send(1, payment(-1, federation.newTxn()));
    federation.run(20);
    federation.world().after(100_000, () -> federation.drop((_, _) -> false));
    Timestamp deadline = federation.now().plusMillis(1_500);
    assertInstanceOf(
        Outcome.Committed.class,
        outcome(federation.ask(4, id -> payment(id, federation.newTxn()))));
    assertEquals(0, federation.node(1).rejectedMessages());
    assertTrue(federation.now().isBefore(deadline));
  }

  private static boolean isForShardTwo(Message message) {
    return message instanceof ReplicaMessage.Submit submit && submit.shard().number() == 2;
  }

  @Test
  void aStrictReadOfSeveralKeysEndsUnderSteadyWrites() {
    for (int i = 0; i < 30; i++) {
      federation.world().after(50_000L * i, () -> send(2, increment(-1, federation.newTxn())));
    }
    federation.run(125);
    List<String> values = federation.get(1, "a", "b");
    assertEquals(values.getFirst(), values.getLast());
    assertTrue(Integer.parseInt(values.getFirst()) >= 3);
  }

  @Test
  void aLoggedReadPrecedesLaterWritesOfItsKeys() {
    List<Write> writes = List.of(new Write.Put(Key.utf8("a"), Value.utf8("ahead")));
    Timestamp ahead = federation.now().plusMillis(900);
    federation.ask(
        2,
        id ->
            new ClientMessage.Commit(
                id, federation.newTxn(), List.of(), writes, ahead, TIMEOUT_MICROS));
    assertEquals(List.of("ahead"), federation.get(1, "a", "b"));
    assertTrue(((Outcome.Committed) federation.put(3, "later", "b").outcome()).ts().isAfter(ahead));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitingReadsAreAnsweredOnceAndAFewAtATime(boolean isSnapshot) {
    var written = (Outcome.Committed) federation.put(1, "x".repeat(1 << 19), "a").outcome();
    FederatedReplica replica = federation.node(1).replica(SHARD).orElseThrow();
    NodeId self = new NodeId(1);
    var proxy = new RequestProxy(replica, 1, self, new SplittableRandom(1));
    var now = new Now(0, 0);
    var out = new Effects();
    for (int i = 0; i < 300; i++) {
      proxy.on(
          new ParticipantMessage.ReadRequest(
              SHARD,
              1,
              i % 100,
              List.of(Reading.Range.point(Key.utf8("a"))),
              isSnapshot ? Reading.Mode.NEAREST : Reading.Mode.STRICT,
              isSnapshot ? written.ts() : Timestamp.ZERO,
              false),
          self,
          now,
          out);
    }
    proxy.endTurn(now, out);
    federation.run(700);
    for (Effects.Send send : out.sendsAhead()) {
      long round = ((HeightMessage.Query) send.message()).round();
      proxy.on(new HeightMessage.Reply(SHARD, round, 0), send.to(), new Effects());
    }

    List<Integer> replies = new ArrayList<>();
    for (int turn = 0; turn < 30; turn++) {
      out = new Effects();
      proxy.endTurn(new Now(700_000, 0), out);
      replies.add(out.sendsAhead().size());
    }
    assertEquals(100, replies.stream().mapToInt(Integer::intValue).sum(), replies::toString);
    assertTrue(replies.stream().allMatch(count -> count <= 32), replies::toString);
  }

  @Test
  void aReadmittedMemberNeitherAbortsNorRepeatsItsEarlierTransactions() {
    federation = new SimulatedFederation(TestFederation.configuration(5, Key.utf8("m")));
    TxnId resolved = federation.newTxn(5);
    TxnId resent = federation.newTxn(5);
    TxnId program = federation.newTxn(5);
    federation.ask(5, id -> increment(id, resolved));
    federation.ask(5, id -> increment(id, resent));
    federation.ask(5, id -> payment(id, program));
    List<Member> members = new ArrayList<>(FIRST.members());
    enact(members);
    members.add(TestFederation.member(5).withNumber(6));
    enact(members);
    federation.machine(5).crash();
    federation.machine(5).boot();
    federation.put(5, "back", "d", "y");

    var token = new Outcome.Token(resolved, List.of(SHARD), Key.utf8("a"));
    for (ClientMessage.Reply reply :
        List.of(
            federation.ask(5, id -> new ClientMessage.Resolve(id, token, TIMEOUT_MICROS)),
            federation.ask(5, id -> increment(id, resent)),
            federation.ask(5, id -> payment(id, program)))) {
      assertInstanceOf(Outcome.Unknown.class, outcome(reply));
    }
    assertEquals(List.of("2", "1"), federation.get(1, "a", "c"));
  }

  private void enact(List<Member> members) {
    FederatedNode node = federation.node(1);
    Configuration proposal = node.configuration().successor(members);
    IntStream.rangeClosed(1, 4)
        .mapToObj(
            member ->
                Approval.sign(
                    node.identity().domain(),
                    proposal,
                    member,
                    federation.now(),
                    TestFederation.memberSigner(member)))
        .forEach(this::submit);
    assertEquals(proposal, node.configuration());
  }

  private void submit(ConfigurationChange change) {
    NodeId leader =
        federation.node(1).replica(ShardId.DIRECTORY).orElseThrow().agreement().leader();
    var message =
        new ReplicaMessage.Submit(
            ShardId.DIRECTORY, true, List.of(Value.wrap(Encoder.encode(change::write))));
    federation
        .world()
        .machine(leader)
        .arrive(new Input.Deliver(new NodeId(2), ClockStamp.NONE, EnvelopeCodec.wrap(message)));
    federation.run(100);
  }

  @Test
  void requestsFromAWrongClockDoNotBlockAMemberAfterItIsCorrected() {
    Value large = Value.wrap(new byte[700_000]);
    List<Write> writes =
        IntStream.range(0, 3)
            .<Write>mapToObj(i -> new Write.Put(Key.utf8("a" + i), large))
            .toList();
    Timestamp wrong = federation.now().plusMillis(3_600_000);
    var part =
        TestParts.part(
            MemberTxnIds.tag(new TxnId(wrong, 1, 1, 0), 1),
            SHARD,
            List.of(SHARD),
            List.of(),
            writes);
    assertTrue(
        federation
            .node(1)
            .replica(SHARD)
            .orElseThrow()
            .submit(new Request.Vote(part), new Now(0, 1_000 * wrong.millis()))
            .isEmpty());
    federation.put(1, "new", "a");
  }

  @Test
  void aTransactionOfTooManyShardsIsInvalid() {
    NodeId self = new NodeId(1);
    var proxy =
        new RequestProxy(
            federation.node(1).replica(SHARD).orElseThrow(), 1, self, new SplittableRandom(1));
    List<ShardId> shards = IntStream.rangeClosed(1, 257).mapToObj(ShardId::new).toList();
    var part = TestParts.part(federation.newTxn(), SHARD, shards, List.of(), List.of());
    var out = new Effects();
    proxy.on(new ParticipantMessage.PrepareTxn(part), self, new Now(0, 0), out);
    String sent = List.of(out.sendsAhead(), out.sends()).toString();
    assertTrue(sent.contains("Settled") && sent.contains("more than 256 shards"), sent);
  }

  @Test
  void strictReadsOfSeveralShardsShareTheBudgetOfATurn() {
    federation.put(1, "x".repeat(400_000), "a");
    List<Reading.Row> withVotes = new ArrayList<>();
    List<Long> answered = new ArrayList<>();
    federation
        .world()
        .observe(
            new Observer() {
              @Override
              public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
                if (message instanceof CoordinatorMessage.ReadAtVote read) {
                  read.pages().forEach(page -> withVotes.addAll(page.rows()));
                } else if (message instanceof ClientMessage.ReadDone done) {
                  answered.add(done.id());
                }
              }
            });
    var ranges = List.of(Reading.Range.point(Key.utf8("a")), Reading.Range.point(Key.utf8("z")));
    for (int id = 1; id <= 30; id++) {
      send(
          1,
          new ClientMessage.Read(-id, ranges, Reading.Mode.STRICT, TIMEOUT_MICROS, Timestamp.ZERO));
    }
    federation.run(600);
    assertEquals(30, answered.size());
    assertTrue(withVotes.size() < 30, "every vote carried its value");
  }
}
