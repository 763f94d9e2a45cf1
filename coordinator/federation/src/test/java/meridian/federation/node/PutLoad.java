package meridian.federation.node;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.coordinate.routing.CoordinatorLimits;
import meridian.federation.block.Block;
import meridian.federation.membership.Configuration;
import meridian.federation.membership.Member;
import meridian.federation.membership.Server;
import meridian.federation.membership.SignatureScheme;
import meridian.federation.membership.TestFederation;
import meridian.federation.replica.FederatedReplica;
import meridian.federation.testbed.FederatedDisk;
import meridian.federation.testbed.FederatedWire;
import meridian.ledger.format.Hash;
import meridian.ledger.format.PublicKey;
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
import meridian.node.Envelope;
import meridian.node.Input;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.storage.LogWrite;
import meridian.storage.records.RecordStore;
import meridian.txn.ClientMessage;

/// Four servers in virtual time, whose clients each put one fresh key after another. Counts the
/// work of all servers together.
final class PutLoad implements SignatureScheme, Observer {
  enum Distance {
    NEAR,
    REGIONS,
    REGIONS_WITHOUT_FAST_PATH
  }

  record Counts(
      long puts,
      long blocks,
      long signatures,
      long verifications,
      long syncs,
      long messages,
      long meanMicros) {}

  /// Between Oregon, Iowa, Belgium and Taiwan.
  private static final int[][] ROUND_TRIP_MILLIS = {
    {0, 38, 136, 118}, {38, 0, 98, 153}, {136, 98, 0, 252}, {118, 153, 252, 0}
  };

  private static final NodeId CLIENT = new NodeId(1L << 40);
  private static final long CLIENT_ROUND_TRIP_MICROS = 100;
  private static final Value VALUE = Value.utf8("v".repeat(100));

  final World world;
  private final Distance distance;
  private final Map<NodeId, FederatedNode> nodes = new TreeMap<>();
  private final Map<Long, Long> startedMicros = new TreeMap<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Map<ShardId, Long> heightsBefore = new TreeMap<>();
  private boolean spansShards;
  private int shardsInUse;
  private long lastId;
  private long puts;
  private long signatures;
  private long verifications;
  private long syncs;
  private long messages;
  private long searches;
  private long writtenBytes;
  private long latencyMicros;

  PutLoad(int rules, Distance distance, int shards) {
    this.distance = distance;
    world = new World(1, new FederatedWire(), this::oneWayMicros, Trace.silent());
    world.network().keepOrder();
    world.observe(this);
    var first =
        new Configuration(
            "test",
            0,
            rules,
            IntStream.rangeClosed(1, 4).mapToObj(this::member).toList(),
            List.of(),
            List.of(),
            IntStream.range(1, shards)
                .mapToObj(i -> Key.utf8(Character.toString('a' + i)))
                .toList(),
            false);
    first.members().forEach(member -> boot(first, member));
    nodes.forEach(
        (id, node) ->
            nodes.keySet().forEach(peer -> node.measured(peer, 2 * oneWayMicros(id, peer))));
    world.runUntil(1_000_000);
  }

  private long oneWayMicros(NodeId from, NodeId to) {
    if (!from.isServer() || !to.isServer() || from.equals(to)) {
      return CLIENT_ROUND_TRIP_MICROS / 2;
    }
    return distance == Distance.NEAR
        ? 500
        : 500 + 500L * ROUND_TRIP_MILLIS[(int) from.number() - 1][(int) to.number() - 1];
  }

  private Member member(int number) {
    String region = distance == Distance.REGIONS ? "r" + number : "local";
    var server =
        new Server(
            new NodeId(number),
            TestFederation.signer(number).publicKey(),
            region,
            "localhost",
            0,
            0);
    return TestFederation.member(number).withServers(List.of(server));
  }

  private void boot(Configuration first, Member member) {
    var id = new NodeId(member.number());
    var identity =
        new ServerIdentity(
            first, this, member, id, signer(new Hash(0, 0, 0, member.number()).bytes()));
    world
        .add(
            id,
            new SimClock(0, 0),
            new SimDisk(new FederatedDisk()),
            boot -> {
              var node =
                  new FederatedNode(
                      identity,
                      new CountedRecords((RecordStore) boot.log()),
                      boot.state(),
                      CoordinatorLimits.DEFAULT,
                      new SplittableRandom(id.number()));
              nodes.put(id, node);
              return node;
            })
        .boot();
  }

  /// Makes each put a transaction with a key in each of two shards.
  PutLoad acrossTwoShards() {
    spansShards = true;
    return this;
  }

  /// Starts clients that write to the first `shards` shards.
  PutLoad start(int clients, int shards) {
    shardsInUse = shards;
    IntStream.range(0, clients).forEach(client -> put(new NodeId(1 + client % 4)));
    return this;
  }

  /// Counts for `millis`, after half as long a warm-up.
  Counts measure(long millis) {
    return measure(millis, () -> {});
  }

  /// @param atStart runs after the warm-up
  Counts measure(long millis, Runnable atStart) {
    world.runUntil(world.nowMicros() + 500 * millis);
    atStart.run();
    searches = writtenBytes = 0;
    puts = signatures = verifications = syncs = messages = latencyMicros = 0;
    replicas().forEach(one -> heightsBefore.put(one.state().shard(), one.appliedHeight()));
    world.runUntil(world.nowMicros() + 1_000 * millis);
    return new Counts(
        puts,
        measuredBlocks().size(),
        signatures,
        verifications,
        syncs,
        messages,
        latencyMicros / Math.max(1, puts));
  }

  /// Returns the blocks that the first server has applied during the last measurement.
  List<Block> measuredBlocks() {
    return replicas().stream()
        .flatMap(
            replica ->
                LongStream.rangeClosed(
                        heightsBefore.getOrDefault(replica.state().shard(), 0L) + 1,
                        replica.appliedHeight())
                    .mapToObj(height -> replica.committed(height).orElseThrow().block()))
        .toList();
  }

  private List<FederatedReplica> replicas() {
    return List.copyOf(nodes.values().iterator().next().replicas());
  }

  private void put(NodeId server) {
    long id = ++lastId;
    startedMicros.put(id, world.nowMicros());
    var txn = new TxnId(Timestamp.ofMicros(SimClock.EPOCH_MICROS + world.nowMicros()), 1, id, 0);
    int first = random.nextInt(shardsInUse);
    IntStream shards =
        spansShards
            ? IntStream.of(first, (first + random.nextInt(1, shardsInUse)) % shardsInUse).sorted()
            : IntStream.of(first);
    List<Write> writes =
        shards
            .mapToObj(shard -> Key.utf8(Character.toString('a' + shard) + "/" + id))
            .<Write>map(key -> new Write.Put(key, VALUE))
            .toList();
    var commit = new ClientMessage.Commit(id, txn, List.of(), writes, Timestamp.ZERO, 10_000_000);
    world.machine(server).arrive(new Input.Deliver(CLIENT, ClockStamp.NONE, commit));
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (message instanceof ClientMessage.Reply reply) {
      assertInstanceOf(
          Outcome.Committed.class, assertInstanceOf(ClientMessage.Ended.class, reply).outcome());
      puts++;
      latencyMicros += world.nowMicros() - Objects.requireNonNull(startedMicros.remove(reply.id()));
      world.after(CLIENT_ROUND_TRIP_MICROS, () -> put(from));
    } else if (message instanceof Envelope) {
      messages++;
    }
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    syncs++;
    writtenBytes += batch.stream().mapToLong(write -> ((LogWrite.Put) write).sizeBytes()).sum();
  }

  /// Returns how often the last measurement has searched the records in a server's store.
  long searches() {
    return searches;
  }

  long writtenBytes() {
    return writtenBytes;
  }

  private final class CountedRecords implements RecordStore {
    private final RecordStore store;

    CountedRecords(RecordStore store) {
      this.store = store;
    }

    /// Omits the record of the last batch, which the journal has in memory.
    @Override
    public Optional<byte[]> get(Key name) {
      searches += name.size() > 1 ? 1 : 0;
      return store.get(name);
    }

    @Override
    public Optional<Key> ceiling(Key name) {
      searches++;
      return store.ceiling(name);
    }

    @Override
    public Optional<Key> lower(Key name) {
      searches++;
      return store.lower(name);
    }

    @Override
    public void commit(List<LogWrite> batch) {
      store.commit(batch);
    }

    @Override
    public void close() {
      store.close();
    }
  }

  @Override
  public Signer signer(byte[] secret) {
    Signer uncounted = SIMULATED.signer(secret);
    return new Signer() {
      @Override
      public PublicKey publicKey() {
        return uncounted.publicKey();
      }

      @Override
      public Value sign(byte[] message) {
        signatures++;
        return uncounted.sign(message);
      }
    };
  }

  @Override
  public boolean verifies(PublicKey key, byte[] message, Value signature) {
    verifications++;
    return SIMULATED.verifies(key, message, signature);
  }

  @Override
  public boolean isWeak(PublicKey key) {
    return false;
  }
}
