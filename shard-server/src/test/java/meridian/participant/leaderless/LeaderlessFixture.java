package meridian.participant.leaderless;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.commit.LeaderlessMessage.PreAccept;
import meridian.commit.LeaderlessMessage.Propose;
import meridian.commit.LeaderlessMessage.Proven;
import meridian.commit.ParticipantMessage;
import meridian.commit.ParticipantMessage.QueryOrFence;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Observed;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.Log;
import meridian.shard.ShardLayout;
import meridian.shard.ShardReplica;
import meridian.shard.TransferFixture;
import meridian.shard.TransferFixture.Letter;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Machine;
import meridian.storage.TxnRecord;
import meridian.storage.Version;

/// Three or five nodes of one shard that A leads. Tests play the coordinators. Methods that take
/// nodes deliver messages only among those, and drop the rest.
public final class LeaderlessFixture {
  public static final NodeId D = new NodeId(4);
  public static final NodeId E = new NodeId(5);
  static final Key KEY = Key.utf8("k");
  private static final NodeId COORDINATOR = new NodeId(70_000);

  /// How far a part's timestamp is ahead of the clock, so that it never accidentally falls among
  /// the past timestamps that the leader has claimed.
  private static final long LEAD_MILLIS = 1_900;

  public final TransferFixture net;
  public final NodeId[] all;
  ShardMap map;
  private int txns;

  /// Starts a shard that is not yet leaderless.
  public LeaderlessFixture(int replicas, Tuning tuning) {
    List<NodeId> members = List.of(A, B, C, D, E).subList(0, replicas);
    all = members.toArray(NodeId[]::new);
    map = new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, members)));
    net = new TransferFixture(tuning, new ShardLayout(map, List.of(A)));
    members.forEach(id -> net.machines.computeIfAbsent(id, _ -> net.new Machine(id, net.now())));
    run(300, all);
    assertTrue(net.leads(A));
  }

  public static LeaderlessFixture inPeriod(int replicas) {
    return inPeriod(replicas, Tuning.DEFAULT);
  }

  static LeaderlessFixture inPeriod(int replicas, Tuning tuning) {
    var fixture = new LeaderlessFixture(replicas, tuning);
    fixture.setPolicy(true);
    fixture.run(500, fixture.all);
    assertTrue(Stream.of(fixture.all).allMatch(fixture::isInPeriod));
    return fixture;
  }

  /// All nodes read the map and the policy.
  void setPolicy(boolean isLeaderless) {
    List<ShardId> shards = isLeaderless ? List.of(SHARD) : List.of();
    for (NodeId node : all) {
      net.step(
          node,
          new Input.Mapped(map, List.of(A), Optional.empty(), Optional.empty(), Map.of(), shards));
    }
  }

  public void run(long millis, NodeId... nodes) {
    net.run(1_000 * millis, nodes);
  }

  /// The first of the nodes takes over from a silent leader.
  void elect(NodeId... nodes) {
    net.micros += 900_000;
    net.step(nodes[0], new Input.Tick());
    exchange(nodes);
    assertTrue(net.leads(nodes[0]));
  }

  public static Predicate<Letter> is(Class<? extends Message> kind) {
    return letter -> kind.isInstance(letter.message());
  }

  /// Delivers messages among the nodes, and returns those that were dropped.
  List<Letter> exchange(NodeId... nodes) {
    net.deliver(TransferFixture.among(nodes));
    List<Letter> dropped = List.copyOf(net.letters);
    net.letters.clear();
    return dropped;
  }

  public void heal() {
    net.lost = _ -> false;
  }

  /// A coordinator sends a message to the first of the nodes.
  public List<Letter> send(Message message, NodeId... nodes) {
    net.step(nodes[0], new Input.Deliver(COORDINATOR, clock(), message));
    return exchange(nodes);
  }

  List<Letter> propose(TxnPart part, NodeId... nodes) {
    return send(new Propose(part), nodes);
  }

  TxnPart prove(TxnPart part, NodeId... nodes) {
    propose(part, nodes);
    assertTrue(isProven(part));
    return part;
  }

  public TxnPart prepare(TxnPart part, NodeId... nodes) {
    send(new ParticipantMessage.PrepareTxn(part), nodes);
    return part;
  }

  void commit(TxnPart part, NodeId... nodes) {
    send(new ParticipantMessage.Decided(SHARD, part.txn(), new Decision.Commit(part.ts())), nodes);
  }

  void query(TxnPart part, NodeId... nodes) {
    send(
        new ParticipantMessage.QueryOrFence(
            SHARD, part.txn(), part.participants(), QueryOrFence.COORDINATOR),
        nodes);
  }

  /// Proposes a part to one node, and returns whether that voted.
  boolean votesFor(TxnPart part, NodeId node) {
    return propose(part, node).stream().anyMatch(is(PreAccept.class));
  }

  Timestamp clock() {
    return Timestamp.ofMicros(net.now().wallMicros());
  }

  public static Write put(String value) {
    return new Write.Put(KEY, Value.utf8(value));
  }

  /// A transaction of this shard alone. Later ones are younger, and have larger timestamps.
  public TxnPart write(Write... writes) {
    return part(clock(), List.of(SHARD), List.of(), writes);
  }

  /// Returns a single-shard transaction that has also read `KEY` at A.
  TxnPart readThen(Write... writes) {
    return part(
        clock(), List.of(SHARD), List.of(new Observed(KeyRange.point(KEY), net.slot(A))), writes);
  }

  /// A part that holds its locks until it is decided.
  TxnPart ofTwoShards(Write... writes) {
    return part(clock(), List.of(SHARD, new ShardId(2)), List.of(), writes);
  }

  TxnPart part(Timestamp begin, List<ShardId> participants, List<Observed> reads, Write... writes) {
    var txn = new TxnId(begin, 2, ++txns, 0);
    Timestamp ts = clock().plusMillis(LEAD_MILLIS + txns);
    return TxnPart.of(
        txn, SHARD, ts, ts.plusMillis(10_000), COORDINATOR, participants, reads, List.of(writes));
  }

  /// The same part with another timestamp, as a second coordinator would send it.
  TxnPart at(Timestamp ts, TxnPart part) {
    return TxnPart.of(
        part.txn(),
        SHARD,
        ts,
        part.deadline(),
        COORDINATOR,
        part.participants(),
        part.reads(),
        part.writes());
  }

  public ShardReplica replica(NodeId node) {
    return net.machines.get(node).replica();
  }

  boolean isInPeriod(NodeId node) {
    return replica(node).shardState().leaderless().isPresent();
  }

  Optional<LeaderlessObstacle> obstacle() {
    return replica(A).participant().leaderless().obstacle();
  }

  int voteCount(NodeId node) {
    return replica(node).participant().leaderless().voteCount();
  }

  <M extends Message> List<M> delivered(Class<M> kind) {
    return net.delivered.stream().filter(is(kind)).map(Letter::message).map(kind::cast).toList();
  }

  boolean isProven(TxnPart part) {
    return delivered(Proven.class).stream().anyMatch(m -> m.subject().txn().equals(part.txn()));
  }

  <T extends Command> Stream<T> logged(Class<T> kind, NodeId node) {
    Log log = replica(node).group().log();
    return LongStream.rangeClosed(log.slotFirst(), log.slotLast())
        .mapToObj(slot -> log.get(slot).command())
        .filter(kind::isInstance)
        .map(kind::cast);
  }

  Optional<Command.Vote> loggedVote(TxnPart part, NodeId node) {
    return logged(Command.Vote.class, node)
        .filter(vote -> vote.txn().equals(part.txn()))
        .findFirst();
  }

  Optional<Value> value(NodeId node) {
    return replica(node).shardState().latest(KEY).flatMap(Version::value);
  }

  /// Asserts that the node has applied the commit, at the proposed timestamp.
  public void assertCommitted(TxnPart part, NodeId node) {
    assertEquals(
        Optional.of(new Decision.Commit(part.ts())),
        replica(node).shardState().versions().outcome(part.txn()).map(TxnRecord::decision));
  }

  void assertRefused(TxnPart part, NodeId node) {
    assertInstanceOf(Command.Fence.class, loggedVote(part, node).orElseThrow());
  }
}
