package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.federation.entry.ConfigurationChange;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.testbed.FederatedDisk;
import meridian.federation.testbed.FederatedWire;
import meridian.federation.testbed.SimulatedPeerPorts;
import meridian.federation.testbed.SlowLink;
import meridian.ledger.format.Signer;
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
import meridian.node.Envelope;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.storage.records.RecordStore;
import meridian.txn.ClientMessage;
import meridian.txn.OrganizationIds;
import meridian.txn.Reading;

/// Whole federated servers in the simulation kernel, with the keys of [TestFederation] and a client
/// that sends raw requests.
public final class SimulatedFederation {
  private static final NodeId CLIENT = new NodeId(1L << 40);
  private static final long TIMEOUT_MICROS = 10_000_000;

  private final World world = new World(1, new FederatedWire(), (_, _) -> 1_000, Trace.silent());
  private final Map<NodeId, ByzantineFault> faults = new TreeMap<>();
  private final Map<Long, ClientMessage.Reply> replies = new TreeMap<>();
  private final Map<NodeId, ServerIdentity> identities = new TreeMap<>();
  private final Map<NodeId, ShardId> deposing = new TreeMap<>();
  private final Map<NodeId, List<ConfigurationChange>> changes = new TreeMap<>();
  private final Map<NodeId, Configuration> seeds = new TreeMap<>();
  private final Map<NodeId, FederatedNode> nodes = new TreeMap<>();
  private final Map<NodeId, Timestamp> checks = new TreeMap<>();
  private final Optional<SimulatedPeerPorts> ports;
  private long lastId;
  private long skippedMicros;

  public SimulatedFederation(Configuration first) {
    this(first, true);
  }

  /// @param keepsOrder false lets a [SlowLink]'s small envelopes overtake its large ones
  public SimulatedFederation(Configuration first, boolean keepsOrder) {
    this(first, keepsOrder, Optional.empty());
  }

  /// Creates a federation whose servers exchange envelopes only if they know each other's keys,
  /// addresses and authorities.
  public static SimulatedFederation withPeerPorts(Configuration first) {
    return new SimulatedFederation(first, true, Optional.of(new SimulatedPeerPorts()));
  }

  private SimulatedFederation(
      Configuration first, boolean keepsOrder, Optional<SimulatedPeerPorts> ports) {
    this.ports = ports;
    if (keepsOrder) {
      world.network().keepOrder();
    }
    world.observe(
        new Observer() {
          @Override
          public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
            if (message instanceof ClientMessage.Reply reply) {
              replies.put(reply.id(), reply);
            }
          }
        });
    for (Member member : first.members()) {
      for (Server server : member.servers()) {
        add(
            new ServerIdentity(
                first,
                SignatureScheme.SIMULATED,
                member,
                server.id(),
                TestFederation.signer(server.id().number())));
      }
    }
    run(500);
  }

  /// Restarts a server with an empty disk and another key.
  public void replaceDisk(int server, Signer key) {
    identities.computeIfPresent(
        new NodeId(server),
        (id, old) -> new ServerIdentity(old.first(), old.scheme(), old.member(), id, key));
    machine(server).loseDisk();
    machine(server).boot();
  }

  public void add(ServerIdentity identity) {
    add(identity, identity.first());
  }

  /// @param seed the server's `--cluster` file
  public void add(ServerIdentity identity, Configuration seed) {

    identities.put(identity.self(), identity);
    world
        .add(
            identity.self(),
            new SimClock(0, skippedMicros),
            new SimDisk(new FederatedDisk()),
            boot ->
                start(
                    boot,
                    identities.getOrDefault(boot.id(), identity),
                    seeds.getOrDefault(boot.id(), seed)))
        .boot();
  }

  private Node start(Machine.Boot boot, ServerIdentity identity, Configuration seed) {
    var node =
        new FederatedNode(
            identity,
            seed,
            checks.getOrDefault(boot.id(), Timestamp.ZERO),
            (RecordStore) boot.log(),
            boot.state(),
            CoordinatorLimits.DEFAULT,
            new SplittableRandom(boot.life()));
    nodes.put(boot.id(), node);
    var operated =
        new Operated(
            boot.id(),
            new ByzantineNode(node, () -> faults.getOrDefault(boot.id(), ByzantineFault.OFF)),
            deposing,
            changes);
    return ports.map(model -> model.connect(node, operated)).orElse(operated);
  }

  private record Operated(
      NodeId id,
      ByzantineNode node,
      Map<NodeId, ShardId> deposing,
      Map<NodeId, List<ConfigurationChange>> changes)
      implements ForwardingNode {
    @Override
    public void step(Input input, Now now, Effects out) {
      node.step(input, now, out);
    }

    @Override
    public void finish(Now now, Effects out) {
      Optional.ofNullable(deposing.remove(id))
          .flatMap(node.node()::replica)
          .ifPresent(replica -> replica.depose(now, out));
      Optional.ofNullable(changes.remove(id))
          .orElse(List.of())
          .forEach(change -> node.node().submit(change, now, out));
      node.finish(now, out);
    }
  }

  /// Replaces a server's `--cluster` file, and with it the server's own address and authority, from
  /// its next start on.
  public void setSeed(NodeId server, Configuration seed) {
    seeds.put(server, seed);
    identities.computeIfPresent(
        server,
        (id, old) ->
            new ServerIdentity(
                old.first(), old.scheme(), seed.memberOf(id).orElseThrow(), id, old.signer()));
  }

  /// Restarts a server with a cluster file that its operator has just checked.
  public void restartChecked(int server, Configuration seed) {
    setSeed(new NodeId(server), seed);
    checks.put(new NodeId(server), now());
    machine(server).crash();
    machine(server).boot();
  }

  public void submit(int server, List<ConfigurationChange> submitted) {
    changes.put(new NodeId(server), submitted);
  }

  public void depose(int server, ShardId shard) {
    deposing.put(new NodeId(server), shard);
  }

  /// Steps all wall clocks forward.
  public void skip(long millis) {
    skippedMicros += 1_000 * millis;
    identities.keySet().forEach(id -> world.machine(id).clock().step(1_000 * millis));
  }

  public World world() {
    return world;
  }

  public Machine machine(int server) {
    return world.machine(new NodeId(server));
  }

  public FederatedNode node(int server) {
    assertTrue(machine(server).isUp(), "the server is down");
    return Objects.requireNonNull(nodes.get(new NodeId(server)));
  }

  public Optional<String> trouble(FederatedNode node) {
    return ServerHealth.findProblem(node, new Now(0, 1_000 * now().millis()));
  }

  public void lie(int server, ByzantineFault fault) {
    faults.put(new NodeId(server), fault);
  }

  /// Drops exactly those messages between replicas whose receiver and content match.
  public void drop(BiPredicate<NodeId, Message> isLost) {
    world
        .network()
        .tamper(
            (_, to, message) ->
                message instanceof Envelope envelope
                        && isLost.test(to, EnvelopeCodec.open(envelope))
                    ? List.of()
                    : List.of(0L));
  }

  public void run(long millis) {
    world.runUntil(world.nowMicros() + 1_000 * millis);
  }

  public Timestamp now() {
    return Timestamp.ofMicros(SimClock.EPOCH_MICROS + skippedMicros + world.nowMicros());
  }

  public TxnId newTxn() {
    return new TxnId(now(), 1, ++lastId, 0);
  }

  /// Returns a new transaction id, as a client connected to this server would create it.
  public TxnId newTxn(int server) {
    var welcome = (ClientMessage.Welcome) ask(server, ClientMessage.Hello::new);
    return new TxnId(now(), 1, OrganizationIds.sequence(welcome.organization(), ++lastId), 0);
  }

  void tell(int server, ClientMessage.Request request) {
    machine(server).arrive(new Input.Deliver(CLIENT, ClockStamp.NONE, request));
  }

  /// Sends a request, and runs until it is answered.
  public ClientMessage.Reply ask(int server, LongFunction<ClientMessage.Request> request) {
    long id = ++lastId;
    tell(server, request.apply(id));
    long deadline = world.nowMicros() + 2 * TIMEOUT_MICROS;
    while (!replies.containsKey(id) && world.nowMicros() < deadline) {
      run(1);
    }
    return Objects.requireNonNull(replies.remove(id), "no reply");
  }

  public ClientMessage.Reply commit(int server, List<Write> writes) {
    return ask(
        server,
        id ->
            new ClientMessage.Commit(
                id, newTxn(), List.of(), writes, Timestamp.ZERO, TIMEOUT_MICROS));
  }

  /// Commits one value under ascending keys.
  public ClientMessage.Ended put(int server, String value, String... keys) {
    var ended =
        assertInstanceOf(
            ClientMessage.Ended.class,
            commit(
                server,
                Stream.of(keys)
                    .<Write>map(key -> new Write.Put(Key.utf8(key), Value.utf8(value)))
                    .toList()));
    assertInstanceOf(Outcome.Committed.class, ended.outcome(), ended::toString);
    return ended;
  }

  /// @param at the timestamp to read at, or zero for the newest values
  public ClientMessage.ReadDone read(int server, Reading.Mode mode, Timestamp at, String... keys) {
    return assertInstanceOf(
        ClientMessage.ReadDone.class,
        ask(
            server,
            id ->
                new ClientMessage.Read(
                    id,
                    Stream.of(keys).map(Key::utf8).map(Reading.Range::point).toList(),
                    mode,
                    TIMEOUT_MICROS,
                    at)));
  }

  /// The values of a strict read.
  public List<String> get(int server, String... keys) {
    ClientMessage.ReadDone done = read(server, Reading.Mode.STRICT, Timestamp.ZERO, keys);
    assertTrue(done.strong());
    return values(done);
  }

  public static List<String> values(ClientMessage.ReadDone done) {
    return done.results().stream()
        .flatMap(result -> result.pages().stream())
        .flatMap(page -> page.rows().stream())
        .map(row -> row.value().toUtf8())
        .toList();
  }
}
