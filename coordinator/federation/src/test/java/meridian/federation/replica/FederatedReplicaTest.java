package meridian.federation.replica;

import static meridian.federation.validate.TestParts.BOTH;
import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.S1;
import static meridian.federation.validate.TestParts.S2;
import static meridian.federation.validate.TestParts.across;
import static meridian.federation.validate.TestParts.increment;
import static meridian.federation.validate.TestParts.local;
import static meridian.federation.validate.TestParts.number;
import static meridian.federation.validate.TestParts.payment;
import static meridian.federation.validate.TestParts.running;
import static meridian.federation.validate.TestParts.signed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import meridian.federation.agreement.AgreementMessage;
import meridian.federation.agreement.AgreementMessage.Status;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.replica.TestReplicas.Packet;
import meridian.federation.validate.Mutations;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.state.ShardState;
import org.junit.jupiter.api.Test;

/// Tests the replicas of two shards in a federation of four. Initially, member 2 leads shard 1, and
/// member 3 leads shard 2.
class FederatedReplicaTest {
  private final TestReplicas net = new TestReplicas(BOTH);

  private void pay() {
    TxnId txn = net.id(1);
    BOTH.forEach(shard -> net.submit(running(txn, shard, payment("org1", 5))));
  }

  private long round() {
    return net.replica(1, S1).agreement().view().round();
  }

  private static ReplicaMessage submit(TxnPart part) {
    return submit(part, false);
  }

  private static ReplicaMessage submit(TxnPart part, boolean forwarded) {
    return new ReplicaMessage.Submit(
        S1, forwarded, List.of(Value.wrap(Encoder.encode(signed(part)::write))));
  }

  @Test
  void aVoteCrossesShardsInThreeMessages() {
    net.delivered.clear();
    pay();
    net.run(50);
    net.assertEverywhere(-5, S1, "b");
    net.assertEverywhere(5, S2, "y");
    net.run(2_000);
    assertEquals(List.of(2, 3, 4), relayersTo(S1));
    assertEquals(List.of(1, 3, 4), relayersTo(S2));
  }

  private List<Integer> relayersTo(ShardId shard) {
    return net.delivered.stream()
        .filter(
            packet ->
                packet.message() instanceof ReplicaMessage.Relay relay
                    && relay.shard().equals(shard))
        .map(Packet::from)
        .sorted()
        .toList();
  }

  @Test
  void aLeaderCannotCensorByFillingTheQueuesOfForwardedRequests() {
    net.drops = packet -> packet.to() == 2 && packet.message() instanceof ReplicaMessage.Submit;
    Value large = Value.wrap(new byte[700 * 1024]);
    Write[] writes =
        IntStream.range(0, 3)
            .mapToObj(i -> new Write.Put(Key.utf8("a" + i), large))
            .toArray(Write[]::new);
    List<TxnPart> decoys = new ArrayList<>();
    for (int second = 0; second < 5 && round() == 0; second++) {
      // Member 1 forwards each decoy just before its own request. The leader then orders the decoy.
      decoys.add(local(net.id(2), List.of(), writes));
      net.send(new Packet(2, 1, submit(decoys.getLast(), second % 2 == 0)));
      net.run(100);
      if (second == 0) {
        net.submit(increment(net.id(1), "a"));
      }
      net.run(100);
      if (second > 0) {
        net.submit(decoys.get(second - 1));
      }
      net.run(800);
    }
    assertEquals(1, number(net.replica(1, S1).state(), "a"));
  }

  @Test
  void aLeaderCannotStayByCensoringTheCheckpointOfAJoiningReplica() {
    net.drops =
        packet ->
            packet.to() == 2
                && (packet.message() instanceof ReplicaMessage.Submit
                    || packet.message() instanceof ReplicaMessage.Consensus(_, Status _));
    net.replica(4, S1).transferState(CONFIGURATION);
    net.submit(increment(net.id(1), "a"));
    net.run(10_000);
    assertEquals(1, number(net.replica(4, S1).state(), "a"));
  }

  @Test
  void lostReceiptsAreAskedForAgainAfterARestart() {
    net.drops =
        packet ->
            packet.message() instanceof ReplicaMessage.Relay relay && relay.shard().equals(S1);
    pay();
    net.run(5_500);
    net.submit(increment(net.id(1), "a"));
    net.run(50);
    IntStream.rangeClosed(1, 4)
        .forEach(member -> BOTH.forEach(shard -> net.site(member, shard).restart()));
    net.drops = _ -> false;
    net.run(500);
    net.assertEverywhere(-5, S1, "b");
    net.assertEverywhere(1, S1, "a");
    net.assertEverywhere(5, S2, "y");
  }

  @Test
  void aReceiptIsProvenOnceForAllItsRepetitions() {
    net.drops = packet -> packet.message() instanceof ReplicaMessage.Relay;
    pay();
    net.run(500);
    List<ProvenReceipt> repeated = new ArrayList<>();
    net.drops =
        packet -> {
          if (packet.message() instanceof ReplicaMessage.Relay relay
              && packet.from() == 1
              && relay.source().equals(S1)) {
            repeated.addAll(relay.receipts());
          }
          return packet.message() instanceof ReplicaMessage.Relay relay
              && !relay.receipts().isEmpty();
        };
    net.run(4_500);
    assertTrue(repeated.size() > 1);
    repeated.forEach(proven -> assertSame(repeated.getFirst(), proven));
  }

  @Test
  void aTransferCarriesUndecidedPartsAndTheResultsOfPrograms() {
    pay();
    net.run(50);
    net.drops = packet -> packet.message() instanceof ReplicaMessage.Relay;
    pay();
    net.run(50);
    net.replica(4, S1).transferState(CONFIGURATION);
    net.run(2_000);
    ShardState original = net.replica(1, S1).state();
    ShardState copy = net.replica(4, S1).state();
    assertEquals(1, copy.prepared().size());
    assertEquals(original.tables(), copy.tables());
    assertEquals(
        original.versions().outcomes(Optional.empty(), Timestamp.MAX, 9),
        copy.versions().outcomes(Optional.empty(), Timestamp.MAX, 9));
    net.drops = _ -> false;
    net.run(1_100);
    net.assertEverywhere(-10, S1, "b");
  }

  @Test
  void aWithheldPartIsFenced() {
    net.submit(across(net.id(4), S1));
    net.run(4_900);
    assertEquals(1, net.replica(1, S1).state().prepared().size());
    net.run(1_600);
    net.assertEverywhere(0, S1, "a");
    assertEquals(0, round());
  }

  @Test
  void aRequestWaitsForALock() {
    TxnId txn = net.id(4);
    net.submit(across(txn, S1));
    net.run(50);
    net.submit(increment(net.id(1), "a"));
    net.run(300);
    net.submit(across(txn, S2));
    net.run(50);
    net.assertEverywhere(2, S1, "a");
  }

  @Test
  void followersForwardWhatTheLeaderLacks() {
    net.send(new Packet(4, 1, submit(increment(net.id(4), "a"))));
    net.run(1_200);
    net.assertEverywhere(1, S1, "a");
    assertEquals(0, round());
  }

  @Test
  void aCensoringLeaderIsReplaced() {
    net.drops = packet -> packet.to() == 2 && packet.message() instanceof ReplicaMessage.Submit;
    net.submit(increment(net.id(1), "a"));
    net.run(3_500);
    net.assertEverywhere(1, S1, "a");
  }

  @Test
  void replaysDeposeNobody() {
    ReplicaMessage replay = submit(increment(net.id(4), "a"));
    for (int i = 0; i < 60; i++) {
      IntStream.rangeClosed(1, 3).forEach(member -> net.send(new Packet(4, member, replay)));
      net.run(50);
    }
    net.assertEverywhere(1, S1, "a");
    assertEquals(0, round());
  }

  @Test
  void aFloodIsCutOffAndDelaysNoOtherMember() {
    Value large = Value.wrap(new byte[400_000]);
    for (int i = 0; i < 8; i++) {
      net.send(
          new Packet(
              4,
              2,
              submit(
                  local(
                      net.id(4),
                      List.of(),
                      new Write.Add(Key.utf8("a"), 1),
                      new Write.Put(Key.utf8("a4"), large)))));
    }
    net.send(new Packet(1, 2, submit(increment(net.id(1), "a1"))));
    long before = net.replica(1, S1).state().slot();
    net.run(50);
    ShardState state = net.replica(1, S1).state();
    assertEquals(6, number(state, "a"));
    assertTrue(state.latest(Key.utf8("a1")).orElseThrow().slot() <= before + 2);
  }

  @Test
  void settledOutcomesAreForgotten() {
    TxnId txn = net.id(1);
    BOTH.forEach(shard -> net.submit(across(txn, shard)));
    net.run(50);
    assertTrue(net.replica(1, S1).state().versions().outcome(txn).isPresent());
    net.skip(800_000);
    net.skip(11_000);
    net.skip(31_000); // Until then, a peer could repair the state before the collection.
    assertEquals(Optional.empty(), net.replica(1, S1).state().versions().outcome(txn));
  }

  @Test
  void garbledMessagesChangeNothing() {
    net.replica(1, S1).transferState(CONFIGURATION);
    net.run(2_500);
    pay();
    net.run(100);
    List<Packet> samples =
        net.delivered.stream()
            .filter(packet -> !(packet.message() instanceof ReplicaMessage.Consensus))
            .toList();
    var random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      Packet sample = samples.get(random.nextInt(samples.size()));
      try {
        ReplicaMessage garbled =
            ReplicaCodec.decode(Mutations.of(ReplicaCodec.encode(sample.message()), random));
        if (BOTH.contains(garbled.shard())) {
          net.send(new Packet(sample.from(), sample.to(), garbled));
        }
      } catch (InvalidChain malformed) {
        continue;
      }
      net.run(i % 20 == 0 ? 50 : 0);
    }
    net.assertEverywhere(5, S2, "y");
    net.assertEverywhere(-5, S1, "b");
  }

  private static TxnPart large(TxnId txn, int values, int bytes) {
    return local(
        txn,
        List.of(),
        IntStream.range(0, values)
            .mapToObj(i -> new Write.Put(Key.utf8("a" + i), Value.wrap(new byte[bytes])))
            .toArray(Write[]::new));
  }

  @Test
  void aForwardedRequestThatMustWaitDeposesNobody() {
    TxnId batch = net.id(4);
    net.submit(running(batch, S1, payment("org4", 5)));
    net.run(50);
    // The followers forwarded this request just before they saw the batch that uses its id.
    ReplicaMessage blocked = submit(large(batch.nextAttempt(), 3, 700 * 1024), true);
    ReplicaMessage ready = submit(increment(net.id(4), "a"));
    net.drops = packet -> packet.from() == 4 && packet.to() == 2;
    for (int follower : List.of(1, 3)) {
      net.send(new Packet(follower, 2, blocked));
      net.send(new Packet(4, follower, ready));
    }
    net.run(2_500);
    assertEquals(0, round());
    assertEquals(1, number(net.replica(1, S1).state(), "a"));
  }

  @Test
  void aLongQueueIsResentInPortions() {
    net.drops = packet -> packet.message() instanceof ReplicaMessage.Submit;
    IntStream.range(0, 30).forEach(_ -> net.submit(large(net.id(1), 1, 10_000)));
    net.submit(increment(net.id(1), "a"));
    net.run(50);
    net.drops = _ -> false;
    net.run(900);
    net.assertEverywhere(0, S1, "a");
    net.run(1_000);
    net.assertEverywhere(1, S1, "a");
  }

  @Test
  void aReplicaWhoseLastVoteATransferSkippedVotesWhenItIsNeeded() {
    net.drops =
        packet ->
            packet.to() == 4
                && packet.message()
                    instanceof ReplicaMessage.Consensus(_, AgreementMessage.Commit _);
    net.submit(increment(net.id(1), "a"));
    net.run(50);
    net.replica(4, S1).transferState(CONFIGURATION);
    net.drops = _ -> false;
    net.run(2_500);
    net.drops = packet -> packet.from() == 1;
    net.submit(increment(net.id(3), "a"));
    net.run(3_000);
    assertEquals(2, number(net.replica(4, S1).state(), "a"));
  }
}
