package meridian.simulate.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.latency.LatencyKind;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Value;
import meridian.model.WatchSpec;
import meridian.node.ClockBound;
import meridian.shard.Tuning;
import meridian.simulate.fixed.ThreeRegions;
import meridian.simulate.workload.RecordingTransaction;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.TxnBody;
import meridian.txn.TxnEnd;
import meridian.txn.TxnOptions;
import meridian.txn.WatchStart;
import meridian.txn.Watcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Clients in two regions use a leaderless shard in various ways. Then its leader, in the third
/// region, dies silently.
@Tag("slow")
class LeaderlessFailoverTest {
  private static final boolean PRINTS = System.getProperty("meridian.figures") != null;
  private static final long SECONDS = ThreeRegions.SECONDS;

  /// The round trip between the surviving regions, with the network's largest jitter.
  private static final long ROUND_TRIP_MICROS = 90_000;

  private static final KeyRange SHARD_KEYS = KeyRange.from(Key.utf8("m"));
  private static final TxnOptions PLAIN = TxnOptions.within(10 * SECONDS);
  private static final TxnOptions STRICT = PLAIN.reading(TxnOptions.Reads.STRICT);

  enum Use {
    FRESH_KEYS,
    EXPIRING_KEYS,
    WATCH,
    ONE_SCAN,
    SEVEN_ADDITIONS,
    BUSY_NEIGHBOUR,
    OWN_KEY,
    OWN_KEY_WITH_PAUSES,
    OWN_KEY_AFTER_A_SCAN,
    OWN_KEY_READ_FIRST,
    READ_BACK
  }

  private final ThreeRegions cluster = new ThreeRegions(2, Tuning.DEFAULT, ClockBound.NONE);
  private final Set<Key> written = new TreeSet<>();
  private final Set<Key> watched = new TreeSet<>();
  private int keys;
  private int pending;
  private long slowestMicros;
  private boolean isStopped;

  /// With `-Dmeridian.figures`, the leader dies in several phases of the clients' requests.
  static Stream<Arguments> deaths() {
    return Stream.of(Use.values())
        .flatMap(
            use -> IntStream.range(0, PRINTS ? 6 : 1).mapToObj(i -> Arguments.of(use, 71 * i)));
  }

  @ParameterizedTest
  @MethodSource("deaths")
  void noRequestWaitsForTheElection(Use use, int delayMillis) {
    LatencyCluster.makeLeaderless(cluster.world, ThreeRegions.LAYOUT);
    cluster.run(SECONDS);
    startNeighbour(use);
    write(0, use);
    write(1, use);
    cluster.run(4 * SECONDS + 1_000L * delayMillis);

    slowestMicros = 0;
    cluster.world.machine(ThreeRegions.SERVERS.getLast()).destroy();
    cluster.run(3 * SECONDS);
    isStopped = true;
    cluster.run(3 * SECONDS);

    if (PRINTS) {
      System.out.println(use + ": the slowest request took " + slowestMicros / 1_000 + " ms");
    }
    assertEquals(0, pending);
    assertTrue(slowestMicros > 0, "no request has ended since the leader died");
    assertTrue(slowestMicros <= 2 * ROUND_TRIP_MICROS, slowestMicros + " microseconds");
    assertEquals(use == Use.WATCH ? written : Set.of(), watched);
  }

  private void startNeighbour(Use use) {
    switch (use) {
      case WATCH -> watch();
      case ONE_SCAN, OWN_KEY_AFTER_A_SCAN -> cluster.world.after(SECONDS, this::scan);
      case SEVEN_ADDITIONS ->
          IntStream.range(0, 7)
              .forEach(
                  i ->
                      cluster.world.after(
                          SECONDS + i * SECONDS / 4, () -> add(0, "n" + i, () -> {})));
      case BUSY_NEIGHBOUR -> IntStream.range(0, 2).forEach(this::keepAdding);
      case FRESH_KEYS,
          EXPIRING_KEYS,
          OWN_KEY,
          OWN_KEY_WITH_PAUSES,
          OWN_KEY_READ_FIRST,
          READ_BACK -> {}
    }
  }

  private void watch() {
    cluster
        .session(0)
        .watch(
            new CausalContext(),
            new WatchSpec(SHARD_KEYS, false, true),
            new WatchStart.Present(false),
            3 * SECONDS,
            watcher -> poll(valueOf(watcher)));
    cluster.run(SECONDS);
  }

  private void poll(Watcher watcher) {
    valueOf(watcher.take())
        .forEach(event -> event.changes().forEach(change -> watched.add(change.key())));
    cluster.world.after(5_000, () -> poll(watcher));
  }

  private static <T> T valueOf(CallbackResult<T> result) {
    return ((CallbackResult.Ok<T>) result).value();
  }

  private void scan() {
    measure(0, STRICT, tx -> tx.rows(tx.scan(SHARD_KEYS, 0, false), _ -> tx.commit()), () -> {});
  }

  private void add(int place, String key, Runnable then) {
    cluster.execute(
        place, LatencyKind.program(List.of(Key.utf8(key))), _ -> cluster.world.after(1_000, then));
  }

  private void keepAdding(int place) {
    add(place, "n", () -> keepAdding(place));
  }

  private void write(int place, Use use) {
    if (isStopped) {
      return;
    }
    boolean isOwn = EnumSet.range(Use.OWN_KEY, Use.OWN_KEY_READ_FIRST).contains(use);
    Key key = Key.utf8("z" + (isOwn ? place : ++keys));
    written.add(key);
    Runnable next =
        () ->
            cluster.world.after(
                use == Use.OWN_KEY_WITH_PAUSES ? 400_000 : 0, () -> write(place, use));
    measure(
        place,
        PLAIN,
        tx -> put(tx, key, use),
        use == Use.READ_BACK ? () -> readBack(place, key, next) : next);
  }

  private static void put(Attempt tx, Key key, Use use) {
    Runnable put =
        () -> {
          tx.put(
              key,
              Value.utf8("v"),
              use == Use.EXPIRING_KEYS ? new Lifetime.Ttl(2_000) : Lifetime.none());
          tx.commit();
        };
    if (use == Use.OWN_KEY_READ_FIRST) {
      new RecordingTransaction(tx).read(key, _ -> put.run());
    } else {
      put.run();
    }
  }

  private void readBack(int place, Key key, Runnable then) {
    List<Optional<String>> attempts = new ArrayList<>();
    measure(
        place,
        STRICT,
        tx ->
            new RecordingTransaction(tx)
                .read(
                    key,
                    value -> {
                      attempts.add(value);
                      tx.commit();
                    }),
        () -> {
          assertEquals(Optional.of("v"), attempts.getLast());
          then.run();
        });
  }

  private void measure(int place, TxnOptions options, TxnBody body, Runnable then) {
    long beganMicros = cluster.world.nowMicros();
    pending++;
    cluster.transact(
        place,
        options,
        body,
        result -> {
          assertInstanceOf(TxnEnd.Committed.class, result.end());
          pending--;
          slowestMicros = Math.max(slowestMicros, cluster.world.nowMicros() - beganMicros);
          cluster.world.after(1_000, then);
        });
  }
}
