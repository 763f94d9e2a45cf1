package meridian.bench.suite;

import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.Progress;
import meridian.bench.cluster.ClusterSize;
import meridian.bench.cluster.EvictingServer;
import meridian.bench.cluster.KernelCounters;
import meridian.bench.cluster.LiveHeap;
import meridian.bench.cluster.ServerProcesses;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.model.Key;
import meridian.model.Value;
import org.HdrHistogram.ConcurrentHistogram;

/// Loads one server, measures random reads and writes, kills it, and times its restart. Every read
/// checks its value.
public final class LargeDataBench {
  private static final int KEY_BYTES = FillerRows.key(0, 0).size();
  private static final int BATCH_BYTES = 256 * 1024;
  private static final int BATCH_ROWS_MAX = 3_000;
  private static final int LOADERS = 4;
  private static final int LOAD_STEPS = 20;

  /// The number of evenly spaced rows that are written before the kill, and read after it.
  private static final int WITNESSES = 256;

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// @param evictEvery zero to leave the page cache alone
  /// @param period how long reads, and then writes, are measured
  public record Setup(
      int megabytes,
      int valueBytes,
      int heapMebibytes,
      int splitMebibytes,
      Duration evictEvery,
      int clients,
      Duration period) {}

  private final Setup setup;
  private final Progress progress;
  private final long rows;
  private final Map<String, Double> figures;

  /// @param figures receives each figure at once, so that a late failure does not lose it
  public LargeDataBench(Setup setup, Progress progress, Map<String, Double> figures) {
    this.figures = figures;
    this.setup = setup;
    this.progress = progress;
    this.rows = Math.ceilDiv(setup.megabytes * 1_000_000L, KEY_BYTES + setup.valueBytes);
  }

  public void run(Path data) throws BenchmarkException, IOException, InterruptedException {
    List<String> command = EvictingServer.command(setup.heapMebibytes, setup.evictEvery);
    try (ServerProcesses server =
        ServerProcesses.start(command, new ClusterSize(1, 1), ClusterVariant.DEFAULT, data)) {
      server.admin("auto", "--split=" + setup.splitMebibytes + "MiB");
      try (Database db = connect(server)) {
        load(db);
        measure("get", server, row -> check(db, row, 0));
        measure("put", server, row -> db.put(key(row), value(row, 1)));
        figures.put("shards", new JsonArray(server.admin("shards", "--format=json")).size() - 1.0);
        figures.put("liveHeapMiB", LiveHeap.kibibytes(server.processes(), server.folder()) / 1024);
        forWitnesses(row -> db.put(key(row), value(row, 2)));
      }
      restart(server);
    }
  }

  private static Database connect(ServerProcesses server) {
    return Meridian.connect(
        server.endpoints().getFirst(), Options.defaults().withTimeout(PATIENCE));
  }

  private void load(Database db) throws BenchmarkException, InterruptedException {
    long startNanos = System.nanoTime();
    for (int step = 0; step < LOAD_STEPS; step++) {
      progress.startPhase(
          "loaded %,d of %,d MB"
              .formatted((long) setup.megabytes * step / LOAD_STEPS, setup.megabytes));
      var next = new AtomicLong(rows * step / LOAD_STEPS);
      long end = rows * (step + 1) / LOAD_STEPS;
      new WorkerThreads(LOADERS, () -> loadBatches(db, next, end)).await();
    }
    figures.put("megabytes", (double) setup.megabytes);
    figures.put("loadMegabytesPerSecond", setup.megabytes / secondsSince(startNanos));
  }

  private void loadBatches(Database db, AtomicLong next, long end) {
    for (long first = next.getAndAdd(batchRows());
        first < end;
        first = next.getAndAdd(batchRows())) {
      var batch = new Batch();
      LongStream.range(first, Math.min(end, first + batchRows()))
          .forEach(row -> batch.put(key(row), value(row, 0)));
      db.batch(batch);
    }
  }

  private void measure(String name, ServerProcesses server, LongConsumer operation)
      throws BenchmarkException, InterruptedException {
    progress.startPhase("random " + name + "s");
    var micros = new ConcurrentHistogram(2);
    KernelCounters before = KernelCounters.of(server.processes());
    long startNanos = System.nanoTime();
    Runnable client =
        () -> {
          do {
            long sentNanos = System.nanoTime();
            operation.accept(ThreadLocalRandom.current().nextLong(rows));
            micros.recordValue((System.nanoTime() - sentNanos) / 1_000);
          } while (System.nanoTime() - startNanos < setup.period.toNanos());
        };
    new WorkerThreads(setup.clients, client).await();
    long count = micros.getTotalCount();
    figures.put(name + "sPerSecond", count / secondsSince(startNanos));
    figures.put(name + "P99Millis", micros.getValueAtPercentile(99) / 1e3);
    KernelCounters after = KernelCounters.of(server.processes());
    after
        .readSince(before)
        .ifPresent(bytes -> figures.put(name + "KilobytesRead", bytes / 1e3 / count));
    after
        .writtenSince(before)
        .ifPresent(bytes -> figures.put(name + "KilobytesWritten", bytes / 1e3 / count));
  }

  /// Measures the time from the kill until the server has served all witnesses and a write.
  private void restart(ServerProcesses server)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("restarting after kill -9");
    long startNanos = System.nanoTime();
    server.killAndRestart(1);
    server.awaitReady();
    try (Database db = connect(server)) {
      forWitnesses(row -> check(db, row, 2));
      db.put(key(0), value(0, 3));
      figures.put("restartSeconds", secondsSince(startNanos));
    }
  }

  private void forWitnesses(LongConsumer operation)
      throws BenchmarkException, InterruptedException {
    var next = new AtomicLong();
    new WorkerThreads(WITNESSES, () -> operation.accept(rows * next.getAndIncrement() / WITNESSES))
        .await();
  }

  private void check(Database db, long row, int generation) {
    if (!db.get(key(row)).equals(Optional.of(value(row, generation)))) {
      throw new IllegalStateException(key(row) + " lacks the value that was written last");
    }
  }

  private int batchRows() {
    return Math.min(BATCH_ROWS_MAX, Math.ceilDiv(BATCH_BYTES, KEY_BYTES + setup.valueBytes));
  }

  /// Keys ascend within each of 26 ranges, as if that many tables were growing.
  private Key key(long row) {
    return FillerRows.key(row / batchRows() % FillerRows.LETTERS, row);
  }

  private Value value(long row, int generation) {
    byte[] bytes = new byte[setup.valueBytes];
    new SplittableRandom(row + generation * rows).nextBytes(bytes);
    return Value.wrap(bytes);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
