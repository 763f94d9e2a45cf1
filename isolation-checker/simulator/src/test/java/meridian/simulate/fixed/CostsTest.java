package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.A;
import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static meridian.simulate.fixed.ThreeRegions.Z;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.entry.Command;
import meridian.entry.LogEntry;
import meridian.model.Isolation;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.paxos.PaxosMessage;
import meridian.paxos.RoundTripMatrix;
import meridian.program.Program;
import meridian.program.Syntax;
import meridian.shard.Tuning;
import meridian.simulate.kernel.Observer;
import meridian.storage.LogWrite;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.Moment;
import meridian.txn.ProgramResult;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import org.junit.jupiter.api.Test;

/// Measures each kind of read and each isolation level without faults or contention, and prints the
/// table for `simulated-costs.md`. The client and its coordinator are in the first of three
/// regions, and each other region leads one shard.
class CostsTest {
  private static final Value VALUE = Value.utf8("v");

  /// One transaction's latency, cross-region messages and log records.
  private record Cost(double millis, long messages, long records) {}

  /// Runs a cluster and counts the messages and log records of transactions. Heartbeats and closed
  /// timestamps are excluded.
  private static final class Meter implements Observer {
    final ThreeRegions cluster;
    private long messages;
    private long records;

    Meter(ClockBound clocks) {
      cluster = new ThreeRegions(1, Tuning.DEFAULT, clocks);
      cluster.world.observe(this);
    }

    @Override
    public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
      long count =
          switch (message) {
            case ParticipantMessage.MapRequest m -> 0;
            case ParticipantMessage.Resolved m -> 0;
            case ParticipantMessage.LoadReport m -> 0;
            case CoordinatorMessage.MapReply m -> 0;
            case ParticipantMessage m -> 1;
            case CoordinatorMessage m -> 1;
            // Jitter decides whether two commands share a message or a slot, so each counts as one.
            case PaxosMessage.Accept m -> Loops.sum(m.entries(), this::commands);
            default -> 0;
          };
      if (ThreeRegions.region(from) != ThreeRegions.region(to)) {
        messages += count;
      }
    }

    private long commands(LogEntry entry) {
      return entry.unbatched().stream().filter(this::counts).count();
    }

    private boolean counts(LogEntry entry) {
      return !(entry.command() instanceof Command.ClosedTimestamp
          || entry.command() instanceof Command.Collect
          || entry.command() instanceof Command.Barrier);
    }

    @Override
    public void durable(NodeId machine, List<LogWrite> batch) {
      for (LogWrite write : batch) {
        records += write instanceof LogWrite.Append append ? commands(append.entry()) : 0;
      }
    }

    /// Runs one transaction, and returns its cost, including the work after its reply.
    Cost cost(TxnOptions options, Consumer<Attempt> code) {
      messages = 0;
      records = 0;
      long began = cluster.world.nowMicros();
      long[] ended = {0};
      cluster.transact(
          0,
          options,
          code::accept,
          result -> {
            assertInstanceOf(TxnEnd.Committed.class, result.end());
            ended[0] = cluster.world.nowMicros();
          });
      cluster.run(3 * SECONDS);
      assertTrue(ended[0] > 0, "it has no end");
      return new Cost((ended[0] - began) / 1e3, messages, records);
    }

    /// Returns the cost of `count` programs that queue behind another program on the same two
    /// shards. The cost includes that first program.
    Cost programs(int count) {
      messages = 0;
      records = 0;
      Program move = Program.of(Syntax.add(A, Syntax.number(-1)), Syntax.add(Z, Syntax.number(1)));
      List<ProgramResult> ends = new ArrayList<>();
      cluster.execute(0, move, first -> {});
      cluster.run(1_000);
      long began = cluster.world.nowMicros();
      long[] ended = {0};
      for (int i = 0; i < count; i++) {
        cluster.execute(
            0,
            move,
            result -> {
              ends.add(result);
              ended[0] = cluster.world.nowMicros();
            });
      }
      cluster.run(3 * SECONDS);
      assertEquals(Collections.nCopies(count, count), ends.stream().map(e -> e.batch()).toList());
      return new Cost((ended[0] - began) / 1e3, messages, records);
    }

    /// What it costs to read what the same session has only just written.
    Cost ownWriteRead(TxnOptions options) {
      Value newer = Value.utf8("newer");
      List<TxnEnd> ends = new ArrayList<>();
      cluster.transact(0, plain(), write(newer, A)::accept, written -> ends.add(written.end()));
      for (int millis = 0; millis < 3_000 && ends.isEmpty(); millis++) {
        cluster.run(1_000);
      }
      assertInstanceOf(TxnEnd.Committed.class, ends.getFirst());
      return cost(options, read(newer, A));
    }
  }

  private final Meter usual = new Meter(ClockBound.NONE);

  private static TxnOptions plain() {
    return TxnOptions.within(10 * SECONDS);
  }

  /// Writes some keys.
  private static Consumer<Attempt> write(Value value, Key... keys) {
    return attempt -> {
      List.of(keys).forEach(key -> attempt.put(key, value));
      attempt.commit();
    };
  }

  /// Reads some keys, each of which must have a value.
  private static Consumer<Attempt> read(Value value, Key... keys) {
    return readAndWrite(value, List.of(keys), List.of());
  }

  private static Consumer<Attempt> readAndWrite(Value value, List<Key> read, List<Key> written) {
    return attempt ->
        attempt.getAll(
            read,
            found -> {
              assertEquals(Collections.nCopies(read.size(), value), values(found));
              written.forEach(key -> attempt.put(key, value));
              attempt.commit();
            });
  }

  private static List<Value> values(CallbackResult<List<Optional<Entry>>> found) {
    return switch (found) {
      case CallbackResult.Ok<List<Optional<Entry>>>(var entries) ->
          entries.stream().flatMap(Optional::stream).map(Entry::value).toList();
      case CallbackResult.Failed<List<Optional<Entry>>>(var why) -> throw why;
    };
  }

  private static void print(String what, Cost cost) {
    System.out.printf(
        "%-44s %6.1f ms %3d messages %3d records%n",
        what, cost.millis(), cost.messages(), cost.records());
  }

  /// S8: the nearest replica serves a snapshot read, without a cross-region message.
  @Test
  void readingThePastCostsNoMessageToAnotherRegionAndReadingThePresentARoundTrip() {
    usual.cost(plain(), write(VALUE, A, Z));
    Map<String, TxnOptions> past = new TreeMap<>();
    past.put("nearest", plain().reading(TxnOptions.Reads.NEAREST));
    past.put("session", plain().readingAsOf(Moment.OF_LATE));
    past.put("stale 2s", plain().readingAsOf(new Moment.Recent(2 * SECONDS, true)));
    Moment then = new Moment.Exactly(usual.cluster.session(0).seen());
    past.put("at a timestamp", plain().readingAsOf(then));
    past.forEach(
        (name, options) -> {
          Cost cost = usual.cost(options, read(VALUE, A, Z));
          print(name + ", two shards", cost);
          assertEquals(0, cost.messages(), name);
          assertEquals(0, cost.records(), name);
          assertTrue(cost.millis() < 20, () -> name + " took " + cost);
        });
    Cost strong = usual.cost(plain().reading(TxnOptions.Reads.STRICT), read(VALUE, A));
    print("strict, one shard", strong);
    assertTrue(strong.messages() > 0 && strong.millis() > 80);
    assertEquals(0, strong.records());
    List<Cost> rounds = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      rounds.add(usual.cost(plain().reading(TxnOptions.Reads.STRICT), read(VALUE, A, Z)));
    }
    rounds.sort(Comparator.comparingDouble(Cost::millis));
    Cost oneRound = rounds.get(rounds.size() / 2);
    print("strict, two shards, read at the votes", oneRound);
    // The path leads to the farther leader, on to the nearby follower, and back to the coordinator.
    assertTrue(oneRound.millis() < 1.05 * 2 * 60, oneRound::toString);
    print("strict, two shards, read near by and validated", usual.cost(plain(), read(VALUE, A, Z)));
  }

  private static final RoundTripMatrix DISTANCES =
      RoundTripMatrix.between(
          ThreeRegions.SERVERS, (from, to) -> 2 * ThreeRegions.oneWayMicros(from, to));

  /// S9: a clock-based read is strict without a cross-region message. The commit wait of writes
  /// overlaps with the replication of their votes.
  @Test
  void withAClockBoundThePresentIsReadInHalfARoundTripAndWritesTakeNoLonger() {
    Meter bound =
        new Meter(ClockBound.favoringWrites(5, ThreeRegions.LAYOUT.nearestVoteMicros(DISTANCES)));
    bound.cost(plain(), write(VALUE, A, Z));
    TxnOptions now = plain().reading(TxnOptions.Reads.NOW);
    for (Key[] keys : new Key[][] {{A}, {A, Z}}) {
      Cost without = usual.cost(plain(), write(VALUE, keys));
      Cost written = bound.cost(plain(), write(VALUE, keys));
      print("with a clock bound, writes " + keys.length + " shard(s)", written);
      assertTrue(written.millis() < 1.05 * without.millis(), () -> written + " for " + without);
      Cost read = bound.cost(now, read(VALUE, A, Z));
      print("now, two shards", read);
      assertEquals(0, read.messages() + read.records());
      assertTrue(read.millis() < 80, read::toString);
    }
    // S13: so as to miss no earlier write, a strict read also waits until a closed timestamp
    // covering its start is chosen.
    Cost strict = bound.cost(plain().reading(TxnOptions.Reads.STRICT), read(VALUE, A));
    print("with a clock bound, strict, one shard", strict);
    assertTrue(strict.millis() < 130 && strict.records() == 0, strict::toString);
  }

  /// S9: with `prefer: reads`, clock-based reads do not wait, and writes take longer.
  @Test
  void whereReadsArePreferredThePresentIsReadAtOnceAndWritesTakeLonger() {
    Meter bound =
        new Meter(
            ClockBound.favoringReads(5, ThreeRegions.LAYOUT.knownEverywhereMicros(DISTANCES)));
    bound.cost(plain(), write(VALUE, A, Z));
    TxnOptions now = plain().reading(TxnOptions.Reads.NOW);
    for (Key[] keys : new Key[][] {{A}, {A, Z}}) {
      Cost written = bound.cost(plain(), write(VALUE, keys));
      Cost without = usual.cost(plain(), write(VALUE, keys));
      print("writes " + keys.length + " shard(s)", without);
      print("the same, reads preferred", written);
      assertTrue(written.millis() < 300, written::toString);
      Cost read = bound.cost(now, read(VALUE, A, Z));
      print("now, two shards, reads preferred", read);
      assertEquals(0, read.messages() + read.records());
      assertTrue(read.millis() < 20, read::toString);
    }
    print("now, just after a write", bound.ownWriteRead(now));
  }

  /// Read-your-writes: the nearest replica waits until it can serve the session's latest write.
  @Test
  void aSessionsOwnWriteIsReadWithinASecond() {
    Cost cost = usual.ownWriteRead(plain().readingAsOf(Moment.OF_LATE));
    print("session, just after its own write", cost);
    assertTrue(cost.millis() < 1_000, cost::toString);
  }

  /// A batch is one transaction, whatever it holds (rule Q1).
  @Test
  void aBatchOfAHundredProgramsCostsAsMuchAsABatchOfOne() {
    usual.programs(1);
    Cost one = usual.programs(1);
    print("a program behind another one, two shards", one);
    Cost hundred = usual.programs(100);
    print("a hundred programs behind another one", hundred);
    assertTrue(one.messages() > 0 && one.records() > 0);
    assertEquals(one.messages(), hundred.messages());
    assertEquals(one.records(), hundred.records());
  }

  /// Levels that do not validate reads must be cheaper than those that do, or they would be
  /// pointless.
  @Test
  void whatReadsTwoShardsAndWritesOneIsCheaperWhereReadsAreNotValidated() {
    usual.cost(plain(), write(VALUE, A, Z));
    Map<Isolation, Cost> costs = new TreeMap<>();
    for (Isolation level : Isolation.values()) {
      Cost cost = usual.cost(plain().at(level), readAndWrite(VALUE, List.of(A, Z), List.of(A)));
      print(level.label() + ", reads two shards, writes one", cost);
      costs.put(level, cost);
    }
    for (Isolation level : Isolation.values()) {
      if (!level.validatesReads()) {
        assertTrue(costs.get(level).messages() < costs.get(Isolation.SERIALIZABLE).messages());
        assertTrue(costs.get(level).records() < costs.get(Isolation.SERIALIZABLE).records());
        assertTrue(costs.get(level).millis() < costs.get(Isolation.SERIALIZABLE).millis());
      }
    }
  }
}
