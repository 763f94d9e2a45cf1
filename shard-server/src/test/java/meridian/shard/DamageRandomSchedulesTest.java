package meridian.shard;

import static meridian.shard.TransferFixture.A;
import static meridian.shard.TransferFixture.B;
import static meridian.shard.TransferFixture.C;
import static meridian.shard.TransferFixture.SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.entry.Configuration;
import meridian.entry.Decision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.model.Write;
import meridian.node.Input;
import meridian.paxos.PaxosMessage;
import meridian.simulate.kernel.Machine;
import meridian.state.ShardState;
import meridian.state.StateMessage.Cursor;
import meridian.storage.CorruptRecord;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import meridian.storage.StateStore;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.tables.TableOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Damages several replicas under random writes, outages, restarts, elections and member changes,
/// and compares all reads with the committed writes (rules M3, M32, M33, M39, M40). With an even
/// seed, every row keeps a current copy, and the shard must heal. With an odd one, rows may be
/// lost.
@Tag("slow")
class DamageRandomSchedulesTest {
  private static final List<NodeId> ALL = List.of(A, B, C, new NodeId(4));
  private static final int KEYS = 16;

  private final TransferFixture fixture = new TransferFixture(TransferFixture.FORGETFUL);
  private final Map<TxnId, Write> undecided = new LinkedHashMap<>();
  private final List<Committed> committed = new ArrayList<>();
  private final SortedSet<NodeId> down = new TreeSet<>();
  private Random random = new Random(0);
  private boolean keepsCopies;
  private long slotMax;
  private int reads;

  private record Committed(Timestamp ts, Write write) {}

  static IntStream seeds() {
    // With seed 121, only one of two possible leaders may declare the gap that a transfer needs.
    return IntStream.concat(
            IntStream.rangeClosed(
                Integer.getInteger("meridian.seeds.from", 1),
                Integer.getInteger("meridian.seeds.to", 20)),
            IntStream.of(121))
        .distinct();
  }

  private static Key key(int number) {
    return Key.utf8("k" + (char) ('a' + number));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noReadIsWrongAndEveryCurrentCopySpreads(int seed) {
    random = new Random(seed * 7_919L);
    keepsCopies = seed % 2 == 0;
    fixture.machines.put(ALL.getLast(), fixture.new Machine(ALL.getLast(), fixture.now()));
    for (NodeId node : ALL) {
      var options = new TableOptions(seed % 3 == 0 ? 64 : 1, 256, 0.01);
      fixture.machines.get(node).disk.configure(options, random::nextBoolean);
      restart(node);
    }
    run(60);
    for (int episode = 0; episode < 10; episode++) {
      playEpisode();
    }
    down.clear();
    for (int step = 0; step < 4_000 && !isHealed(); step++) {
      step();
    }
    assertTrue(reads > 1_000 && committed.size() > 10, "too little has happened");
    if (keepsCopies) {
      assertTrue(isHealed(), this::describe);
    }
    for (int key = 0; key < KEYS; key++) {
      Key wanted = key(key);
      long readers = members().stream().filter(node -> canRead(node, wanted)).count();
      assertTrue(readers == 0 || readers == members().size(), () -> wanted + describe());
    }
    deleteAll();
  }

  /// Rule M39. A deletion must be repeated if a gap is declared before its purge.
  private void deleteAll() {
    for (int round = 0; round < 3 && !hasIntactKeys(); round++) {
      var deletion = new Write.DeleteRange(KeyRange.of(key(0), key(KEYS + 3)));
      undecided.put(fixture.write(leader().orElseThrow(), deletion, alive()), deletion);
      recordOutcomes();
      run(400);
    }
    assertTrue(hasIntactKeys(), this::describe);
  }

  private boolean hasIntactKeys() {
    return members().stream()
        .allMatch(node -> IntStream.range(0, KEYS).allMatch(key -> canRead(node, key(key))));
  }

  private void playEpisode() {
    NodeId node = pick(members());
    switch (random.nextInt(8)) {
      case 0 -> restart(node);
      case 1 -> tellLeader(new PaxosMessage.TransferLeader(SHARD, node));
      case 2 -> fixture.machines.get(node).isSlow = random.nextBoolean();
      case 3 -> replace(node);
      case 4, 5 -> transferPastDamage();
      default -> damageSeveral();
    }
    run(random.nextInt(40));
  }

  private void damageSeveral() {
    for (int faults = 1 + random.nextInt(5); faults > 0; faults--) {
      damage(pick(members()));
    }
  }

  private void replace(NodeId leaving) {
    List<NodeId> next = ALL.stream().filter(node -> !node.equals(leaving)).toList();
    for (int round = 0; round < 4; round++) {
      tellLeader(new PaxosMessage.ChangeMembers(SHARD, configuration().number(), next));
      run(random.nextInt(10));
      damageSeveral();
    }
  }

  /// One follower lags, and the other fails just before the leader is damaged.
  private void transferPastDamage() {
    for (int step = 0; step < 600 && keepsCopies && !isHealed(); step++) {
      step();
    }
    List<NodeId> followers = new ArrayList<>(members());
    Optional<NodeId> leader = leader().filter(followers::remove);
    if (leader.isEmpty() || (keepsCopies && !isHealed())) {
      return;
    }
    down.add(followers.remove(random.nextInt(followers.size())));
    run(60);
    if (!leader().equals(leader) || (keepsCopies && !isCurrent(followers.getFirst()))) {
      down.clear();
      return;
    }
    down.clear();
    down.addAll(followers);
    damage(leader.get());
    damage(leader.get());
    for (int round = 0; round < 4; round++) {
      run(100);
      if (random.nextInt(3) == 0) {
        restart(pick(members()));
      } else if (!keepsCopies && random.nextInt(3) == 0) {
        damage(pick(members()));
      }
    }
    down.clear();
  }

  private void restart(NodeId node) {
    fixture.machines.get(node).flushes.clear();
    fixture.restart(node);
    fixture.step(node, new Input.Measured(pick(ALL), 100)); // Transfers try that peer first.
  }

  private void damage(NodeId node) {
    long seed = random.nextLong();
    Consumer<MemoryDisk> fault =
        switch (random.nextInt(6)) {
          case 0 -> disk -> disk.corruptOutcome(new Random(seed));
          case 1, 2 -> {
            MemoryDisk.Fault kind = pick(List.of(MemoryDisk.Fault.values()));
            yield disk -> disk.damage(kind, new Random(seed));
          }
          default -> {
            Key key = key(random.nextInt(KEYS));
            yield disk -> disk.corruptVersion(SHARD, key, new Random(seed));
          }
        };
    MemoryDisk disk = fixture.machines.get(node).disk;
    MemoryDisk trial = disk.copy();
    fault.accept(trial);
    if (!keepsCopies || leavesCopies(node, trial)) {
      fault.accept(disk);
    }
  }

  /// Whether no position would be damaged on all current members.
  private boolean leavesCopies(NodeId node, MemoryDisk damaged) {
    List<List<StateExtent>> extents =
        members().stream()
            .filter(this::isCurrent)
            .map(one -> one.equals(node) ? damaged : fixture.machines.get(one).disk)
            .map(disk -> disk.findDamage().stream().map(CorruptRecord::extent).toList())
            .toList();
    return !extents.isEmpty()
        && extents.stream()
            .flatMap(List::stream)
            .map(Cursor::before)
            .noneMatch(start -> extents.stream().allMatch(own -> covers(own, start)));
  }

  private static boolean covers(List<StateExtent> extents, Cursor position) {
    return extents.stream()
        .anyMatch(one -> !position.isBefore(Cursor.before(one)) && position.isWithin(one));
  }

  private void run(int steps) {
    for (int step = 0; step < steps; step++) {
      if (random.nextInt(3) == 0) {
        leader().ifPresent(this::write);
      }
      step();
    }
  }

  private void write(NodeId leader) {
    int first = random.nextInt(KEYS);
    Write write =
        switch (random.nextInt(10)) {
          case 0, 1 -> new Write.Delete(key(first));
          case 2 -> new Write.DeleteRange(KeyRange.of(key(first), key(first + 3)));
          case 3, 4 -> new Write.Add(key(first), 1);
          default -> new Write.Put(key(first), Value.number(random.nextInt(1_000_000)));
        };
    undecided.put(fixture.write(leader, write, alive()), write);
    recordOutcomes();
  }

  private void step() {
    fixture.run(50_000, alive());
    fixture.delivered.clear();
    recordOutcomes();
    NodeId node = pick(ALL);
    state(node).filter(ShardState::isComplete).ifPresent(state -> check(node, state));
  }

  private void recordOutcomes() {
    for (NodeId node : ALL) {
      slotMax = Math.max(slotMax, state(node).map(ShardState::slot).orElse(0L));
      for (TxnId txn : List.copyOf(undecided.keySet())) {
        outcome(node, txn)
            .ifPresent(
                outcome -> {
                  Write write = undecided.remove(txn);
                  if (outcome.decision() instanceof Decision.Commit commit) {
                    committed.add(new Committed(commit.ts(), write));
                    committed.sort(Comparator.comparing(Committed::ts));
                  }
                });
      }
    }
  }

  private Optional<TxnRecord> outcome(NodeId node, TxnId txn) {
    try {
      return state(node).flatMap(state -> state.versions().outcome(txn));
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  private void check(NodeId node, ShardState state) {
    Timestamp at =
        state.slot() == slotMax && random.nextBoolean() ? Timestamp.MAX : state.closedThrough();
    if (at.isBefore(state.horizon())) {
      return;
    }
    SortedMap<Key, Value> expected = expected(at);
    for (int number = 0; number < KEYS; number++) {
      Key key = key(number);
      try {
        assertEquals(
            Optional.ofNullable(expected.get(key)),
            state.versions().asOf(key, at).flatMap(Version::value),
            () -> key + " on " + node + " at " + at + describe());
        reads++;
        SortedMap<Key, Value> scanned = new TreeMap<>();
        state.scanAsOf(
            KeyRange.of(key, key(number + 3)),
            random.nextBoolean(),
            at,
            (found, then, _) -> {
              then.flatMap(Version::value).ifPresent(value -> scanned.put(found, value));
              return true;
            });
        assertEquals(expected.subMap(key, key(number + 3)), scanned, this::describe);
      } catch (CorruptRecord refused) {
        // A refusal is no wrong answer.
      }
    }
  }

  private SortedMap<Key, Value> expected(Timestamp at) {
    SortedMap<Key, Value> values = new TreeMap<>();
    for (Committed one : committed.stream().filter(any -> !any.ts().isAfter(at)).toList()) {
      Write write = one.write();
      if (write instanceof Write.DeleteRange) {
        values.keySet().removeIf(write.keys()::contains);
      } else {
        Optional<Value> before = Optional.ofNullable(values.remove(write.key()));
        ShardState.result(write, before).ifPresent(value -> values.put(write.key(), value));
      }
    }
    return values;
  }

  private boolean isHealed() {
    return leader().isPresent()
        && members().stream()
            .allMatch(
                node ->
                    isCurrent(node) && fixture.machines.get(node).state.damage(SHARD).isEmpty());
  }

  private boolean isCurrent(NodeId node) {
    return state(node).filter(state -> state.isComplete() && state.slot() == slotMax).isPresent();
  }

  /// Whether a replica has all versions of a key, as a repair needs them.
  private boolean canRead(NodeId node, Key key) {
    return state(node).filter(ShardState::isComplete).isPresent()
        && fixture.machines.get(node).state.damage(SHARD).stream()
            .noneMatch(
                damaged ->
                    damaged.extent() instanceof StateExtent.Versions(RowSpan span)
                        && span.keys().contains(key));
  }

  private String describe() {
    var text = new StringBuilder(" members " + members() + ", leader " + leader());
    for (NodeId node : ALL) {
      StateStore store = fixture.machines.get(node).state;
      text.append("\n")
          .append(node)
          .append(state(node).map(state -> state.slot() + " of " + state.wholeFromSlot()))
          .append(store.damage(SHARD).stream().map(CorruptRecord::extent).toList())
          .append(store.gaps(SHARD).stream().map(gap -> gap.bound().slot()).toList());
    }
    return text.toString();
  }

  private Optional<ShardReplica> replica(NodeId node) {
    return fixture.machines.get(node).node.replica(SHARD);
  }

  private Optional<ShardState> state(NodeId node) {
    return replica(node).map(ShardReplica::shardState);
  }

  private Configuration configuration() {
    return ALL.stream()
        .flatMap(node -> replica(node).stream())
        .map(replica -> replica.group().configuration())
        .max(Comparator.comparingInt(Configuration::number))
        .orElseThrow();
  }

  private List<NodeId> members() {
    return configuration().members();
  }

  private NodeId[] alive() {
    return ALL.stream().filter(node -> !down.contains(node)).toArray(NodeId[]::new);
  }

  private Optional<NodeId> leader() {
    return ALL.stream()
        .filter(node -> !down.contains(node) && replica(node).isPresent() && fixture.leads(node))
        .findFirst();
  }

  private void tellLeader(Message message) {
    leader().ifPresent(to -> fixture.step(to, new Input.Deliver(to, Timestamp.ZERO, message)));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
