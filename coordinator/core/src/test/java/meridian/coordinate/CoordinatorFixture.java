package meridian.coordinate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.commit.TxnStatus;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.coordinate.routing.Router;
import meridian.entry.Ballot;
import meridian.entry.Configuration;
import meridian.model.Complaint;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Hlc;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lane;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Outcome;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.node.ClockStamp;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.rights.RequestAuthorizer;
import meridian.rights.RightsChecker;
import meridian.rights.User;
import meridian.shard.ShardLayout;
import meridian.storage.Feature;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Runs one coordinator in isolation. The test acts as its shards and clients.
public final class CoordinatorFixture {
  static final NodeId SELF = new NodeId(70_000);
  public static final NodeId CLIENT = new NodeId(80_000);
  public static final NodeId A = new NodeId(1);
  public static final NodeId B = new NodeId(2);
  public static final NodeId C = new NodeId(3);

  /// The three shards own the keys below `h`, from `h` to `p`, and from `p` on. Their initial
  /// leaders are A, B and C.
  public static final ShardId LOW = new ShardId(1);

  public static final ShardId MIDDLE = new ShardId(2);
  public static final ShardId HIGH = new ShardId(3);

  public static final int GENERATION = 4;

  public static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(
              1,
              List.of(
                  shard(LOW, KeyRange.of(Key.EMPTY, key("h")), List.of(A, B, C)),
                  shard(MIDDLE, KeyRange.of(key("h"), key("p")), List.of(B, C, A)),
                  shard(HIGH, KeyRange.from(key("p")), List.of(C, A, B)))),
          List.of(A, B, C));

  private static final long START_MICROS = 1_000_000_000_000L;
  private static final Ballot FIRST = new Ballot(1, A);

  public final List<Effects.Send> sent = new ArrayList<>();
  public final List<Effects.ReadCause> readCauses = new ArrayList<>();
  final Map<NodeId, String> logins = new TreeMap<>();
  final List<String> contradictions = new ArrayList<>();
  public final Set<Feature> unused = EnumSet.noneOf(Feature.class);
  private final Hlc hlc = new Hlc(Timestamp.ZERO, 500);
  public final Coordinator coordinator;
  public long epochId;

  /// The delay after which the last step requested another turn.
  public OptionalLong wakeMicros = OptionalLong.empty();

  private long micros = 1;
  private long requests;
  private long sequence;

  public CoordinatorFixture() {
    this(CoordinatorLimits.DEFAULT);
  }

  public CoordinatorFixture(CoordinatorLimits patience) {
    this(patience, new TreeMap<>());
  }

  /// @param distances the round-trip time to each server, in microseconds
  public CoordinatorFixture(CoordinatorLimits patience, SortedMap<NodeId, Long> distances) {
    this(patience, distances, ClockBound.NONE);
  }

  CoordinatorFixture(
      CoordinatorLimits patience, SortedMap<NodeId, Long> distances, ClockBound bound) {
    this(patience, distances, bound, User.UNRESTRICTED);
  }

  /// @param user the user as which all clients are logged in
  public CoordinatorFixture(
      CoordinatorLimits patience, SortedMap<NodeId, Long> distances, ClockBound bound, User user) {
    this(SELF, patience, distances, bound, user, false);
  }

  CoordinatorFixture(NodeId self) {
    this(
        self,
        CoordinatorLimits.DEFAULT,
        new TreeMap<>(),
        ClockBound.NONE,
        User.UNRESTRICTED,
        false);
  }

  public static CoordinatorFixture federated() {
    return new CoordinatorFixture(
        SELF, CoordinatorLimits.DEFAULT, new TreeMap<>(), ClockBound.NONE, User.UNRESTRICTED, true);
  }

  private CoordinatorFixture(
      NodeId self,
      CoordinatorLimits patience,
      SortedMap<NodeId, Long> distances,
      ClockBound bound,
      User user,
      boolean isFederated) {
    Router router = new Router(LAYOUT, distances);
    RequestAuthorizer gate =
        new RequestAuthorizer() {
          @Override
          public Optional<Complaint> refusal(NodeId client, ClientMessage.Request request) {
            return RightsChecker.refusal(user, request);
          }

          @Override
          public long epochId(NodeId client) {
            return epochId;
          }

          @Override
          public String userName(NodeId client) {
            return logins.getOrDefault(client, "");
          }
        };
    coordinator =
        new Coordinator(
            self,
            new RegionId("here"),
            hlc,
            router,
            patience,
            ClockRule.ofFile(bound),
            new CoordinatorHost(
                feature -> !unused.contains(feature),
                node -> node,
                () -> 0,
                gate,
                (request, client) -> Optional.empty(),
                isFederated));
    step(new Input.Tick());
    sent.clear();
  }

  private static ShardMap.Shard shard(ShardId id, KeyRange range, List<NodeId> replicas) {
    return new ShardMap.Shard(id, range, GENERATION, replicas);
  }

  public static Key key(String text) {
    return Key.utf8(text);
  }

  /// Returns a plain put of etcd's API, whose key is in [#HIGH].
  public ClientMessage.Commit plainPut() {
    Value value = EtcdValue.unversioned(ByteBuffer.allocate(1)).encode();
    return new ClientMessage.Commit(
        1,
        txn(),
        List.of(),
        List.of(new Write.Put(EtcdSpace.stored(new byte[1]), value)),
        Timestamp.ZERO,
        9_000_000,
        Isolation.STRICT_SERIALIZABLE,
        Timestamp.ZERO,
        Optional.empty(),
        Optional.of(Lane.of(7, clock().plusMillis(20_000))));
  }

  public static Write put(String key) {
    return new Write.Put(key(key), Value.utf8("1"));
  }

  private Now now() {
    return new Now(micros, START_MICROS + micros);
  }

  public Timestamp clock() {
    return Timestamp.ofMicros(START_MICROS + micros);
  }

  int inFlight() {
    return coordinator.inFlight();
  }

  public void knowsTime(boolean isKnown) {
    coordinator.knowsTime(isKnown);
  }

  /// Merges another node's clock reading into the coordinator's hybrid clock.
  void hears(Timestamp clock) {
    assertTrue(hlc.merge(clock, now().wallMicros()).isEmpty());
  }

  public void down(NodeId server) {
    step(new Input.Down(server));
  }

  public void step(Input input) {
    turn(List.of(input));
  }

  /// Delivers a client's requests in one turn.
  public void together(NodeId client, List<? extends ClientMessage.Request> requests) {
    turn(requests.stream().<Input>map(m -> new Input.Deliver(client, clock(), m)).toList());
  }

  private void turn(List<Input> inputs) {
    Effects out = new Effects();
    inputs.forEach(input -> coordinator.step(input, now(), out));
    coordinator.finish(now(), out);
    wakeMicros = out.wakeMicros();
    readCauses.addAll(out.readCauses());
    out.contradictions().forEach(found -> contradictions.add(found.what()));
    assertTrue(out.writes().isEmpty(), "a coordinator keeps nothing on disk");
    sent.addAll(out.sendsAhead());
    sent.addAll(out.sends());
  }

  /// The clock rule that messages from servers carry.
  ClockRule ruleOfServers = ClockRule.UNCHANGED;

  public void from(NodeId node, Message message) {
    ClockRule rule = node.isServer() ? ruleOfServers : ClockRule.UNCHANGED;
    step(new Input.Deliver(node, new ClockStamp(clock(), clock(), rule), message));
  }

  /// Delivers the map of a rebuilt directory that has lost every migration.
  void loseMigrations() {
    var map = new ShardMap(Configuration.REBUILD_COUNTER_STEP + 1, LAYOUT.map().shards());
    var rebuilt = Map.of(ShardId.DIRECTORY, Configuration.REBUILD_STEP);
    step(new Input.Mapped(map, LAYOUT.directory(), Optional.empty(), Optional.empty(), rebuilt));
  }

  public void pass(long passing) {
    for (long left = passing; left > 0; left -= 100_000) {
      micros += Math.min(left, 100_000);
      step(new Input.Tick());
    }
  }

  // ---- the client

  public TxnId txn() {
    return new TxnId(clock(), 5, ++sequence, 0);
  }

  public ClientMessage.Commit request(TxnId txn, Write... writes) {
    return new ClientMessage.Commit(
        ++requests, txn, List.of(), List.of(writes), Timestamp.ZERO, 3_000_000);
  }

  public TxnId commit(Write... writes) {
    TxnId txn = txn();
    from(CLIENT, request(txn, writes));
    return txn;
  }

  /// Removes and returns the outcomes sent to the client.
  public List<Outcome> outcomes() {
    return take(ClientMessage.Ended.class).stream().map(ClientMessage.Ended::outcome).toList();
  }

  // ---- the shards

  /// The part that a shard was asked to vote on.
  public TxnPart part(ShardId shard) {
    return sent.stream()
        .map(Effects.Send::message)
        .filter(ParticipantMessage.PrepareTxn.class::isInstance)
        .map(message -> ((ParticipantMessage.PrepareTxn) message).part())
        .filter(part -> part.shard().equals(shard))
        .findFirst()
        .orElseThrow();
  }

  /// Returns the page with which shard LOW reports an absent key.
  static Reading.Page page(String key) {
    return new Reading.Page(
        LOW, GENERATION, 1, KeyRange.point(key(key)), List.of(), Optional.empty());
  }

  public static CoordinatorMessage.Vote yes(TxnPart part, long slot, long ts) {
    return new CoordinatorMessage.Vote(
        slot, part.txn(), part.hash(), new CoordinatorMessage.Choice.Yes(new Timestamp(ts)));
  }

  void voted(ShardId shard, NodeId by, Ballot ballot, CoordinatorMessage.Vote vote) {
    from(by, new CoordinatorMessage.Voted(shard, ballot, List.of(vote)));
  }

  /// Delivers the vote from two of three replicas, which proves it.
  public void chosen(ShardId shard, CoordinatorMessage.Vote vote) {
    voted(shard, A, FIRST, vote);
    voted(shard, C, FIRST, vote);
  }

  public void status(ShardId shard, TxnId txn, TxnStatus status) {
    from(
        LAYOUT.map().find(shard).orElseThrow().replicas().getFirst(),
        new CoordinatorMessage.Status(shard, txn, status));
  }

  // ---- sent messages

  public <M extends Message> List<M> take(Class<M> kind) {
    List<M> found =
        sent.stream().map(Effects.Send::message).filter(kind::isInstance).map(kind::cast).toList();
    sent.removeIf(send -> kind.isInstance(send.message()));
    return found;
  }

  public <M extends Message> M takeOne(Class<M> kind) {
    List<M> found = take(kind);
    assertEquals(1, found.size(), found::toString);
    return found.getFirst();
  }

  /// Returns the recipients of the sent messages of one type.
  public List<NodeId> receivers(Class<? extends Message> kind) {
    return sent.stream()
        .filter(send -> kind.isInstance(send.message()))
        .map(Effects.Send::to)
        .toList();
  }
}
