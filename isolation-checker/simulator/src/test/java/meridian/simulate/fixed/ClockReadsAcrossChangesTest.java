package meridian.simulate.fixed;

import static meridian.simulate.fixed.FourServers.ALL;
import static meridian.simulate.fixed.ThreeRegions.COORDINATORS;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.commit.ParticipantMessage;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.paxos.FastPathSettings;
import meridian.shard.Tuning;
import meridian.simulate.oracle.ClientHistory;
import meridian.simulate.oracle.RebuildLosses;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reads by the clock and strict reads stay strictly serializable (rules S9, S13 and K5) while
/// shards split, merge, change leaders and move to another server. Clocks differ by nearly the
/// bound. Each key is written once, and reads follow each acknowledged write at once.
class ClockReadsAcrossChangesTest {
  private static final List<String> PREFIXES = List.of("a", "i", "n");
  private static final TxnOptions PLAIN = TxnOptions.within(10 * SECONDS);
  private static final Value ONE = Value.number(1);
  private static final long BOUND_MILLIS = 20;

  @Test
  @Tag("slow")
  void regionsAreNearerThanTheBound() {
    new Run(4, new ClockBound(BOUND_MILLIS, 1), 20).check();
  }

  /// As with `prefer: reads` in the cluster file.
  @Test
  @Tag("slow")
  void leadersCloseFarAheadOfTheirClocks() {
    new Run(3, new ClockBound(BOUND_MILLIS, 150), 1).check();
  }

  private static final class Run {
    private final Random random;
    private final ThreeRegions cluster;
    private final FourServers servers;
    private final ClientHistory history = new ClientHistory(new RebuildLosses());
    private final List<Key> written = new ArrayList<>();
    private final Set<TxnOptions.Reads> succeeded = new TreeSet<>();
    private boolean isRunning = true;
    private int begun;

    /// @param nearer the factor by which the network delays of [ThreeRegions] are divided
    Run(long seed, ClockBound bound, int nearer) {
      random = new Random(seed);
      cluster =
          new ThreeRegions(
              2,
              Tuning.DEFAULT.withFastPath(FastPathSettings.NEAREST),
              bound,
              false,
              (from, to) -> ThreeRegions.oneWayMicros(from, to) / nearer);
      servers = new FourServers(cluster);
      long skewMicros = (BOUND_MILLIS - 3) * 1_000;
      ALL.forEach(id -> cluster.world.machine(id).clock().step(random.nextInt(2) * skewMicros));
      cluster.world.machine(COORDINATORS.get(random.nextInt(2))).clock().step(skewMicros);
      cluster
          .world
          .network()
          .tamper(
              (from, to, message) ->
                  message instanceof ParticipantMessage.PrepareTxn && random.nextInt(3) == 0
                      ? List.of(random.nextLong(80_000))
                      : List.of(0L));
    }

    void check() {
      write();
      cluster.run(SECONDS);
      replaceLeader(1);
      servers.cede(1, 3, range("h", "m"), ALL.subList(1, 4), () -> disturb(1));
      disturb(3);
      replaceLeader(2);
      servers.cede(2, 4, KeyRange.from(Key.utf8("m")), ALL.subList(0, 3), () -> disturb(2));
      replaceLeader(3);
      servers.cede(3, 4, range("h", "m"), List.of(), () -> disturb(4));
      succeeded.clear();
      servers.await("the reads", () -> succeeded.size() == 2);
      isRunning = false;
      servers.await("the workload", () -> history.attempts().size() == begun);
      read(0, TxnOptions.Reads.NOW, written);
      servers.await("the last read", () -> history.attempts().size() == begun);
      assertEquals(ClientHistory.End.COMMITTED, history.attempts().getLast().end());
      assertTrue(history.count(ClientHistory.End.COMMITTED) > begun / 2);
      assertEquals(Optional.empty(), history.violation());
    }

    private static KeyRange range(String start, String end) {
      return KeyRange.of(Key.utf8(start), Key.utf8(end));
    }

    private void replaceLeader(int number) {
      ShardId shard = new ShardId(number);
      servers.await("an election", () -> ALL.contains(servers.ballot(shard).leader()));
      servers.replace(shard, servers.ballot(shard).leader(), () -> disturb(number));
    }

    /// Hands the lead over or restarts the leader, and sometimes restarts a coordinator.
    private void disturb(int number) {
      ShardId shard = new ShardId(number);
      cluster.run(random.nextLong(400_000));
      NodeId leader = servers.ballot(shard).leader();
      if (ALL.contains(leader) && random.nextBoolean()) {
        servers.restart(leader);
      } else {
        servers.handOver(shard, ALL.get(random.nextInt(4)));
      }
      if (random.nextInt(4) == 0) {
        servers.restart(COORDINATORS.get(random.nextInt(2)));
      }
      cluster.run(random.nextLong(400_000));
    }

    private void write() {
      if (!isRunning) {
        return;
      }
      List<Key> keys =
          Stream.generate(() -> PREFIXES.get(random.nextInt(3)))
              .limit(random.nextInt(1, 3))
              .distinct()
              .map(prefix -> Key.utf8(prefix + begun))
              .toList();
      written.addAll(keys);
      List<ClientHistory.Op> ops = new ArrayList<>();
      keys.forEach(key -> ops.add(new ClientHistory.Op.Write(key, ONE.toString())));
      cluster.transact(
          random.nextInt(2),
          PLAIN,
          attempt -> {
            keys.forEach(key -> attempt.put(key, ONE));
            attempt.commit();
          },
          record(ops).andThen(result -> cluster.world.after(1, () -> readAround(keys))));
      readAround(keys);
      cluster.world.after(1 + random.nextLong(100_000), this::write);
    }

    private void readAround(List<Key> keys) {
      int end = written.size();
      List<Key> recent = written.subList(Math.max(0, end - 6), end);
      read(
          random.nextInt(2),
          TxnOptions.Reads.NOW,
          Stream.concat(keys.stream(), recent.stream()).distinct().toList());
      Key one = random.nextBoolean() ? keys.getFirst() : recent.get(random.nextInt(recent.size()));
      read(random.nextInt(2), TxnOptions.Reads.STRICT, List.of(one));
    }

    private void read(int place, TxnOptions.Reads how, List<Key> keys) {
      List<ClientHistory.Op> ops = new ArrayList<>();
      cluster.transact(
          place,
          PLAIN.reading(how),
          attempt ->
              attempt.getAll(
                  keys,
                  answer -> {
                    ops.clear();
                    if (answer instanceof CallbackResult.Ok<List<Optional<Entry>>>(var rows)) {
                      succeeded.add(how);
                      for (int i = 0; i < keys.size(); i++) {
                        Optional<String> value = rows.get(i).map(row -> row.value().toString());
                        ops.add(new ClientHistory.Op.Read(keys.get(i), value));
                      }
                    }
                    attempt.commit();
                  }),
          record(ops));
    }

    /// Notes that a transaction begins now, and adds it to the history when it has ended.
    private Consumer<TxnResult> record(List<ClientHistory.Op> ops) {
      long client = begun++;
      long invokedMicros = cluster.world.nowMicros();
      return result ->
          history.add(
              new ClientHistory.Attempt(
                  result.txn(),
                  true,
                  client,
                  invokedMicros,
                  ops,
                  switch (result.end()) {
                    case TxnEnd.Committed committed -> ClientHistory.End.COMMITTED;
                    case TxnEnd.Unknown unknown -> ClientHistory.End.UNKNOWN;
                    default -> ClientHistory.End.ABORTED;
                  },
                  cluster.world.nowMicros(),
                  Optional.empty()));
    }
  }
}
