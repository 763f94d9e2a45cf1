package meridian.federation.node;

import static meridian.federation.membership.TestFederation.member;
import static meridian.federation.membership.TestFederation.signer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.transfer.PieceReply;
import meridian.federation.transfer.Query;
import meridian.model.Key;
import meridian.model.NodeId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests which peers a state transfer trusts across a membership change (rule D3). Member 4 is
/// faulty, and may halt a shard by ignoring it. The departing member keeps running.
@Tag("slow")
class StateSourcesTest extends MembershipSchedules {
  /// Until a second member answers, three of the four members are faulty or without state, and only
  /// the departed member could confirm the state.
  @Test
  void anInterruptedTransferResumesWhenASecondMemberAnswers() {
    federation.put(1, "old", "a");
    federation.drop((to, message) -> isIgnored(to, message) || carriesRows(message));
    replica(3).transferState(FIRST);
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
        (_, message) -> {
          if (message instanceof ReplicaMessage.StateReply(_, PieceReply reply)) {
            reply.body().ifPresent(body -> forge(reply.query(), body));
            return true;
          }
          return isOffer(message);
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
    assertTrue(
        federation.trouble(federation.node(3)).orElseThrow().contains("proof of configuration 1"));
    dropFrom((from, message) -> isOffer(message) && from.number() != 5);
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
    federation.drop((_, message) -> isOffer(message));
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
    federation = SimulatedFederation.withPeerPorts(TestFederation.configuration(5, Key.utf8("m")));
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
    federation.drop((_, _) -> false);
    awaitState(2, 60);
    federation.run(35_000);
    federation.put(1, "new", "a");
  }
}
