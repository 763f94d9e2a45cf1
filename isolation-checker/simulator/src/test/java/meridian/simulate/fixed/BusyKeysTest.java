package meridian.simulate.fixed;

import static meridian.simulate.fixed.ThreeRegions.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.TxnOptions.Reads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a reader of several keys is not starved by a distant client that writes them
/// constantly, and that the writer continues (rule L6). Runs in simulated time on [ThreeRegions].
class BusyKeysTest {
  private static final long ROUND_TRIP_MICROS = 120_000;
  private static final int KEYS = 6;
  private static final int READS = 100;

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);
  private List<Key> keys = List.of();
  private long written;

  /// The sum of the values that the last attempt read. Transfers are atomic, so it must be zero.
  private long sum;

  /// Makes the second client transfer 1 between keys continuously, two transactions at a time.
  private void keepBusy(String... prefixes) {
    keys =
        IntStream.range(0, KEYS)
            .mapToObj(i -> Key.utf8(prefixes[i % prefixes.length] + i))
            .toList();
    move(0);
    move(KEYS / 2);
    cluster.run(2 * SECONDS);
    assertTrue(written > 5, () -> "only " + written + " writes");
  }

  private void move(int from) {
    cluster.transact(
        1,
        TxnOptions.within(60 * SECONDS),
        attempt ->
            attempt.add(
                keys.get(from % KEYS),
                -1,
                taken -> attempt.add(keys.get((from + 1) % KEYS), 1, given -> attempt.commit())),
        moved -> {
          assertInstanceOf(TxnEnd.Committed.class, moved.end());
          written++;
          move(from + 1);
        });
  }

  /// Runs a transaction of the first client several times, one after the other.
  ///
  /// @return how long each took, in microseconds, in order
  private List<Long> times(TxnOptions options, TxnBody body) {
    List<Long> times = new ArrayList<>();
    for (int i = 0; i < READS; i++) {
      long began = cluster.world.nowMicros();
      List<Long> ended = new ArrayList<>();
      cluster.transact(
          0,
          options,
          body,
          read -> {
            assertInstanceOf(TxnEnd.Committed.class, read.end());
            assertEquals(0, sum);
            ended.add(cluster.world.nowMicros() - began);
          });
      while (ended.isEmpty()) {
        cluster.run(1_000);
      }
      times.add(ended.getFirst());
      cluster.run(70_000 + 10_000 * (i % 10));
    }
    return times.stream().sorted().toList();
  }

  private static <T> Consumer<CallbackResult<T>> whenRead(Attempt attempt, Consumer<T> then) {
    return answer -> {
      switch (answer) {
        case CallbackResult.Ok<T>(T value) -> then.accept(value);
        case CallbackResult.Failed<T>(RuntimeException why) -> attempt.fail(why);
      }
    };
  }

  private void add(List<Optional<Entry>> entries) {
    for (Optional<Entry> entry : entries) {
      sum += entry.map(e -> e.value().asNumber().orElseThrow()).orElse(0L);
    }
  }

  private void readAll(Attempt attempt) {
    sum = 0;
    attempt.getAll(
        keys,
        whenRead(
            attempt,
            entries -> {
              add(entries);
              attempt.commit();
            }));
  }

  private void readOneByOne(Attempt attempt, int from) {
    sum = from == 0 ? 0 : sum;
    if (from == KEYS) {
      attempt.commit();
      return;
    }
    attempt.get(
        keys.get(from),
        whenRead(
            attempt,
            entry -> {
              add(List.of(entry));
              readOneByOne(attempt, from + 1);
            }));
  }

  private static TxnOptions strictly() {
    return TxnOptions.within(10 * SECONDS).reading(Reads.STRICT);
  }

  /// Asserts a limit on the 90th percentile. The slowest reads may have conflicted with several
  /// writers in turn.
  private static void requireWithin(int roundTrips, List<Long> times) {
    long nineOfTen = times.get((times.size() * 9 - 1) / 10);
    assertTrue(nineOfTen <= roundTrips * ROUND_TRIP_MICROS, times::toString);
  }

  @Test
  void aStrictScanOfOneShardEnds() {
    keepBusy("a");
    requireWithin(
        4,
        times(
            strictly(),
            attempt -> {
              sum = 0;
              attempt.rows(
                  attempt.scan(KeyRange.prefix(Key.utf8("a")), 0, false),
                  whenRead(
                      attempt,
                      rows -> {
                        add(rows.stream().map(Optional::of).toList());
                        attempt.commit();
                      }));
            }));
  }

  @Test
  void aStrictReadOfSeveralShardsEnds() {
    keepBusy("a", "z");
    requireWithin(4, times(strictly(), this::readAll));
  }

  /// The first attempt takes one round trip per key, and the second takes one for all keys.
  @Test
  @Tag("slow")
  void whoReadsStrictlyKeyByKeyEnds() {
    keepBusy("a");
    requireWithin(KEYS + 4, times(strictly(), attempt -> readOneByOne(attempt, 0)));
  }

  /// Up to five attempts may fail. The leader then reserves the keys, and the next succeeds.
  @Test
  @Tag("slow")
  void whoWritesAfterReadingWhatIsBusyEnds() {
    keepBusy("a");
    requireWithin(
        15,
        times(
            TxnOptions.within(10 * SECONDS),
            attempt -> {
              sum = 0;
              attempt.getAll(
                  keys,
                  whenRead(
                      attempt,
                      entries -> {
                        add(entries);
                        attempt.put(Key.utf8("b"), Value.number(1));
                        attempt.commit();
                      }));
            }));
  }

  /// Reads the keys one by one, and writes each value back.
  private static void rewrite(Attempt attempt, List<Key> left) {
    if (left.isEmpty()) {
      attempt.commit();
      return;
    }
    attempt.get(
        left.getFirst(),
        whenRead(
            attempt,
            entry -> {
              attempt.put(left.getFirst(), entry.orElseThrow().value());
              rewrite(attempt, left.subList(1, left.size()));
            }));
  }

  /// On both shards, the keys reserved for one transaction block the other.
  @Test
  void twoWhoReadAndWriteTheSameKeysInOppositeOrderBothEnd() {
    keepBusy("a", "z");
    long began = cluster.world.nowMicros();
    List<Long> times = new ArrayList<>();
    for (int place = 0; place < 2; place++) {
      List<Key> order = place == 0 ? keys : keys.reversed();
      cluster.transact(
          place,
          TxnOptions.within(60 * SECONDS),
          attempt -> rewrite(attempt, order),
          written -> {
            assertInstanceOf(TxnEnd.Committed.class, written.end());
            times.add(cluster.world.nowMicros() - began);
          });
    }
    cluster.run(20 * SECONDS);
    assertEquals(2, times.size());
    requireWithin(4 * (KEYS + 1), times);
  }

  @Test
  void whoeverWritesGoesOnBesideThoseWhoRead() {
    keepBusy("a");
    long before = written;
    cluster.run(2 * SECONDS);
    double alone = (written - before) / 2.0;

    before = written;
    long began = cluster.world.nowMicros();
    times(strictly(), this::readAll);
    double beside = (written - before) * 1.0 * SECONDS / (cluster.world.nowMicros() - began);
    assertTrue(beside > alone / 2, () -> beside + " writes a second, and alone " + alone);
  }
}
