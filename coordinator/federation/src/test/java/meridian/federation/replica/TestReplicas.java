package meridian.federation.replica;

import static meridian.federation.validate.TestParts.CONFIGURATION;
import static meridian.federation.validate.TestParts.DOMAIN;
import static meridian.federation.validate.TestParts.START_MILLIS;
import static meridian.federation.validate.TestParts.number;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.membership.TestFederation;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.storage.LogWrite;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryRecordDisk;
import meridian.storage.records.BufferedRecords;
import meridian.storage.records.RecordStore;

/// Runs the replicas of four members on a network without delay. Every message passes through its
/// codec.
final class TestReplicas {
  private static final long TICK_MILLIS = 50;

  record Packet(int from, int to, ReplicaMessage message) {}

  /// One replica with its own disks.
  final class Site {
    final MemoryDisk disk = new MemoryDisk(new WireRecordFormat());
    final MemoryRecordDisk log = new MemoryRecordDisk(new WireRecordFormat());
    final MemoryBudget budget = new MemoryBudget();
    final int member;
    final ShardId shard;
    final List<StateFlush.Effect> flushed = new ArrayList<>();
    FederatedReplica replica;
    long flushMillis;
    private OptionalLong flushEnd = OptionalLong.empty();
    private RecordStore recordStore;
    private BufferedRecords records;
    private StateStore stateStore;
    private Effects out = new Effects();

    Site(int member, ShardId shard) {
      this.member = member;
      this.shard = shard;
      open();
    }

    void restart() {
      open();
    }

    private void open() {
      flushEnd = OptionalLong.empty();
      recordStore = log.open();
      records = new BufferedRecords(recordStore);
      stateStore = disk.openState();
      replica =
          new FederatedReplica(
              DOMAIN,
              CONFIGURATION,
              shard,
              new NodeId(member),
              TestFederation.signer(member),
              records,
              stateStore,
              budget,
              (_, _) -> {});
    }

    private void endTurn() {
      replica.endTurn(now(), out);
      List<LogWrite> writes = records.drain();
      if (!writes.isEmpty()) {
        recordStore.commit(writes);
      }
      for (StateFlush flush : out.flushes()) {
        stateStore.flush(flush);
        flushed.add(flush.effect());
        flushEnd = OptionalLong.of(millis + flushMillis);
      }
      if (flushEnd.isPresent() && millis >= flushEnd.getAsLong()) {
        flushEnd = OptionalLong.empty();
        replica.flushed();
      }
      Stream.concat(out.sendsAhead().stream(), out.sends().stream())
          .forEach(
              send ->
                  send(
                      new Packet(
                          member, (int) send.to().number(), (ReplicaMessage) send.message())));
      out = new Effects();
    }
  }

  final List<Packet> delivered = new ArrayList<>();
  Predicate<Packet> drops = _ -> false;
  UnaryOperator<Packet> forges = packet -> packet;
  private final List<Site> sites = new ArrayList<>();
  private final Deque<Packet> network = new ArrayDeque<>();
  private long millis;
  private long sequence;

  TestReplicas(List<ShardId> shards) {
    shards.forEach(
        shard -> IntStream.rangeClosed(1, 4).forEach(member -> sites.add(new Site(member, shard))));
    run(400);
  }

  Now now() {
    return new Now(millis * 1_000, (START_MILLIS + millis) * 1_000);
  }

  TxnId id(int member) {
    return MemberTxnIds.tag(
        new TxnId(Timestamp.ofMillis(START_MILLIS + millis), 0, sequence++, 0), member);
  }

  Site site(int member, ShardId shard) {
    return sites.get(4 * (shard.number() - 1) + member - 1);
  }

  FederatedReplica replica(int member, ShardId shard) {
    return site(member, shard).replica;
  }

  void submit(TxnPart part) {
    assertEquals(
        Optional.empty(),
        replica(MemberTxnIds.memberOf(part.txn()), part.shard())
            .submit(new Request.Vote(part), now()));
  }

  void send(Packet packet) {
    int shard = packet.message.shard().number();
    if (!drops.test(packet) && 0 < shard && 4 * shard <= sites.size()) {
      network.add(forges.apply(packet));
    }
  }

  /// Lets time pass while all servers are paused, and then lets them recover.
  void skip(long pauseMillis) {
    millis += pauseMillis;
    run(500);
  }

  void run(long durationMillis) {
    for (long end = millis + durationMillis; millis < end; millis += TICK_MILLIS) {
      settle();
    }
  }

  /// Delivers all messages without letting time pass.
  void settle() {
    do {
      while (!network.isEmpty()) {
        deliver(network.remove());
      }
      sites.forEach(Site::endTurn);
    } while (!network.isEmpty());
  }

  private void deliver(Packet packet) {
    delivered.add(packet);
    Site site = site(packet.to, packet.message.shard());
    site.replica.on(
        new NodeId(packet.from),
        ReplicaCodec.decode(ReplicaCodec.encode(packet.message)),
        now(),
        site.out);
  }

  void assertEverywhere(long expected, ShardId shard, String key) {
    for (int member = 1; member <= 4; member++) {
      ShardState state = replica(member, shard).state();
      assertEquals(expected, number(state, key), "member " + member);
      assertEquals(Map.of(), state.prepared());
      assertEquals(replica(1, shard).state().digest(), state.digest());
    }
  }
}
