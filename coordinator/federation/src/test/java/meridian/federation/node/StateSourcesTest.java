package meridian.federation.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static meridian.federation.membership.TestFederation.member;
import static meridian.federation.membership.TestFederation.memberSigner;
import static meridian.federation.membership.TestFederation.signer;
import static meridian.federation.validate.TestParts.S1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.chain.Encoder;
import meridian.chain.Hash;
import meridian.federation.entry.Approval;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.model.Key;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.node.Stamp;
import meridian.storage.CorruptRecord;
import meridian.testbed.FederatedDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rule D3 across a change of members. Member 4 is faulty, and may halt a shard by ignoring it. The
/// departing member keeps running.
@Tag("slow")
class StateSourcesTest {
  private static final Configuration FIRST = TestFederation.configuration(4, Key.utf8("m"));

  private SimulatedFederation federation = new SimulatedFederation(FIRST);

  /// Until then three of the four members are faulty or without state, and only the departed member
  /// could confirm the state.
  @Test
  void anInterruptedTransferResumesWhenASecondMemberAnswers() {
    federation.put(1, "old", "a");
    federation.drop((to, message) -> isIgnored(to, message) || carriesRows(message));
    replica(3).damaged(new CorruptRecord(S1, "tables"));
    federation.run(6_000);
    replaceSecondMember();
    federation.machine(3).crash();
    federation.machine(3).boot();
    federation.drop(StateSourcesTest::isIgnored);
    federation.run(25_000);
    assertTrue(replica(3).needsState());
    federation.drop((_, _) -> false);
    awaitState(3, 60);
    federation.run(20_000);
    assertEquals(List.of("old"), federation.get(3, "a"));
    federation.put(3, "new", "a");
  }

  @Test
  void aDepartingServerWithANewKeyRecovers() {
    federation.put(1, "old", "a");
    replaceDisk(2);
    federation.run(3_000);
    assertTrue(replica(2).isAvailable());
    federation.drop((to, message) -> (to.number() == 2 || to.number() == 4) && isForS1(message));
    replaceSecondMember();
    restartWithDamagedTables(2);
    federation.drop(StateSourcesTest::isIgnored);
    awaitState(2, 40);
  }

  /// Servers 1 and 5 could supply the state at once. Server 4 confirms each piece just in time.
  @Test
  void aTransferRestartsWhenOneOfItsSourcesDeparts() {
    federation.put(1, "old", "a");
    federation.machine(3).crash();
    replaceSecondMember();
    federation.run(5_000);
    assertTrue(replica(5).isAvailable());
    long start = federation.world().nowMicros();
    Map<Query, Long> dueMicros = new HashMap<>();
    dropPieces(
        (from, reply) -> {
          long now = federation.world().nowMicros();
          return from.number() == 4
              && now < dueMicros.computeIfAbsent(reply.query(), _ -> 2 * now - start + 15_000_000);
        });
    restartWithDamagedTables(3);
    awaitState(3, 70);
  }

  /// Server 2 lies only after the shard has left its configuration.
  @Test
  void aRetiredMemberCannotConfirmFalseState() {
    federation.put(1, "old", "a");
    federation.drop((to, message) -> to.number() == 3 && isForS1(message));
    replaceSecondMember();
    federation.run(5_000);
    assertTrue(replica(5).isAvailable());
    dropPieces(
        (_, reply) -> {
          reply.body().ifPresent(body -> forge(reply.query(), body));
          return true;
        });
    restartWithDamagedTables(3);
    federation.run(23_000);
    federation.drop((_, _) -> false);
    awaitState(3, 60);
    assertEquals(List.of("old"), federation.get(3, "a"));
  }

  /// Server 3 reaches the new configuration by transfers, so its log lacks it. Server 2 lies only
  /// after all replicas vote in that configuration.
  @Test
  void aRetiredMemberIsNoSourceAfterATransferSkippedItsDeparture() {
    skipDepartureByTransfers();
    dropFrom(
        (from, message) -> {
          if (message instanceof ReplicaMessage.StateReply(_, PieceReply reply)) {
            reply.body().ifPresent(body -> forge(reply.query(), body));
            return true;
          }
          return isWithheldOffer(from, message);
        });
    restartWithDamagedTables(3);
    federation.run(5_000);
    federation.drop((_, _) -> false);
    awaitState(3, 60);
    assertEquals(List.of("old"), federation.get(3, "a"));
  }

  @Test
  void aServerLearnsTheConfigurationThatItsTransfersSkipped() {
    skipDepartureByTransfers();
    federation.machine(2).crash();
    federation.run(5_000);
    assertEquals(1, federation.node(3).configuration().number());
  }

  /// Seven members tolerate two faulty ones. Both lie only after the seventh has its state.
  @Test
  void aTransferNeedsMoreConfirmationsOnceTheFederationHasGrown() {
    Configuration six = TestFederation.configuration(6, Key.utf8("m"));
    federation = new SimulatedFederation(six);
    federation.put(1, "old", "a");
    federation.drop((to, message) -> to.number() == 3 && carriesRows(message));
    restartWithDamagedTables(3);
    federation.run(1_000);
    federation.add(
        new ServerIdentity(six, SignatureScheme.SIMULATED, member(7), new NodeId(7), signer(7)));
    Configuration seven =
        six.successor(IntStream.rangeClosed(1, 7).mapToObj(TestFederation::member).toList());
    submit(IntStream.rangeClosed(1, 4).mapToObj(member -> approval(seven, member)).toList());
    awaitState(7, 12);
    assertEquals(2, federation.node(3).configuration().faultsMax());
    dropPieces(
        (_, reply) -> {
          reply.body().ifPresent(body -> forge(reply.query(), body));
          return true;
        });
    federation.run(3_000);
    federation.drop((_, _) -> false);
    awaitState(3, 60);
    assertEquals(List.of("old"), federation.get(3, "a"));
  }

  /// Servers 1 and 3 are among the newest members, and have the state.
  @Test
  void aDepartingServerRecoversAfterAnotherMemberChangesItsKey() {
    federation.put(1, "old", "a");
    federation.drop((to, message) -> (to.number() == 2 || to.number() == 4) && isForS1(message));
    replaceSecondMember();
    federation.run(3_000);
    replaceDisk(4);
    federation.run(3_000);
    assertEquals(2, federation.node(2).configuration().number());
    restartWithDamagedTables(2);
    federation.drop(StateSourcesTest::isIgnored);
    awaitState(2, 70);
  }

  /// Servers 1, 2 and 3 are honest and have the state, and servers 1 and 2 have the proof.
  @Test
  void aNewcomerJoinsAfterTransfersSkippedItsAdmission() {
    federation.put(1, "old", "a");
    federation.machine(3).crash();
    Configuration next = changeMembers(1, 3, 4, 5);
    dropFrom(StateSourcesTest::isWithheldOffer);
    bootWithAllTablesDamaged(3);
    federation.run(10_000);
    assertTrue(federation.node(3).replicas().stream().allMatch(FederatedReplica::isAvailable));
    federation.machine(4).crash();
    federation.drop((_, _) -> false);
    federation.add(newcomer(5), next);
    awaitState(5, 60);
    federation.put(1, "new", "a");
  }

  /// The new disk has the current cluster file. With the first one, it would trust servers 2 and 4.
  @Test
  void retiredMembersCannotGiveANewDiskFalseState() {
    Configuration six = TestFederation.configuration(6, Key.utf8("m"));
    // The retired keys and the stolen key of server 3 certify another history.
    federation = new SimulatedFederation(six);
    federation.drop((to, _) -> to.number() == 1 || to.number() == 5);
    federation.run(8_000);
    List.of(2, 3, 6).forEach(server -> deliver(4, server, submission(List.of(rekey(3)))));
    federation.run(3_000);
    var fork =
        new ConfigurationMessage.Offer(federation.node(2).configurations().get(1).orElseThrow());

    federation = new SimulatedFederation(six);
    federation.put(1, "old", "a");
    federation.add(newcomer(7));
    changeMembers(1, 2, 3, 4, 5, 7);
    awaitState(7, 10);
    changeMembers(1, 3, 4, 5, 7);
    federation.setSeed(new NodeId(3), changeMembers(1, 3, 5, 7));
    dropFrom(
        (from, message) -> {
          if (from.number() == 3 && message instanceof ConfigurationMessage.Fetch) {
            deliver(2, 3, fork);
            deliver(4, 3, fork);
          } else if (isForS1(message)
              && message instanceof ReplicaMessage.StateReply(_, PieceReply reply)) {
            reply.body().ifPresent(body -> forge(reply.query(), body));
            return carriesRows(message);
          }
          return false;
        });
    federation.replaceDisk(3, signer(13));
    List.of(1, 7).forEach(server -> deliver(5, server, submission(List.of(rekey(3)))));
    federation.run(10_000);
    federation.drop((_, _) -> false);
    awaitState(3, 30);
    assertEquals(List.of("old"), federation.get(3, "a"));
  }

  /// Server 2 lies only after server 3 has learned of its departure from the state of shard 0.
  @Test
  void aTransferRestartsWhenAnotherShardRevealsADeparture() {
    federation.put(1, "old", "a");
    federation.machine(3).crash();
    replaceSecondMember();
    federation.run(5_000);
    federation.drop((_, message) -> isOffer(message) || (isForS1(message) && carriesRows(message)));
    bootWithAllTablesDamaged(3);
    federation.run(5_000);
    assertEquals(1, replica(3).knownConfiguration().number());
    dropFrom(
        (_, message) -> {
          if (message instanceof ReplicaMessage.StateReply(_, PieceReply reply)) {
            reply.body().ifPresent(body -> forge(reply.query(), body));
            return true;
          }
          return isOffer(message);
        });
    federation.run(3_000);
    federation.drop((_, _) -> false);
    awaitState(3, 60);
    assertEquals(List.of("old"), federation.get(3, "a"));
  }

  /// Servers 1, 3 and 5 are a quorum of the new members, but shard 1 needs server 2 to switch. Its
  /// cluster file has the earlier keys of servers 3 and 5.
  @Test
  void aDepartingServerWithoutStateKeepsTheCurrentKeysOfItsPeers() {
    federation = new SimulatedFederation(TestFederation.configuration(5, Key.utf8("m")));
    federation.put(1, "old", "a");
    for (int server : List.of(3, 5)) {
      replaceDisk(server);
      federation.run(6_000);
      assertTrue(replica(server).isAvailable());
    }
    federation.drop((to, message) -> (to.number() == 2 || to.number() == 4) && isForS1(message));
    Configuration next = FIRST.successor(List.of(member(1), member(3), member(4), member(5)));
    submit(IntStream.of(1, 2, 3, 5).mapToObj(member -> approval(next, member)).toList());
    federation.run(2_000);
    assertEquals(3, federation.node(2).configuration().number());
    federation.machine(4).crash();
    federation.machine(2).crash();
    bootWithAllTablesDamaged(2);
    federation
        .world()
        .network()
        .tamper(
            (from, to, _) -> knowsKey(from, to) && knowsKey(to, from) ? List.of(0L) : List.of());
    awaitState(2, 60);
    federation.run(35_000);
    federation.put(1, "new", "a");
  }

  /// Models the handshake of the peer port.
  private boolean knowsKey(NodeId server, NodeId peer) {
    if (!Stream.of(server, peer)
        .allMatch(id -> id.isServer() && federation.world().machine(id).isUp())) {
      return true;
    }
    var key = federation.node((int) peer.number()).identity().signer().publicKey();
    return federation.node((int) server.number()).peerConfigurations().stream()
        .anyMatch(known -> known.hasVoter(peer, key));
  }

  private Configuration changeMembers(int... numbers) {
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

  private ServerIdentity newcomer(int number) {
    Configuration first = federation.node(1).identity().first();
    return new ServerIdentity(
        first, SignatureScheme.SIMULATED, member(number), new NodeId(number), signer(number));
  }

  private static boolean isOffer(Message message) {
    return message instanceof ConfigurationMessage.Offer;
  }

  private static Message submission(List<Value> changes) {
    return new ReplicaMessage.Submit(ShardId.DIRECTORY, true, changes);
  }

  private void skipDepartureByTransfers() {
    federation.put(1, "old", "a");
    federation.machine(3).crash();
    replaceSecondMember();
    federation.run(5_000);
    dropFrom(StateSourcesTest::isWithheldOffer);
    bootWithAllTablesDamaged(3);
    federation.run(8_000);
    for (int server : List.of(1, 3, 4, 5)) {
      for (FederatedReplica replica : federation.node(server).replicas()) {
        assertTrue(replica.isAvailable() && replica.agreement().isVoting());
        assertEquals(1, replica.agreement().committee().configuration().number());
      }
    }
  }

  /// Server 4 withholds its offers, and those of server 2 are lost until it retires.
  private static boolean isWithheldOffer(NodeId from, Message message) {
    return message instanceof ConfigurationMessage.Offer
        && (from.number() == 2 || from.number() == 4);
  }

  private void forge(Query query, Value body) {
    byte[] bytes =
        new String(body.unsafeBytes(), ISO_8859_1).replace("old", "bad").getBytes(ISO_8859_1);
    var reply = new PieceReply(query, Hash.of(bytes), Optional.of(Value.wrap(bytes)));
    deliver(2, 3, new ReplicaMessage.StateReply(S1, reply));
    deliver(4, 3, new ReplicaMessage.StateReply(S1, reply));
  }

  /// Selects the lost replies by their sender and content.
  private void dropPieces(BiPredicate<NodeId, PieceReply> isLost) {
    dropFrom(
        (from, message) ->
            message instanceof ReplicaMessage.StateReply state && isLost.test(from, state.reply()));
  }

  private void dropFrom(BiPredicate<NodeId, Message> isLost) {
    federation
        .world()
        .network()
        .tamper(
            (from, _, message) ->
                message instanceof Envelope envelope && isLost.test(from, Envelopes.open(envelope))
                    ? List.of()
                    : List.of(0L));
  }

  private void awaitState(int server, int secondsMax) {
    for (int seconds = 0; seconds < secondsMax && !replica(server).isAvailable(); seconds++) {
      federation.run(1_000);
    }
    assertTrue(replica(server).isAvailable(), "unavailable after " + secondsMax + " s");
  }

  private void bootWithAllTablesDamaged(int server) {
    var disk = (FederatedDisk) federation.machine(server).disk().stores();
    for (ShardId shard : federation.node(1).identity().shards()) {
      assertTrue(disk.state().corruptTables(shard, new SplittableRandom(1)));
    }
    federation.machine(server).boot();
  }

  private void restartWithDamagedTables(int server) {
    if (federation.machine(server).isUp()) {
      federation.machine(server).crash();
    }
    var disk = (FederatedDisk) federation.machine(server).disk().stores();
    assertTrue(disk.state().corruptTables(S1, new SplittableRandom(1)));
    federation.machine(server).boot();
  }

  private void replaceDisk(int server) {
    federation.replaceDisk(server, signer(10 + server));
    submit(List.of(rekey(server)));
  }

  private Value rekey(int server) {
    var key = signer(10 + server);
    var domain = federation.node(1).identity().domain();
    var rekey = Rekey.sign(domain, new NodeId(server), key, federation.now(), memberSigner(server));
    return Value.wrap(Encoder.encode(rekey::write));
  }

  private void submit(List<Value> changes) {
    NodeId leader =
        federation.node(1).replica(ShardId.DIRECTORY).orElseThrow().agreement().leader();
    deliver(4, (int) leader.number(), submission(changes));
  }

  private void deliver(int from, int to, Message message) {
    federation
        .machine(to)
        .arrive(new Input.Deliver(new NodeId(from), Stamp.NONE, Envelopes.wrap(message)));
  }

  private FederatedReplica replica(int server) {
    return federation.node(server).replica(S1).orElseThrow();
  }

  private static boolean isIgnored(NodeId to, Message message) {
    return to.number() == 4 && isForS1(message);
  }

  private static boolean isForS1(Message message) {
    return message instanceof ReplicaMessage inner && inner.shard().equals(S1);
  }

  private static boolean carriesRows(Message message) {
    return message instanceof ReplicaMessage.StateReply state
        && state.reply().query() instanceof Query.VersionRows;
  }

  private void replaceSecondMember() {
    federation.add(
        new ServerIdentity(FIRST, SignatureScheme.SIMULATED, member(5), new NodeId(5), signer(5)));
    Configuration next = FIRST.successor(List.of(member(1), member(3), member(4), member(5)));
    submit(IntStream.rangeClosed(1, 3).mapToObj(member -> approval(next, member)).toList());
    federation.run(1_000);
    assertTrue(federation.node(1).configuration().memberOf(new NodeId(5)).isPresent());
  }

  private Value approval(Configuration next, int member) {
    var domain = federation.node(1).identity().domain();
    var approval = Approval.sign(domain, next, member, federation.now(), memberSigner(member));
    return Value.wrap(Encoder.encode(approval::write));
  }
}
