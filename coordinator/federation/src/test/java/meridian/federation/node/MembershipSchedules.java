package meridian.federation.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static meridian.federation.membership.TestFederation.member;
import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import meridian.federation.entry.Approval;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.testbed.FederatedDisk;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.ClockStamp;
import meridian.node.Envelope;
import meridian.node.Input;

/// Steps for schedules in which servers lose their state while members and keys change.
abstract class MembershipSchedules {
  static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));

  SimulatedFederation federation = new SimulatedFederation(FIRST);

  Configuration changeMembers(int... numbers) {
    Configuration current = federation.node(1).configuration();
    Configuration next =
        current.successor(IntStream.of(numbers).mapToObj(TestFederation::member).toList());
    var approvals = current.members().stream().map(one -> approval(next, one.number())).toList();
    deliver(4, 1, submission(approvals));
    submit(approvals);
    federation.run(5_000);
    assertEquals(next, federation.node(1).configuration());
    return next;
  }

  ServerIdentity newcomer(int number) {
    Configuration first = federation.node(1).identity().first();
    return new ServerIdentity(
        first, SignatureScheme.SIMULATED, member(number), new NodeId(number), signer(number));
  }

  static boolean isOffer(Message message) {
    return message instanceof ConfigurationMessage.Offer;
  }

  static Message submission(List<Value> changes) {
    return new ReplicaMessage.Submit(ShardId.DIRECTORY, true, changes);
  }

  void skipDepartureByTransfers() {
    federation.put(1, "old", "a");
    federation.machine(3).crash();
    replaceSecondMember();
    federation.run(5_000);
    federation.drop((_, message) -> isOffer(message));
    bootWithAllTablesDamaged(3);
    federation.run(8_000);
    for (int server : List.of(1, 3, 4, 5)) {
      for (FederatedReplica replica : federation.node(server).replicas()) {
        assertTrue(replica.isAvailable() && replica.agreement().isVoting());
        assertEquals(1, replica.agreement().committee().configuration().number());
      }
    }
    assertEquals(0, federation.node(3).configuration().number());
  }

  void forge(Query query, Value body) {
    byte[] bytes =
        new String(body.unsafeBytes(), ISO_8859_1).replace("old", "bad").getBytes(ISO_8859_1);
    var reply = new PieceReply(query, Hash.of(bytes), Optional.of(Value.wrap(bytes)));
    deliver(2, 3, new ReplicaMessage.StateReply(S1, reply));
    deliver(4, 3, new ReplicaMessage.StateReply(S1, reply));
  }

  /// Drops the state transfer replies whose sender and content match.
  void dropPieces(BiPredicate<NodeId, PieceReply> isLost) {
    dropFrom(
        (from, message) ->
            message instanceof ReplicaMessage.StateReply state && isLost.test(from, state.reply()));
  }

  void dropFrom(BiPredicate<NodeId, Message> isLost) {
    federation
        .world()
        .network()
        .tamper(
            (from, _, message) ->
                message instanceof Envelope envelope
                        && isLost.test(from, EnvelopeCodec.open(envelope))
                    ? List.of()
                    : List.of(0L));
  }

  void awaitState(int server, int secondsMax) {
    for (int seconds = 0; seconds < secondsMax && !replica(server).isAvailable(); seconds++) {
      federation.run(1_000);
    }
    assertTrue(replica(server).isAvailable(), "unavailable after " + secondsMax + " s");
  }

  void bootWithAllTablesDamaged(int server) {
    var disk = (FederatedDisk) federation.machine(server).disk().stores();
    for (ShardId shard : federation.node(1).identity().shards()) {
      assertTrue(disk.state().loseState(shard));
    }
    federation.machine(server).boot();
  }

  void restartWithDamagedTables(int server) {
    if (federation.machine(server).isUp()) {
      federation.machine(server).crash();
    }
    var disk = (FederatedDisk) federation.machine(server).disk().stores();
    assertTrue(disk.state().loseState(S1));
    federation.machine(server).boot();
  }

  void replaceDisk(int server) {
    federation.replaceDisk(server, signer(10 + server));
    submit(List.of(rekey(server)));
  }

  Value rekey(int server) {
    var key = signer(10 + server);
    var domain = federation.node(1).identity().domain();
    var rekey = Rekey.sign(domain, new NodeId(server), key, federation.now(), memberSigner(server));
    return Value.wrap(Encoder.encode(rekey::write));
  }

  void submit(List<Value> changes) {
    NodeId leader =
        federation.node(1).replica(ShardId.DIRECTORY).orElseThrow().agreement().leader();
    deliver(4, (int) leader.number(), submission(changes));
  }

  void deliver(int from, int to, Message message) {
    federation
        .machine(to)
        .arrive(new Input.Deliver(new NodeId(from), ClockStamp.NONE, EnvelopeCodec.wrap(message)));
  }

  FederatedReplica replica(int server) {
    return federation.node(server).replica(S1).orElseThrow();
  }

  static boolean isIgnored(NodeId to, Message message) {
    return to.number() == 4 && isForS1(message);
  }

  static boolean isForS1(Message message) {
    return message instanceof ReplicaMessage inner && inner.shard().equals(S1);
  }

  static boolean carriesRows(Message message) {
    return message instanceof ReplicaMessage.StateReply state
        && state.reply().query() instanceof Query.VersionRows;
  }

  void replaceSecondMember() {
    federation.add(
        new ServerIdentity(FIRST, SignatureScheme.SIMULATED, member(5), new NodeId(5), signer(5)));
    Configuration next = FIRST.successor(List.of(member(1), member(3), member(4), member(5)));
    submit(IntStream.rangeClosed(1, 3).mapToObj(member -> approval(next, member)).toList());
    federation.run(1_000);
    assertTrue(federation.node(1).configuration().memberOf(new NodeId(5)).isPresent());
  }

  Value approval(Configuration next, int member) {
    var domain = federation.node(1).identity().domain();
    var approval = Approval.sign(domain, next, member, federation.now(), memberSigner(member));
    return Value.wrap(Encoder.encode(approval::write));
  }
}
