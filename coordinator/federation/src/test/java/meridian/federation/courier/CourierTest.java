package meridian.federation.courier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import meridian.federation.entry.Approval;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.entry.PeerMessage;
import meridian.federation.entry.Request;
import meridian.federation.fast.FastMessage;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.ConfigurationProposals;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.membership.TestFederation;
import meridian.federation.node.ByzantineFault;
import meridian.federation.node.ByzantineNode;
import meridian.federation.node.SimulatedFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.replica.ReplicaMessage;
import meridian.federation.sending.PeerChain;
import meridian.federation.testbed.FederatedDisk;
import meridian.federation.testbed.SimulatedLearner;
import meridian.federation.validate.TestParts;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.PeerKeys;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Now;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two federations of whole servers, between which the test carries the parcels.
@Tag("slow")
class CourierTest {
  private static final Now NOW = new Now(0, 0);

  private static final class Side {
    final Configuration first;
    final SimulatedFederation servers;

    /// One element for each shipment that a server has sent to one receiver.
    final List<Shipment> sent = new ArrayList<>();

    Side(Configuration first) {
      this.first = first;
      this.servers = new SimulatedFederation(first);
    }

    FederatedReplica replica(int server) {
      return servers.node(server).replica(TestParts.S2).orElseThrow();
    }

    ChannelStatus status() {
      return ChannelStatus.allOf(servers.node(1).replicas()).getFirst();
    }

    void send(String name, Value body) {
      Key key = PeerKeys.outgoing(status().peer().cluster(), Key.utf8(name));
      var ended =
          assertInstanceOf(
              ClientMessage.Ended.class, servers.commit(1, List.of(new Write.Put(key, body))));
      assertInstanceOf(Outcome.Committed.class, ended.outcome());
    }
  }

  private final Side west = new Side(PeerChain.federation("west", 4));
  private Side east = west;
  private long nowMicros;

  private void connect(Configuration other) {
    east = new Side(other.withPeers(PeerChain.naming(west.first)));
    Configuration proposal =
        ConfigurationProposals.enact(
            west.first, west.first.withPeers(PeerChain.naming(east.first)));
    west.servers.submit(
        1,
        IntStream.rangeClosed(1, 3)
            .<ConfigurationChange>mapToObj(
                member ->
                    Approval.sign(
                        TestFederation.domain(west.first),
                        proposal,
                        member,
                        west.servers.now(),
                        TestFederation.memberSigner(member)))
            .toList());
    run(1_500);
    assertEquals(1, east.status().peer().number());
    west.sent.clear();
    east.sent.clear();
  }

  private void run(long millis) {
    for (long left = millis; left > 0; left -= 20) {
      nowMicros += 20_000;
      west.servers.run(20);
      east.servers.run(20);
      carry(west, east);
      carry(east, west);
    }
  }

  private void carry(Side from, Side to) {
    for (int server = 1; server <= from.first.members().size(); server++) {
      for (Courier.Parcel parcel : from.servers.node(server).courier().takeParcels()) {
        for (PeerAddress receiver : parcel.receivers()) {
          assertEquals(to.first.hash(), receiver.federation());
          from.sent.add(Shipment.decode(parcel.shipment().unsafeBytes()));
          to.servers
              .node((int) receiver.server().number())
              .courier()
              .receive(
                  new PeerAddress(from.first.hash(), new NodeId(server)),
                  parcel.shipment().unsafeBytes(),
                  new Now(nowMicros, 0));
        }
      }
    }
  }

  private void assertShipmentsPerBatch(int members, int expected) {
    connect(PeerChain.federation("east", members));
    west.send("a", Value.utf8("1"));
    run(3_000);
    assertEquals(1, west.status().sent());
    assertEquals(expected, west.sent.size());
    assertEquals(expected, east.sent.size());
  }

  @Test
  void aBatchAndItsAcknowledgementEachTakeOneShipmentMoreThanTheFaults() {
    assertShipmentsPerBatch(7, 1 + 2 + 1);
  }

  @Test
  void aMuchLargerPeerTakesThePartitionedNumber() {
    assertShipmentsPerBatch(10, 6);
  }

  @Test
  void theLargestMessageArrivesAndALearnerSeesBothEnds() {
    connect(PeerChain.federation("east", 4));
    Value body = Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]);
    west.send("a", body);
    run(3_000);
    assertEquals(List.of(), learned(west));
    assertEquals(
        List.of(Map.entry(PeerKeys.incoming("west", 1, Key.utf8("a")), body)), learned(east));
  }

  private static List<Map.Entry<Key, Value>> learned(Side side) {
    var learner =
        new SimulatedLearner(
            side.first,
            Optional.empty(),
            List.of(new NodeId(1)),
            _ -> Optional.of(side.servers.node(1)));
    Timestamp now = side.servers.now();
    for (int step = 0; learner.snapshot().isBefore(now); step++) {
      assertTrue(step < 100, "the learner lags");
      side.servers.run(100);
      learner.step();
    }
    return learner.rows().stream().map(row -> Map.entry(row.key(), row.value())).toList();
  }

  @Test
  void aReplicaWithTransferredStateShipsABacklogWhoseBlocksItLacks() {
    connect(PeerChain.federation("east", 4));
    west.send("a", Value.utf8("1"));
    west.send("b", Value.utf8("2"));
    west.servers.machine(2).crash();
    ((FederatedDisk) west.servers.machine(2).disk().stores()).state().loseState(TestParts.S2);
    west.servers.machine(2).boot();
    west.servers.run(5_000);
    assertTrue(west.replica(2).isAvailable());
    for (int round = 0; west.status().sent() < 2; round++) {
      assertTrue(round < 3_000, "the backlog stays");
      west.servers.run(20);
      List.of(1, 3, 4).forEach(server -> west.servers.node(server).courier().takeParcels());
      east.servers.run(20);
      carry(west, east);
      carry(east, west);
    }
    assertEquals(2, east.status().received());
  }

  /// The second batch is the largest possible one.
  @Test
  void aBacklogArrivesAfterItsBlocksArePruned() {
    connect(PeerChain.federation("east", 4));
    west.send("a", Value.utf8("1"));
    west.send("b", Value.wrap(new byte[PeerMessage.BATCH_BYTES_TARGET - 2]));
    west.send("c", Value.wrap(new byte[Limits.PORTABLE_VALUE_BYTES_MAX]));
    long written = west.replica(1).validatorState().head().height();
    requestOfQuorum(new Request.Retain(west.servers.now(), Timestamp.MAX, true));
    west.servers.skip(1_000_000);
    west.servers.run(11_000);
    long below = west.replica(1).archive().prunableBelow();
    requestOfQuorum(new Request.Prune(west.servers.now(), below));
    assertTrue(west.replica(1).archive().firstHeight() > written);
    west.servers.machine(1).crash();
    west.servers.machine(1).boot();
    for (int second = 0; second == 0 || west.status().sent() < 3; second++) {
      assertTrue(second < 40, "the backlog stays");
      run(1_000);
    }
    assertEquals(3, east.status().received());
  }

  private void requestOfQuorum(Request request) {
    var now = new Now(0, 1_000 * west.servers.now().millis());
    for (int server = 1; server <= 3; server++) {
      assertEquals(Optional.empty(), west.replica(server).submit(request, now));
    }
    west.servers.run(200);
  }

  @Test
  void aDamagedShipmentIsRefusedAndItsSenderMuted() {
    connect(PeerChain.federation("east", 4));
    west.send("a", Value.utf8("1"));
    west.servers.run(100);
    byte[] honest =
        IntStream.rangeClosed(1, 4)
            .mapToObj(server -> west.servers.node(server).courier().takeParcels())
            .flatMap(List::stream)
            .findFirst()
            .orElseThrow()
            .shipment()
            .toByteArray();
    Courier courier = east.servers.node(1).courier();
    var random = new SplittableRandom(1);
    for (int i = 0; i < 3_000; i++) {
      byte[] damaged =
          Arrays.copyOf(honest, i % 10 == 0 ? 1 + random.nextInt(honest.length) : honest.length);
      damaged[random.nextInt(damaged.length)] ^= (byte) (1 + random.nextInt(255));
      courier.receive(
          new PeerAddress(west.first.hash(), new NodeId(1)),
          damaged,
          new Now(-2_000_000L * (3_000 - i), 0));
    }
    var liar = new PeerAddress(west.first.hash(), new NodeId(2));
    long before = courier.rejected();
    courier.receive(
        liar,
        ByzantineNode.distort(
                new Courier.Parcel(List.of(), Value.wrap(honest)), ByzantineFault.TWINS)
            .orElseThrow()
            .shipment()
            .unsafeBytes(),
        NOW);
    courier.receive(liar, honest, NOW);
    assertEquals(before + 2, courier.rejected());
    east.servers.run(500);
    assertEquals(0, east.status().received());
    courier.receive(new PeerAddress(west.first.hash(), new NodeId(3)), honest, NOW);
    east.servers.run(500);
    assertEquals(1, east.status().received());
  }

  @Test
  void earlierRulesRefuseOnlyTheKeysThatLookLikeMessages() {
    var earlier = new SimulatedFederation(west.first.withRules(2));
    Write message = new Write.Put(PeerKeys.outgoing("east", Key.utf8("a")), Value.EMPTY);
    assertFalse(earlier.commit(1, List.of(message)) instanceof ClientMessage.Ended);
    Write other = new Write.Put(PeerKeys.of("east").start(), Value.EMPTY);
    var ended = assertInstanceOf(ClientMessage.Ended.class, earlier.commit(1, List.of(other)));
    assertInstanceOf(Outcome.Committed.class, ended.outcome());
  }

  @Test
  void aMessageTakesNoFastPath() {
    List<Member> apart =
        west.first.members().stream()
            .map(
                one ->
                    one.withServers(
                        one.servers().stream()
                            .map(
                                old ->
                                    new Server(old.id(), old.key(), one.name(), "localhost", 0, 0))
                            .toList()))
            .toList();
    connect(
        new Configuration("east", 0, 3, apart, List.of(), List.of(), west.first.splits(), false));
    var votes = new AtomicInteger();
    east.servers.drop(
        (_, message) -> {
          votes.addAndGet(
              message instanceof ReplicaMessage.Fast(_, FastMessage.TentativeVote _) ? 1 : 0);
          return false;
        });
    east.send("a", Value.EMPTY);
    assertEquals(0, votes.get());
    east.servers.put(1, "1", "z");
    assertTrue(votes.get() > 0);
  }
}
