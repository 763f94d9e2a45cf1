package meridian.bench.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.cluster.LiveHeap;
import meridian.bench.cluster.MeridianStore;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.load.Loop;
import meridian.bench.load.Records;
import meridian.bench.load.Store;
import meridian.bench.load.Tally;
import meridian.bench.load.WatchLoad;
import meridian.bench.load.Workload;
import meridian.bench.peer.EtcdCluster;
import meridian.bench.peer.EtcdExecutable;
import meridian.bench.peer.PeerBuild;
import meridian.bench.peer.PeerClientProcess;
import meridian.bench.peer.PeerStore;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.report.AlternatingComparison.Side;
import meridian.bench.report.Ratio;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.Watch;
import meridian.launch.ChildProcess;
import meridian.model.Change;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import org.HdrHistogram.ConcurrentHistogram;

/// Measures watches, expiry, continuous backup and range deletion on one cluster.
public record WatchBench(
    ServerProcesses servers, AlternatingComparison results, Progress progress) {
  private static final Records RECORDS = new Records(10_000, 100);
  private static final int CLIENTS = 64;
  private static final int IDLE_WATCHERS = 10_000;
  private static final int DELETED_VALUE_BYTES = 16;
  private static final Duration TTL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// The pause before a measurement, which excludes the startup cost of watches and backups.
  private static final Duration SETTLING = Duration.ofSeconds(2);

  /// How long servers keep serving a watch that its client has closed.
  private static final Duration POLL_LIFETIME = Duration.ofSeconds(10);

  private static final Pattern FEED = Pattern.compile("backup-\\p{XDigit}+$", Pattern.MULTILINE);

  /// @param deletedKeys the size of the range to delete
  public void run(Optional<PeerStore.Etcd> etcd, long deletedKeys)
      throws BenchmarkException, IOException, InterruptedException {
    try (MeridianStore store = connect();
        Database db = Meridian.connect(servers.endpoints().getFirst())) {
      idleMemory(); // Measured first, before garbage collection of old versions begins.
      var plain = new Side("plain", time -> puts(store, time));
      results.compare(
          "backupPuts",
          List.of(new Side("following", time -> putsWithBackup(store, db, time)), plain));
      if (etcd.isPresent()) {
        try (PeerClientProcess peer =
                PeerClientProcess.start(PeerBuild.of("etcd"), servers.folder());
            EtcdCluster cluster = EtcdCluster.start(etcd.get().file(), servers.folder())) {
          peer.open(cluster.members(), RECORDS);
          delivery(store, Optional.of(peer));
        }
      } else {
        delivery(store, Optional.empty());
      }
      results.compare("expiryMillis", List.of(new Side("p99", time -> expiry(db, time))));
      results.compare(
          "idlePuts",
          List.of(
              new Side("watched", time -> besideIdleWatchers(period -> puts(store, period), time)),
              plain));
      rangeDeletion(db.withTimeout(TIMEOUT), deletedKeys);
    }
  }

  private void delivery(Store store, Optional<PeerClientProcess> peer)
      throws BenchmarkException, IOException, InterruptedException {
    for (WatchLoad load : WatchLoad.values()) {
      List<Side> sides = new ArrayList<>();
      sides.add(new Side(MeridianUnderTest.NAME, time -> figure(load, load.run(store, time))));
      peer.ifPresent(
          etcd ->
              sides.add(
                  new Side(EtcdExecutable.NAME, time -> figure(load, etcd.watch(load, time)))));
      results.compare(load == WatchLoad.LATENCY ? "eventMillis" : "events", sides);
    }
  }

  static double figure(WatchLoad load, Tally tally) {
    return load == WatchLoad.LATENCY
        ? tally.latencies().getValueAtPercentile(50) / 1e6
        : tally.perSecond();
  }

  private double putsWithBackup(Store store, Database db, Duration time)
      throws BenchmarkException, IOException, InterruptedException {
    Path to = Files.createTempDirectory(servers.folder(), "follow-");
    ChildProcess backup =
        servers.startClient(
            "following changes", "backup", "--to=" + to, "--follow", "--interval=1s");
    Matcher feed = FEED.matcher(backup.logTail());
    double perSecond = puts(store, time);
    if (!backup.isAlive() || !feed.find()) {
      throw new BenchmarkException("the continuous backup failed:\n" + backup.logTail());
    }
    backup.close();
    db.feeds().drop(db.feeds().find(feed.group()).orElseThrow());
    return perSecond;
  }

  /// Takes a measurement while idle watches are open. Each watch has its own prefix, which sorts
  /// among the written keys but matches none of them.
  private double besideIdleWatchers(AlternatingComparison.Measurement measurement, Duration time)
      throws BenchmarkException, IOException, InterruptedException {
    try (MeridianStore watchers = connect()) {
      var next = new AtomicLong();
      Queue<Runnable> watches = new ConcurrentLinkedQueue<>();
      new WorkerThreads(
              CLIENTS,
              () -> {
                for (long n = next.getAndIncrement();
                    n < IDLE_WATCHERS;
                    n = next.getAndIncrement()) {
                  watches.add(watchers.watch(Records.key(n) + "/", _ -> {}));
                }
              })
          .await();
      double result = measurement.take(time);
      watches.forEach(Runnable::run);
      Thread.sleep(POLL_LIFETIME);
      return result;
    }
  }

  private void idleMemory() throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("measuring the heap of idle watchers");
    double before = heapAfter(Duration.ZERO);
    results.put(
        "idleWatcherKiB", (besideIdleWatchers(this::heapAfter, SETTLING) - before) / IDLE_WATCHERS);
  }

  private double heapAfter(Duration pause)
      throws BenchmarkException, IOException, InterruptedException {
    Thread.sleep(pause);
    return LiveHeap.kibibytes(servers.processes(), servers.folder());
  }

  /// Returns the 99th percentile of the time from the start of a put to the deletion event, less
  /// the TTL.
  private static double expiry(Database db, Duration time)
      throws BenchmarkException, InterruptedException {
    String prefix = "e/" + System.nanoTime() + "/";
    var delays = new ConcurrentHistogram(3);
    var expired = new Semaphore(0);
    Map<Key, Long> deadlines = new ConcurrentHashMap<>();
    try (Watch watch = db.watch(KeyRange.prefix(Key.utf8(prefix)), From.now())) {
      var _ =
          watch.subscribe(
              revision -> {
                for (Change change : revision.changes()) {
                  Long deadline = deadlines.get(change.key());
                  if (deadline != null && change.value().isEmpty()) {
                    delays.recordValue(Math.max(0, System.nanoTime() - deadline));
                    expired.release();
                  }
                }
              });
      for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; ) {
        Key key = Key.utf8(prefix + deadlines.size());
        deadlines.put(key, System.nanoTime() + TTL.toNanos());
        db.put(key, Value.utf8("expiring"), TTL);
      }
      if (!expired.tryAcquire(deadlines.size(), TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new BenchmarkException(
            "only %d of %d keys expired".formatted(expired.availablePermits(), deadlines.size()));
      }
    }
    return delays.getValueAtPercentile(99) / 1e6;
  }

  /// Measures a range deletion. Must run last, because servers then reclaim the space in the
  /// background.
  private void rangeDeletion(Database db, long keys)
      throws BenchmarkException, IOException, InterruptedException {
    KeyRange range = KeyRange.prefix(Key.utf8("a/"));
    Key first = FillerRows.key(0, 0);
    db.deleteRange(range); // Loads the classes before the timed deletion.
    progress.startPhase("loading %,d keys to delete".formatted(keys));
    new FillerRows(DELETED_VALUE_BYTES, 1).write(db, keys * (first.size() + DELETED_VALUE_BYTES));
    Thread.sleep(SETTLING);
    results.put(
        "commitMillis",
        Ratio.median(
            Stream.generate(() -> millis(() -> db.put(first, Value.utf8("x"))))
                .limit(21)
                .toList()));
    results.put("deleteRangeMillis", millis(() -> db.deleteRange(range)));
  }

  private static double millis(Runnable action) {
    long start = System.nanoTime();
    action.run();
    return (System.nanoTime() - start) / 1e6;
  }

  private static double puts(Store store, Duration time) throws InterruptedException {
    Loop.run(store, RECORDS, Workload.PUT, CLIENTS, SETTLING);
    return Loop.run(store, RECORDS, Workload.PUT, CLIENTS, time).perSecond();
  }

  private MeridianStore connect() {
    return MeridianStore.connect(servers.endpoints(), Options.defaults());
  }
}
