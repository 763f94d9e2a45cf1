package meridian.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.Decision;
import meridian.model.AbortReason;
import meridian.model.Hlc;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Effects;
import meridian.node.Input;
import meridian.node.Now;
import meridian.participant.group.Settings;
import meridian.paxos.PaxosMessage;
import meridian.state.StateMessage;
import meridian.storage.CorruptRecord;
import meridian.storage.Feature;
import meridian.storage.LogStore;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.wal.LogOptions;

/// Runs three replicas with short logs, whose messages the test delivers. Typically A leads, B
/// follows, and C falls behind the truncated log.
public final class TransferFixture {
  public static final ShardId SHARD = new ShardId(1);
  public static final NodeId A = new NodeId(1);
  public static final NodeId B = new NodeId(2);
  public static final NodeId C = new NodeId(3);
  private static final NodeId COORDINATOR = new NodeId(70_000);
  private static final List<NodeId> REPLICAS = List.of(A, B, C);

  static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(1, List.of(new ShardMap.Shard(SHARD, KeyRange.ALL, 0, REPLICAS))),
          List.of(A));

  /// Settings that flush and truncate the log at every turn.
  private static final Tuning EAGER =
      Tuning.builder()
          .flushBytes(1 << 20)
          .flushEntries(1)
          .flushMicros(1)
          .retainedEntries(0)
          .build();

  /// Settings that flush at every turn, with chunks of a few versions and a horizon that lags by a
  /// second.
  public static final Tuning FORGETFUL =
      Tuning.builder()
          .settings(
              Settings.builder()
                  .collectMicros(200_000)
                  .snapshotMillis(500)
                  .waitersMax(100)
                  .unappliedMax(1_000)
                  .txnMillisMax(500)
                  .build())
          .flushBytes(64)
          .flushEntries(1)
          .flushMicros(1)
          .retainedEntries(0)
          .build();

  public record Letter(NodeId from, NodeId to, Message message) {}

  private final Tuning tuning;
  private final ShardLayout layout;

  public final class Machine {
    public final MemoryDisk disk = new MemoryDisk(new WireRecordFormat()).collectingEagerly();
    private MemoryLogFiles logFiles = new MemoryLogFiles(new Random(0));
    private final Random salts = new Random(0);
    public LogStore log = openLog();
    public StateStore state = disk.openState();
    public final TestHost host = new TestHost();
    public ShardNode node;
    public boolean up = true;

    /// Whether a flush stays pending until the next tick.
    public boolean isSlow;

    /// Whether flushes do not end at all.
    public boolean isStuck;

    public final ArrayDeque<StateFlush> flushes = new ArrayDeque<>();

    public Machine(NodeId id, Now now) {
      host.features = feature -> feature != Feature.LEDGER;
      node = boot(id, now);
    }

    public LogStore openLog() {
      var options =
          new LogOptions(new WireRecordFormat(), 16 << 10, 1 << 20, disk::archiveBytesMax, salts);
      return logFiles.openLog(options);
    }

    public final ShardNode boot(NodeId id, Now now) {
      return new ShardNode(
          id,
          layout,
          tuning,
          new Hlc(Timestamp.ZERO, 500),
          RecoveredStores.of(log, state),
          host,
          new Random(id.number()),
          now);
    }

    public ShardReplica replica() {
      return node.replica(SHARD).orElseThrow();
    }
  }

  public final Map<NodeId, Machine> machines = new LinkedHashMap<>();
  public final List<Letter> letters = new ArrayList<>();
  public final List<Letter> delivered = new ArrayList<>();

  /// Selects the messages that are never delivered.
  public Predicate<Letter> lost = _ -> false;

  private Optional<NodeId> parcelLoser = Optional.empty();
  private boolean hasSealed;

  public long micros = 1;
  private int txns;

  public TransferFixture() {
    this(EAGER);
  }

  /// Creates replicas with custom tuning, for example to retain more log entries.
  public TransferFixture(Tuning tuning) {
    this(tuning, LAYOUT);
  }

  /// Creates nodes with a custom layout, which may have further shards.
  public TransferFixture(Tuning tuning, ShardLayout layout) {
    this.tuning = tuning;
    this.layout = layout;
    REPLICAS.forEach(id -> machines.put(id, new Machine(id, now())));
  }

  public Now now() {
    return new Now(micros, 1_000_000_000_000L + micros);
  }

  public void step(NodeId id, Input input) {
    Machine machine = machines.get(id);
    if (!machine.up) {
      return;
    }
    if (input instanceof Input.Tick) {
      endFlushes(id);
    }
    Effects out = new Effects();
    machine.node.step(input, now(), out);
    machine.node.finish(now(), out);
    machine.log.commit(out.writes());
    out.sendsAhead().forEach(s -> letters.add(new Letter(id, s.to(), s.message())));
    out.sends().forEach(s -> letters.add(new Letter(id, s.to(), s.message())));
    machine.flushes.addAll(out.flushes());
    if (!machine.isSlow) {
      endFlushes(id);
    }
  }

  private void endFlushes(NodeId id) {
    Machine machine = machines.get(id);
    while (!machine.isStuck && !machine.flushes.isEmpty()) {
      endFlush(id);
    }
  }

  /// Ends the oldest flush that is under way, even on a stuck machine.
  public void endFlush(NodeId id) {
    Machine machine = machines.get(id);
    StateFlush flush = machine.flushes.poll();
    if (flush != null) {
      machine.state.flush(flush);
      step(id, new Input.Flushed(flush.shard(), flush.tables().slot()));
    }
  }

  public void deliver(Predicate<Letter> which) {
    for (int steps = 0; steps < 20_000; steps++) {
      hasSealed |= parcelLoser.isPresent() && letters.stream().anyMatch(TransferFixture::isSeal);
      var next = letters.stream().filter(which.and(lost.negate())).findFirst();
      if (next.isEmpty()) {
        return;
      }
      letters.remove(next.get());
      delivered.add(next.get());
      reportLostParcel(next.get());
      if (machines.containsKey(next.get().to())) {
        Letter letter = next.get();
        step(
            letter.to(),
            new Input.Deliver(
                letter.from(), Timestamp.ofMicros(now().wallMicros()), letter.message()));
      }
    }
    throw new AssertionError("no end of " + letters.getFirst());
  }

  public static Predicate<Letter> among(NodeId... nodes) {
    List<NodeId> side = List.of(nodes);
    return l -> side.contains(l.from()) && (side.contains(l.to()) || l.to().equals(COORDINATOR));
  }

  /// Advances time for the given nodes, and delivers the messages among them. Messages to other
  /// nodes are dropped.
  public void run(long passing, NodeId... nodes) {
    for (long left = passing; left > 0; left -= 50_000) {
      micros += 50_000;
      for (NodeId node : nodes) {
        step(node, new Input.Tick());
      }
      deliver(among(nodes));
      letters.clear();
    }
  }

  public void write(NodeId leader, String key, int bytes, NodeId... alive) {
    write(leader, new Write.Put(Key.utf8(key), Value.wrap(new byte[bytes])), alive);
  }

  public TxnId write(NodeId leader, Write write, NodeId... alive) {
    return vote(leader, write, List.of(SHARD), alive);
  }

  /// Logs a write of a transaction of two shards, and then its abort.
  void abort(NodeId leader, Write write, NodeId... alive) {
    TxnId txn = vote(leader, write, List.of(SHARD, new ShardId(2)), alive);
    var abort =
        new Decision.Abort(AbortReason.of(AbortReason.Kind.READ_CONFLICT, "at the other shard"));
    var decided = new ParticipantMessage.Decided(SHARD, txn, abort);
    step(leader, new Input.Deliver(COORDINATOR, Timestamp.ZERO, decided));
    deliver(among(alive));
  }

  /// Asks the leader of the first participant for its vote.
  TxnId vote(NodeId leader, Write write, List<ShardId> participants, NodeId... alive) {
    TxnId txn = new TxnId(Timestamp.ofMicros(now().wallMicros()), 1, ++txns, 0);
    Timestamp ts = Timestamp.ofMicros(now().wallMicros());
    TxnPart part =
        TxnPart.of(
            txn,
            participants.getFirst(),
            ts,
            ts.plusMillis(10_000),
            COORDINATOR,
            participants,
            List.of(),
            List.of(write));
    step(leader, new Input.Deliver(COORDINATOR, ts, new ParticipantMessage.PrepareTxn(part)));
    deliver(among(alive));
    return txn;
  }

  public void delete(NodeId leader, String key, NodeId... alive) {
    write(leader, new Write.Delete(Key.utf8(key)), alive);
  }

  /// Collects all old versions on a node, as if the horizon had passed them.
  public void collectAll(NodeId leader) {
    Machine machine = machines.get(leader);
    ShardMetadata now = machine.state.tables(SHARD).orElseThrow();
    ShardMetadata later = now.toBuilder().horizonSlot(now.slot()).build();
    for (int i = 0; i < 10; i++) {
      machine.state.flush(new StateFlush(SHARD, List.of(), List.of(), List.of(), later));
    }
  }

  public boolean leads(NodeId node) {
    return machines.get(node).replica().group().leading().isPresent();
  }

  /// Writes 120 keys of 20 KB with A as leader and B as follower, and truncates the log while C is
  /// cut off.
  public void leaveBehind() {
    run(50_000, A, B, C);
    run(1_000_000, A, B);
    assertTrue(leads(A));
    for (int i = 0; i < 120; i++) {
      write(A, String.format("k%03d", i), 20_000, A, B);
    }
    run(1_000_000, A, B);
    assertTrue(machines.get(A).replica().group().log().slotFirst() > 100, "the log was not cut");
  }

  public List<StateMessage.SnapshotFetch> fetches() {
    return delivered.stream()
        .map(Letter::message)
        .filter(StateMessage.SnapshotFetch.class::isInstance)
        .map(StateMessage.SnapshotFetch.class::cast)
        .toList();
  }

  public long slot(NodeId node) {
    return machines.get(node).replica().shardState().slot();
  }

  public void catchUp(NodeId leader) {
    run(3_000_000, leader, C);
    // The leader keeps logging closed timestamps, so wait until both have applied the same slot.
    for (int i = 0; i < 20 && slot(leader) != slot(C); i++) {
      run(50_000, leader, C);
    }
    assertEquals(
        machines.get(leader).replica().shardState().digest(),
        machines.get(C).replica().shardState().digest());
    assertTrue(machines.get(C).replica().shardState().isComplete());
  }

  /// Restarts a node with an empty disk.
  public void loseDisk(NodeId node) {
    machines.get(node).disk.wipe();
    machines.get(node).logFiles = new MemoryLogFiles(new Random(0));
    restart(node);
  }

  public void restart(NodeId node) {
    Machine machine = machines.get(node);
    machine.disk.crash();
    machine.log = machine.openLog();
    machine.state = machine.disk.openState();
    machine.node = machine.boot(node, now());
  }

  public static boolean isRepairRequest(Letter letter) {
    return letter.message() instanceof StateMessage.SnapshotFetch fetch && fetch.isRepair();
  }

  /// Makes a replica ask one peer to repair a key, and returns the answer without delivering it.
  public StateMessage.SnapshotChunk askForRepair(NodeId node, NodeId peer, Key key) {
    return askForRepair(node, peer, new StateExtent.Versions(RowSpan.of(KeyRange.point(key))));
  }

  public StateMessage.SnapshotChunk askForRepair(NodeId node, NodeId peer, StateExtent extent) {
    ShardReplica replica = machines.get(node).replica();
    var asked = new Effects();
    replica.damage().abandon();
    replica.damage().found(new CorruptRecord(SHARD, extent, "damaged"));
    replica
        .damage()
        .requestIfDue(
            replica.flusher().flushedMetadata(), replica.replica().ballot(), now(), asked);
    step(peer, new Input.Deliver(node, Timestamp.ZERO, asked.sendsAhead().getFirst().message()));
    Letter answer =
        letters.reversed().stream()
            .filter(letter -> letter.message() instanceof StateMessage.SnapshotChunk)
            .findFirst()
            .orElseThrow();
    letters.remove(answer);
    return (StateMessage.SnapshotChunk) answer.message();
  }

  /// Repairs a key from one peer.
  public void repair(NodeId node, NodeId peer, Key key) {
    step(node, new Input.Deliver(peer, Timestamp.ZERO, askForRepair(node, peer, key)));
  }

  /// Makes a node report parcels that it lacks, as if it had lost its disk since.
  ///
  /// @return the messages of its source replica from the next seal on, which the test must drop
  public Predicate<Letter> losingParcel(NodeId node) {
    parcelLoser = Optional.of(node);
    return letter ->
        hasSealed
            && letter.to().equals(node)
            && letter.message() instanceof PaxosMessage m
            && m.shard().equals(SHARD);
  }

  private static boolean isSeal(Letter letter) {
    return letter.message() instanceof PaxosMessage.Accept m
        && m.entries().stream().anyMatch(entry -> entry.command() instanceof Command.Seal);
  }

  private void reportLostParcel(Letter letter) {
    if (letter.message() instanceof ParticipantMessage.ParcelStored) {
      parcelLoser
          .filter(node -> !node.equals(letter.from()))
          .ifPresent(node -> letters.add(new Letter(node, letter.to(), letter.message())));
    }
  }
}
