package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.SERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import meridian.entry.Command;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.node.Effects;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;
import meridian.paxos.FastPathSettings;
import meridian.paxos.PaxosMessage;
import meridian.shard.RecoveredStores;
import meridian.shard.ShardLayout;
import meridian.shard.Tuning;
import meridian.simulate.cluster.CheckedMessageCodec;
import meridian.simulate.cluster.NodeAssemblyFactory;
import meridian.simulate.cluster.SimStores;
import meridian.simulate.kernel.Machine;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.SimDisk;
import meridian.simulate.kernel.Trace;
import meridian.simulate.kernel.World;
import meridian.storage.LogWrite;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Bounds the work per transaction at everyday load, in virtual time. As in `meridian bench`, three
/// nearby servers hold four shards, and the clients share a connection to the one that leads them.
@Tag("slow")
@Isolated("live objects are counted for the whole process")
final class NearbyCountsTest {
  private static final int PUTS_PER_SECOND = 3_264;
  private static final long ONE_WAY_MICROS = 50;
  private static final NodeId CLIENT = ThreeRegions.CLIENTS.getFirst();
  private static final Value VALUE = Value.utf8("v".repeat(100));
  private static final ShardLayout LAYOUT =
      new ShardLayout(
          new ShardMap(1, IntStream.rangeClosed(1, 4).mapToObj(NearbyCountsTest::shard).toList()),
          SERVERS);

  private static ShardMap.Shard shard(int number) {
    Key start = number == 1 ? Key.EMPTY : Key.utf8(number + "");
    KeyRange keys =
        number == 4 ? KeyRange.from(start) : KeyRange.of(start, Key.utf8(number + 1 + ""));
    return new ShardMap.Shard(new ShardId(number), keys, 1, SERVERS);
  }

  /// A cluster, and the work of all its servers since the start of the last load.
  private static final class Cluster implements Observer {
    final World world =
        new World(1, new CheckedMessageCodec(), (_, _) -> ONE_WAY_MICROS, Trace.silent());
    final ThreeRegions.Client client = new ThreeRegions.Client(0, SERVERS.getFirst());
    final Random random = new Random(1);

    /// The servers' clocks at the start of virtual time.
    long epochMicros;

    double commits;
    long syncs;
    long messages;
    long records;
    long leadMillisMax;

    /// Whether the replicas of the last shard hear nothing from each other.
    boolean isStalled;

    Cluster(Tuning tuning) {
      world.network().keepOrder();
      SERVERS.forEach(id -> add(id, boot -> stallable(server(boot, tuning))));
      add(CLIENT, _ -> client);
      world.machines().forEach(Machine::boot);
      world.observe(this);
      run(5 * SECONDS);
      put(SECONDS / 10);
    }

    private void add(NodeId id, Machine.Program program) {
      world.add(id, new SimClock(0, 0), new SimDisk(new SimStores(true)), program);
    }

    private Node server(Machine.Boot boot, Tuning tuning) {
      epochMicros = boot.now().wallMicros() - world.nowMicros();
      Map<NodeId, Long> distances = new TreeMap<>();
      SERVERS.forEach(id -> distances.put(id, id.equals(boot.id()) ? 0 : 2 * ONE_WAY_MICROS));
      return NodeAssemblyFactory.assembly(
              boot.id(), new RegionId("region"), LAYOUT, tuning, distances, ClockBound.NONE)
          .server(
              RecoveredStores.of(boot.log(), boot.state()),
              NodeAssemblyFactory.HOST,
              boot.chance(),
              boot.now());
    }

    private Node stallable(Node server) {
      return new ForwardingNode() {
        @Override
        public Node node() {
          return server;
        }

        @Override
        public void step(Input input, Now now, Effects out) {
          if (!(isStalled
              && input instanceof Input.Deliver deliver
              && deliver.message() instanceof PaxosMessage m
              && m.shard().number() == 4)) {
            server.step(input, now, out);
          }
        }

        @Override
        public void finish(Now now, Effects out) {
          server.finish(now, out);
        }
      };
    }

    /// Starts transfers, puts and strict gets on all shards together, every 20 ms. Returns the
    /// total latency of those that do not use the last shard.
    long latencyBesideLastShard() {
      reset();
      long[] total = {0};
      int[] pending = {0};
      for (int round = 0; round < 15; round++) {
        long start = world.nowMicros();
        for (int shard = 1; shard <= 4; shard++) {
          boolean isMeasured = shard < 4;
          Consumer<TxnResult> done =
              result -> {
                if (isMeasured) {
                  assertInstanceOf(TxnEnd.Committed.class, result.end());
                  total[0] += world.nowMicros() - start;
                  pending[0]--;
                } else {
                  commits++;
                }
              };
          pending[0] += isMeasured ? 3 : 0;
          Key own = Key.utf8(shard + "put" + round);
          Key shared = Key.utf8("1transfer" + round + "/" + shard);
          TxnOptions options = TxnOptions.within(10 * SECONDS);
          client.session.transact(options, putting(List.of(own)), done);
          client.session.transact(options, putting(List.of(shared, own.next())), done);
          Key unwritten = Key.utf8(shard + "get");
          client.session.transact(
              options.reading(TxnOptions.Reads.STRICT),
              attempt -> attempt.get(unwritten, _ -> attempt.commit()),
              done);
        }
        world.machine(CLIENT).arrive(new Input.Tick());
        run(20_000);
      }
      assertEquals(0, pending[0]);
      return total[0];
    }

    private static TxnBody putting(List<Key> keys) {
      return attempt -> {
        keys.forEach(key -> attempt.put(key, VALUE));
        attempt.commit();
      };
    }

    private void run(long micros) {
      world.runUntil(world.nowMicros() + micros);
    }

    private Key key() {
      return Key.utf8("%d%05d".formatted(1 + random.nextInt(4), random.nextInt(25_000)));
    }

    private void transact(TxnBody body, Runnable then) {
      client.session.transact(
          TxnOptions.within(10 * SECONDS),
          body,
          result -> {
            assertInstanceOf(TxnEnd.Committed.class, result.end());
            commits++;
            then.run();
          });
      world.machine(CLIENT).arrive(new Input.Tick());
    }

    private void reset() {
      run(SECONDS / 10); // The previous load ends.
      commits = 0;
      syncs = 0;
      messages = 0;
      records = 0;
      leadMillisMax = Long.MIN_VALUE;
    }

    /// Starts puts at a fixed rate.
    void put(long micros) {
      reset();
      for (long left = micros; left > 0; left -= SECONDS / PUTS_PER_SECOND) {
        transact(
            attempt -> {
              attempt.put(key(), VALUE);
              attempt.commit();
            },
            () -> {});
        run(SECONDS / PUTS_PER_SECOND);
      }
    }

    /// Runs transfers in a closed loop, until all have ended.
    void transfer(int clients, int each) {
      reset();
      IntStream.range(0, clients).forEach(_ -> transfer(each));
      for (int millis = 0; millis < 10_000 && commits < clients * each; millis++) {
        run(1_000);
      }
      assertEquals(clients * each, commits);
    }

    private void transfer(int left) {
      if (left > 0) {
        List<Key> keys = List.of(key(), key());
        transact(
            attempt ->
                attempt.getAll(
                    keys,
                    _ -> {
                      keys.forEach(key -> attempt.put(key, VALUE));
                      attempt.commit();
                    }),
            () -> transfer(left - 1));
      }
    }

    @Override
    public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
      messages += SERVERS.contains(from) && !from.equals(to) ? 1 : 0;
      if (message instanceof PaxosMessage.Accept accept) {
        long clockMillis = (epochMicros + world.nowMicros()) / 1_000;
        for (var entry : accept.entries().stream().flatMap(e -> e.unbatched().stream()).toList()) {
          if (entry.command() instanceof Command.OnePhase commit) {
            leadMillisMax = Math.max(leadMillisMax, commit.ts().millis() - clockMillis);
          }
        }
      }
    }

    @Override
    public void durable(NodeId machine, List<LogWrite> batch) {
      syncs++;
      for (LogWrite write : batch) {
        records += write instanceof LogWrite.Append || write instanceof LogWrite.Vote ? 1 : 0;
      }
    }

    void assertAtMost(double bound, long count, String what) {
      String found = "%.2f %s".formatted(count / commits, what);
      System.out.println(found);
      assertTrue(count / commits <= bound, found);
    }
  }

  /// A round every 2 ms needs 0.46 syncs per put. The simulated network splits some rounds, since
  /// it delays each message separately.
  @Test
  void putsShareSyncsAndMessages() {
    var cluster = new Cluster(Tuning.DEFAULT);
    cluster.put(SECONDS);
    cluster.assertAtMost(0.62, cluster.syncs, "syncs per put");
    cluster.assertAtMost(3.7, cluster.messages, "messages per put");
  }

  @Test
  void concurrentTransfersShareRecords() {
    var cluster = new Cluster(Tuning.DEFAULT);
    cluster.transfer(64, 30);
    cluster.assertAtMost(3.5, cluster.records, "records per transfer");
  }

  @Test
  void aStalledShardDelaysNoTransactionThatDoesNotUseIt() {
    long healthy = new Cluster(Tuning.DEFAULT).latencyBesideLastShard();
    var cluster = new Cluster(Tuning.DEFAULT);
    cluster.isStalled = true;
    long stalled = cluster.latencyBesideLastShard();
    // The simulated disks and processors take random times.
    assertTrue(stalled <= healthy * 1.1, stalled + " against " + healthy);
    assertEquals(0, cluster.commits, "transactions that have ended in the stalled shard");
  }

  @Test
  void aPutIsNotDatedAheadEvenAfterFastCommits() {
    var cluster = new Cluster(Tuning.DEFAULT.withFastPath(FastPathSettings.always(0)));
    cluster.transfer(64, 5);
    cluster.put(SECONDS / 10);
    assertEquals(0, cluster.leadMillisMax);
  }

  /// Young collections copy every object that survives until the next flush.
  @Test
  void putsLeaveFewLiveObjects() throws JMException {
    var cluster = new Cluster(Tuning.builder().flushMicros(3_600 * SECONDS).build());
    cluster.put(2 * SECONDS); // Fills the bounded caches.
    long before = liveObjects();
    cluster.put(2 * SECONDS);
    long added = liveObjects() - before;
    cluster.run(1); // Keeps the servers reachable until here.
    cluster.assertAtMost(1.5, added, "live objects per put, in all servers");
  }

  private static long liveObjects() throws JMException {
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "gcClassHistogram",
                new Object[] {new String[0]},
                new String[] {String[].class.getName()});
    Matcher total = Pattern.compile("(?m)^Total +(\\d+)").matcher(histogram.toString());
    assertTrue(total.find());
    return Long.parseLong(total.group(1));
  }
}
