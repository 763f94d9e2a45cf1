package meridian.participant.stage;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.codec.MessageCodec;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.model.ChangeCursor;
import meridian.model.HiddenKeys;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Migrations;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.StageAnswer;
import meridian.model.StageRequest;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.model.Write;
import meridian.node.Input;
import meridian.participant.group.Settings;
import meridian.participant.leaderless.LeaderlessFixture;
import meridian.paxos.PaxosMessage;
import meridian.shard.TransferFixture;
import meridian.shard.TransferFixture.Letter;
import meridian.shard.Tuning;
import meridian.state.ShardState;
import meridian.state.SortedWrites;
import meridian.state.StateMessage;
import meridian.validation.WorkLimits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Stages on three replicas with table stores, through transfers, repairs and migrations.
@Tag("slow")
class StageReplicasTest {
  private static final NodeId CLIENT = new NodeId(70_000);
  private static final NodeId[] ALL = {A, B, C};

  private TransferFixture net = new TransferFixture(TransferFixture.FORGETFUL);
  private NodeId[] alive = ALL;
  private int ids;

  private TxnId newId() {
    return new TxnId(Timestamp.ofMicros(net.now().wallMicros()), 9, ++ids, 0);
  }

  private NodeId leader() {
    for (int i = 0; i < 200; i++) {
      Optional<NodeId> leader =
          Stream.of(alive)
              .filter(node -> net.machines.get(node).replica().group().mayPropose())
              .findFirst();
      if (leader.isPresent()) {
        return leader.get();
      }
      net.run(50_000, alive);
    }
    throw new AssertionError("no leader");
  }

  /// Repeats a block until it is stored, and returns the receipt.
  private Write.Staged store(TxnId stage, int number, List<Write> writes) {
    var block =
        new StageRequest.Append(
            number,
            stage,
            Isolation.SERIALIZABLE,
            Timestamp.ZERO,
            List.of(),
            SortedWrites.pack(writes));
    for (int i = 0; i < 200; i++) {
      NodeId leader = leader();
      net.delivered.clear();
      var request = new ParticipantMessage.ToStage(SHARD, 1, stage, block);
      net.step(leader, new Input.Deliver(CLIENT, Timestamp.ZERO, request));
      net.deliver(TransferFixture.among(alive));
      for (Letter letter : net.delivered) {
        if (letter.message()
            instanceof CoordinatorMessage.FromStage(_, _, StageAnswer.Stored stored)) {
          return stored.receipt();
        }
      }
      net.run(50_000, alive);
    }
    throw new AssertionError("block " + number + " is not stored");
  }

  private ShardState state(NodeId node) {
    return net.machines.get(node).replica().shardState();
  }

  private static Map<Key, Value> values(ShardState state) {
    Map<Key, Value> values = new TreeMap<>();
    state.scan(
        KeyRange.ALL,
        false,
        (key, version) -> {
          version.value().ifPresent(value -> values.put(key, value));
          return true;
        });
    return values;
  }

  private static Write put(String key, long value) {
    return new Write.Put(Key.utf8(key), Value.number(value));
  }

  /// C misses entries, loses its disk or has a damaged table at random points of a stage's life.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void aStageSurvivesTransfersAndRepairs(long seed) {
    var random = new Random(seed);
    Map<Key, Value> expected = new TreeMap<>();
    net.run(1_000_000, ALL);
    for (int round = 0; round < 3; round++) {
      TxnId stage = newId();
      for (int number = 1; number <= 3; number++) {
        SortedSet<Integer> keys =
            new TreeSet<>(random.ints(random.nextInt(1, 90), 0, 200).boxed().toList());
        List<Write> writes =
            keys.stream().map(key -> put("k%03d".formatted(key), random.nextInt())).toList();
        writes.forEach(write -> expected.put(write.key(), ((Write.Put) write).value()));
        store(stage, number, writes);
        disturb(random);
      }
      net.write(leader(), store(stage, 4, List.of()), alive);
      assertEquals(expected, values(state(leader())));
      disturb(random);
    }
    alive = ALL;
    net.run(8_000_000, ALL);

    for (NodeId node : ALL) {
      assertEquals(expected, values(state(node)), node::toString);
      assertEquals(
          List.of(),
          net.machines.get(node).state.piece(SHARD, HiddenKeys.ALL, Timestamp.MAX, 1).rows());
    }
  }

  private void disturb(Random random) {
    NodeId leader = leader();
    if (leader.equals(C)) {
      return;
    }
    switch (random.nextInt(5)) {
      case 0 -> alive = new NodeId[] {A, B};
      case 1 -> net.loseDisk(C);
      case 2 -> {
        net.machines.get(C).disk.corruptVersion(random);
        net.restart(C);
      }
      default -> alive = ALL;
    }
    net.run(50_000L * random.nextInt(12), alive);
  }

  @Test
  void aReplicaThatHasCopiedAnOpenStageShowsItsCommit() {
    net.run(1_000_000, ALL);
    TxnId stage = newId();
    Key longest = Key.utf8("z".repeat(Limits.KEY_BYTES_MAX));
    store(stage, 1, List.of(put("a", 1), new Write.Put(longest, Value.number(1))));
    Write.Staged receipt = store(stage, 2, List.of(put("a", 2)));
    net.run(2_000_000, ALL);
    net.delivered.clear();
    net.loseDisk(C);
    net.run(3_000_000, ALL);
    List<Letter> chunks =
        net.delivered.stream()
            .filter(one -> one.message() instanceof StateMessage.SnapshotChunk)
            .toList();
    assertFalse(chunks.isEmpty());
    for (Letter chunk : chunks) {
      assertEquals(
          chunk.message(),
          assertDoesNotThrow(() -> MessageCodec.decode(MessageCodec.encode(chunk.message()))));
    }

    alive = new NodeId[] {B, C};
    net.write(leader(), receipt, alive);
    net.run(50_000, alive);

    var expected = Map.of(Key.utf8("a"), Value.number(2), longest, Value.number(1));
    assertEquals(expected, values(state(C)));
    net.run(1_000_000, alive);
    assertEquals(expected, values(state(C)));
  }

  @Test
  void aBlockThatNeedsAKeyWhichEveryReplicaHasLostIsRefused() {
    net.run(1_000_000, ALL);
    net.write(A, put("a", 1), ALL);
    net.run(500_000, ALL);
    Key key = Key.utf8("a");
    for (NodeId node : ALL) {
      assertTrue(net.machines.get(node).disk.corruptVersion(SHARD, key, new Random(1)));
      net.restart(node);
    }
    TxnId stage = newId();
    List<Write> adds = List.of(new Write.Add(key, 1));
    var block =
        new StageRequest.Append(1, stage, Isolation.SERIALIZABLE, Timestamp.ZERO, List.of(), adds);

    for (int i = 0; i < 40; i++) {
      var request = new ParticipantMessage.ToStage(SHARD, 1, stage, block);
      net.step(leader(), new Input.Deliver(CLIENT, Timestamp.ZERO, request));
      net.run(500_000, ALL);
    }

    assertTrue(
        net.delivered.stream()
            .anyMatch(
                letter ->
                    letter.message()
                            instanceof CoordinatorMessage.FromStage(_, _, StageAnswer.Refused no)
                        && no.reason().detail().contains("damaged")));
    assertTrue(state(leader()).stages().isEmpty());
  }

  /// The index holds eight changes, and the log installs twenty rows at a time.
  @Test
  void aFollowerDeliversARevisionThatOverflowsItsChangeIndex() {
    var settings = Settings.builder().budgets(new WorkLimits(20, 600)).build();
    net = new TransferFixture(Tuning.builder().settings(settings).flushBytes(64).build());
    net.run(1_000_000, ALL);
    List<Write> writes =
        IntStream.range(0, 200).mapToObj(i -> put("k%03d".formatted(i), i)).toList();
    ChangeCursor cursor = ChangeCursor.after(Timestamp.ZERO);
    var spec = new WatchSpec(KeyRange.ALL, false, true);
    net.write(leader(), store(newId(), 1, writes), ALL);
    net.write(leader(), put("k150", -1), ALL);
    List<Key> seen = new ArrayList<>();

    for (int i = 0; i < 200; i++) {
      net.delivered.clear();
      var request =
          new ParticipantMessage.ChangesRequest(SHARD, 1, spec, cursor, Timestamp.MAX, 0, 10_000);
      net.step(C, new Input.Deliver(CLIENT, Timestamp.ZERO, request));
      net.run(50_000, ALL);
      for (Letter letter : net.delivered) {
        if (letter.message() instanceof CoordinatorMessage.ChangesReply reply) {
          assertTrue(reply.page().changes().size() <= 20);
          reply.page().changes().forEach(change -> seen.add(change.key()));
          cursor = reply.page().through();
        }
      }
    }

    assertEquals(
        Stream.concat(writes.stream().map(Write::key), Stream.of(Key.utf8("k150"))).toList(), seen);
  }

  @Test
  void aSplitOfTheLastKeysLeavesTheHiddenOnesWithTheirShard() {
    net = new TransferFixture(Tuning.DEFAULT);
    net.run(1_000_000, ALL);
    net.write(A, put("x", 1), ALL);
    TxnId stage = newId();
    store(stage, 1, List.of(put("a", 1)));
    net.run(6_000_000, ALL);
    Write.Staged receipt = store(stage, 2, List.of(put("b", 1)));
    var target = new ShardId(2);
    var plan = new Migrations.Plan(SHARD, target, KeyRange.from(Key.utf8("m")), List.of(ALL));
    var whole = new ShardMap.Shard(SHARD, KeyRange.ALL, 0, List.of(ALL));
    ShardMap split = new ShardMap(1, List.of(whole)).planning(plan);
    for (NodeId node : ALL) {
      net.step(
          node, new Input.Mapped(split, List.of(A), Optional.empty(), Optional.empty(), Map.of()));
    }
    net.run(5_000_000, ALL);
    assertFalse(state(A).hasAnyKeyIn(plan.keys()));

    net.write(leader(), receipt, ALL);

    assertEquals(Set.of(Key.utf8("a"), Key.utf8("b")), values(state(A)).keySet());
    assertEquals(
        List.of(),
        net.machines.get(A).state.piece(target, HiddenKeys.ALL, Timestamp.MAX, 1).rows());
  }

  @Test
  void aLeaseEndsAlthoughItsLeaderKeepsBeginningBallots() {
    store(newId(), 1, List.of(put("k", 1)));

    for (int i = 0; i < 4; i++) {
      assertFalse(state(A).stages().isEmpty());
      Ballot ballot = net.machines.get(A).replica().group().logBallot();
      var wanted = new PaxosMessage.BallotWanted(SHARD, ballot);
      net.step(A, new Input.Deliver(B, Timestamp.ZERO, wanted));
      net.run(3_000_000, ALL);
      assertTrue(ballot.isBelow(state(A).barrier()) && net.leads(A));
    }

    assertTrue(state(A).stages().isEmpty());
  }

  @Test
  void aReturningLeaderBeginsAFullLease() {
    TxnId stage = newId();
    store(stage, 1, List.of(put("k", 1)));
    net.run(7_000_000, ALL);
    handOver(A, B);
    assertTrue(renew(B, stage) instanceof StageAnswer.Stored);

    handOver(B, A);
    net.run(8_000_000, ALL);

    assertFalse(state(A).stages().isEmpty());
  }

  @Test
  void aLeaderRenewsNoLeaseBeforeItsBarrierIsChosen() {
    TxnId stage = newId();
    store(stage, 1, List.of(put("k", 1)));
    net.run(500_000, ALL);
    net.lost = letter -> letter.message() instanceof PaxosMessage.Accept && letter.from().equals(B);
    handOver(A, B);

    assertTrue(renew(B, stage) instanceof StageAnswer.Retry);

    net.lost = _ -> false;
    net.run(500_000, ALL);
    assertTrue(renew(B, stage) instanceof StageAnswer.Stored);
  }

  private void handOver(NodeId from, NodeId to) {
    var transfer = new PaxosMessage.TransferLeader(SHARD, to);
    net.step(from, new Input.Deliver(CLIENT, Timestamp.ZERO, transfer));
    net.run(200_000, ALL);
    assertTrue(net.machines.get(to).replica().group().mayPropose());
  }

  private StageAnswer renew(NodeId leader, TxnId stage) {
    net.letters.clear();
    var request = new ParticipantMessage.ToStage(SHARD, 1, stage, new StageRequest.Renew());
    net.step(leader, new Input.Deliver(CLIENT, Timestamp.ZERO, request));
    return net.letters.stream()
        .map(Letter::message)
        .filter(CoordinatorMessage.FromStage.class::isInstance)
        .map(message -> ((CoordinatorMessage.FromStage) message).answer())
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aStageEndsALeaderlessPeriodUntilItsOwnEnd() {
    var leaderless = LeaderlessFixture.inPeriod(3);
    net = leaderless.net;
    TxnId stage = newId();

    Write.Staged receipt = store(stage, 1, List.of(put("k", 1)));
    net.run(4_000_000, ALL);

    assertTrue(state(A).leaderless().isEmpty());
    net.write(A, receipt, ALL);
    net.run(4_000_000, ALL);
    assertTrue(state(A).leaderless().isPresent());
    assertEquals(Map.of(Key.utf8("k"), Value.number(1)), values(state(C)));
  }
}
