package meridian.federation.node;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.ReplicaMessage;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Now;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule V11. Server 2 leads s1, and only server 1 has a client.
@Tag("slow")
class SlowLeaderTest {
  private static final String WARNING =
      "n2 of org2 was replaced as the leader of s1, because it was slow";

  private final SimulatedFederation federation =
      new SimulatedFederation(TestFederation.configuration(4, Key.utf8("m")).withRules(2), false);

  private interface DelayFilter {
    boolean test(long from, long to, Message message);
  }

  @BeforeEach
  void measureRoundTrips() {
    for (int server = 1; server <= 4; server++) {
      for (int peer = 1; peer <= 4; peer++) {
        federation.machine(server).arrive(new Input.Measured(new NodeId(peer), 4_000));
      }
    }
  }

  @Test
  void aLeaderThatDelaysOneMembersRequestsIsReplacedAndNamed() {
    int healthy = commitsIn(1);
    delay(900, (_, to, message) -> to == 2 && carriesRequests(message));
    assertTrue(commitsIn(3) < healthy);
    commitsIn(6);
    assertEquals(List.of(WARNING), ServerHealth.slowLeaders(federation.node(1)));
    assertTrue(commitsIn(1) >= healthy - 1);
  }

  @Test
  void aLeaderThatDelaysASteadyStreamIsReplaced() {
    delay(900, (_, to, message) -> to == 2 && carriesRequests(message));
    for (int i = 0; i < 100; i++) {
      write(1, List.of(S1), "1");
      federation.run(100);
    }
    assertEquals(List.of(WARNING), ServerHealth.slowLeaders(federation.node(1)));
  }

  /// All followers get the requests, and the delay grows gradually, so no request stays the oldest
  /// until a timeout.
  @Test
  void aLeaderThatDelaysRequestsBeyondTheTimeoutIsReplaced() {
    for (int i = 0; i < 120; i++) {
      delay(Math.min(1_000 + 200 * i, 3_000), this::copyRequestsToFollowers);
      write(1, List.of(S1), "1");
      federation.run(100);
    }

    assertEquals(List.of(WARNING), ServerHealth.slowLeaders(federation.node(1)));
  }

  @Test
  void requestsAheadOfTheLeadersClockDoNotDeposeIt() {
    federation.machine(2).clock().step(-450_000);
    federation.run(1_000);
    for (int i = 0; i < 30; i++) {
      write(4, List.of(S1), "early", List.of("a" + i), federation.now().plusMillis(990));
      federation.run(500);
    }

    assertEquals(0, round());
  }

  @Test
  void requestsThatAMemberKeepsFromTheLeaderDoNotDeposeIt() {
    delay(900, (from, to, message) -> from == 1 && to == 2 && carriesRequests(message));
    assertTrue(commitsIn(8) > 20);
    assertEquals(0, round());
  }

  @Test
  void aRequestStillWaitsForALock() {
    TxnId holder = write(4, BOTH, "cancelled");
    federation.run(50);
    write(1, List.of(S1), "waited");
    federation.run(500);
    submit(4, S2, new Request.Cancel(holder, BOTH));
    federation.run(200);
    assertEquals(List.of("waited"), federation.get(1, "a"));
  }

  /// Only the leader gets server 4's requests. The last one waits, although its key is not locked.
  @Test
  void requestsBehindAWaitingOneDoNotDeposeTheLeader() {
    federation.drop(
        (to, message) ->
            to.number() != 2
                && carriesRequests(message)
                && ((ReplicaMessage) message).shard().equals(S1));
    for (int i = 0; i < 20; i++) {
      TxnId holder = write(4, BOTH, "cancelled");
      federation.run(50);
      write(4, List.of(S1), "first", List.of("a", "b"));
      write(4, List.of(S1), "second", List.of("b"));
      federation.run(500);
      submit(4, S2, new Request.Cancel(holder, BOTH));
      federation.run(100);
    }
    assertEquals(0, round());
  }

  @Test
  void leadersStopChangingIfAllAreSlow() {
    delay(
        330,
        (_, _, message) ->
            message instanceof ReplicaMessage.Consensus(_, AgreementMessage.Commit _));
    federation.run(45_000);
    assertEquals(2, round());
    assertEquals(List.of(), ServerHealth.slowLeaders(federation.node(1)));
  }

  private boolean copyRequestsToFollowers(long from, long to, Message message) {
    boolean isForLeader = to == 2 && carriesRequests(message);
    if (isForLeader && from == 1) {
      var copy = new Input.Deliver(new NodeId(1), ClockStamp.NONE, EnvelopeCodec.wrap(message));
      federation.machine(3).arrive(copy);
      federation.machine(4).arrive(copy);
    }
    return isForLeader;
  }

  private static boolean carriesRequests(Message message) {
    return message instanceof ReplicaMessage.Submit || message instanceof ReplicaMessage.Fast;
  }

  private void delay(long millis, DelayFilter filter) {
    federation
        .world()
        .network()
        .tamper(
            (from, to, message) ->
                List.of(
                    message instanceof Envelope envelope
                            && filter.test(from.number(), to.number(), EnvelopeCodec.open(envelope))
                        ? 1_000 * millis
                        : 0L));
  }

  private int commitsIn(long seconds) {
    Timestamp end = federation.now().plusMillis(1_000 * seconds);
    int commits = 0;
    for (; federation.now().isBefore(end); commits++) {
      federation.put(1, "1", "a");
      federation.run(100);
    }
    return commits;
  }

  private TxnId write(int server, List<ShardId> participants, String value) {
    return write(server, participants, value, List.of("a"));
  }

  private TxnId write(int server, List<ShardId> participants, String value, List<String> keys) {
    return write(server, participants, value, keys, federation.now());
  }

  /// Submits only the part in s1.
  private TxnId write(
      int server, List<ShardId> participants, String value, List<String> keys, Timestamp ts) {
    TxnId txn = MemberTxnIds.tag(federation.newTxn(), server);
    List<Write> writes =
        keys.stream().<Write>map(key -> new Write.Put(Key.utf8(key), Value.utf8(value))).toList();
    submit(
        server,
        S1,
        new Request.Vote(
            TxnPart.of(txn, S1, ts, ts, NodeId.NONE, participants, List.of(), writes)));
    return txn;
  }

  private void submit(int server, ShardId shard, Request request) {
    var now = new Now(federation.world().nowMicros(), 1_000 * federation.now().millis());
    assertEquals(
        Optional.empty(),
        federation.node(server).replica(shard).orElseThrow().submit(request, now));
  }

  private long round() {
    return federation.node(1).replica(S1).orElseThrow().agreement().view().round();
  }
}
