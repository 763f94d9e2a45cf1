package meridian.harness.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Lease;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.client.Revision;
import meridian.harness.cluster.Processes;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Work that keeps the servers' background tasks busy: a queue that is trimmed by range deletions,
/// leases that expire, a change feed, and a continuous backup. The queue exceeds the maximum shard
/// size, so the shard that receives new jobs keeps splitting, and the shards emptied by trimming
/// keep being merged.
final class MixedLoad implements AutoCloseable {
  private static final String BACKUP = "backup";
  private static final Duration TRIM_EVERY = Duration.ofMillis(100);

  /// The lease TTL, long enough to survive the full GC that each heap sample causes.
  private static final Duration LEASE = Duration.ofSeconds(4);

  private static final Duration CONFIRM_EVERY = Duration.ofSeconds(2);
  private static final Value JOB = Value.utf8("x".repeat(1_000));
  private static final int JOBS = 10;

  /// The number of job batches that the queue retains: one minute's worth, or 6 MB.
  private static final int BATCHES_KEPT = 600;

  private final Processes processes;
  private final String endpoints;
  private final Database db;
  private final List<WritePauseTracker> progress = new ArrayList<>();
  private final List<Thread> workers = new ArrayList<>();

  MixedLoad(SoakCluster cluster) throws IOException, InterruptedException {
    processes = cluster.processes();
    endpoints = String.join(",", cluster.endpoints());
    db =
        Meridian.connect(
            endpoints,
            Options.defaults()
                .withConnectTimeout(Duration.ofSeconds(SoakCluster.START_SECONDS_MAX)));
    processes.start(
        "auto",
        "admin",
        "auto",
        "--split",
        "4MiB",
        "--merge-after",
        "10s",
        "--at",
        cluster.endpoints().getFirst());
    if (processes.exitCode("auto", SoakCluster.START_SECONDS_MAX) != 0) {
      db.close();
      throw new IOException("cannot enable automatic splits: " + processes.said("auto"));
    }
    processes.start(
        BACKUP, "backup", "--connect", endpoints, "--to", BACKUP, "--follow", "--interval", "2s");
    repeat("trim", TRIM_EVERY, this::appendAndTrim);
    repeat("leases", Duration.ZERO, this::lockAndAbandon);
    repeat("feed", Duration.ZERO, _ -> readFeed());
  }

  /// Returns a tracker of the successful steps of each background workload.
  List<WritePauseTracker> progress() {
    return List.copyOf(progress);
  }

  /// The last output of the backup, if it has ended.
  Optional<String> backupFailure() throws IOException {
    return processes.isAlive(BACKUP)
        ? Optional.empty()
        : Optional.of(processes.said(BACKUP).lines().reduce("", (_, last) -> last));
  }

  /// Starts a thread that runs a step periodically.
  ///
  /// @param step receives the number of earlier successes, and is retried after a failure
  private void repeat(String name, Duration period, LongConsumer step) {
    var steps = new WritePauseTracker(name, System.nanoTime());
    progress.add(steps);
    workers.add(Thread.ofVirtual().name(name).start(() -> work(steps, period, step)));
  }

  private static void work(WritePauseTracker steps, Duration period, LongConsumer step) {
    try {
      while (!Thread.interrupted()) {
        long dueNanos = System.nanoTime() + period.toNanos();
        try {
          step.accept(steps.count());
          steps.committed(System.nanoTime());
        } catch (MeridianException refused) {
          steps.refused(String.valueOf(refused.getMessage()));
          Thread.sleep(TRIM_EVERY);
        }
        TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
      }
    } catch (InterruptedException over) {
      Thread.currentThread().interrupt();
    }
  }

  private void appendAndTrim(long batch) {
    long head = (BATCHES_KEPT + batch) * JOBS;
    var jobs = new Batch();
    LongStream.range(head, head + JOBS).forEach(number -> jobs.put(job(number), JOB));
    db.batch(jobs);
    db.deleteRange(KeyRange.of(job(0), job((batch + 1) * JOBS)));
  }

  private static Key job(long number) {
    return Key.utf8("q/trimmed/%012d".formatted(number));
  }

  /// Acquires a lock and disconnects without releasing it, so that the next step gets the lock only
  /// after the servers have expired the lease.
  private void lockAndAbandon(long step) {
    try (Database holder = Meridian.connect(endpoints)) {
      Lease lease = holder.leases().grant(LEASE);
      var _ = holder.lock(Key.utf8("c/lock"), lease);
      holder.put(Key.utf8("u/holder/" + step), JOB, lease);
    }
  }

  /// Reads the change feed from its confirmed position, which fails if the feed has lost history.
  private void readFeed() {
    ChangeFeed feed = db.feeds().create("soak", KeyRange.ALL, Duration.ofHours(1));
    Timestamp position = feed.position();
    long endNanos = System.nanoTime() + CONFIRM_EVERY.toNanos();
    try (var watch = db.watch(feed.keys(), From.after(position))) {
      while (System.nanoTime() - endNanos < 0 || position.equals(feed.position())) {
        position =
            watch
                .poll(CONFIRM_EVERY)
                .filter(Revision::isComplete)
                .map(Revision::timestamp)
                .orElse(position);
      }
    }
    db.feeds().confirm(feed, position);
  }

  @Override
  public void close() {
    workers.forEach(Thread::interrupt);
    db.close();
  }
}
