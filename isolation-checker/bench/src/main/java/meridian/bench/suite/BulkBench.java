package meridian.bench.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.Progress;
import meridian.bench.cluster.ClusterSize;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.cluster.TargetCluster;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.OpenTransaction;
import meridian.client.Options;
import meridian.client.RangeScan;
import meridian.model.KeyRange;
import meridian.txn.Entry;

/// Measures one large transaction, and the scan and the count of many small keys, on a new cluster.
///
/// @param baselineMegabytes the size of the transactions with whose commits it is compared
/// @param keys the number of small keys
/// @param idle the duration of the warm-up of puts, and of their measurement on the idle cluster
public record BulkBench(
    int megabytes, int baselineMegabytes, int keys, Duration idle, Progress progress) {
  private static final ClusterSize SIZE = new ClusterSize(3, 4);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration LIFETIME = Duration.ofHours(1);
  private static final int SMALL_VALUE_BYTES = 16;
  private static final int ROUNDS = 3;
  private static final int REPORTS = 10;

  /// The distance between the row numbers of the small keys, the puts and each transaction.
  private static final long SPACING = 100_000_000_000L;

  private record Timing(double loadSeconds, double commitSeconds) {}

  /// Runs the benchmark and returns its results by name.
  ///
  /// @param parent the directory for temporary files
  public Map<String, Double> run(Path parent)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase("starting a cluster");
    try (TargetCluster cluster =
            ServerProcesses.start(
                ServerProcesses.thisRelease(), SIZE, ClusterVariant.DEFAULT, parent);
        Database db = connect(cluster);
        Database other = connect(cluster)) {
      // The scans come first, since a large transaction leaves work in the background.
      Map<String, Double> scans = scans(db);
      Map<String, Double> figures = transaction(db, other);
      figures.putAll(scans);
      return figures;
    }
  }

  private static Database connect(TargetCluster cluster) {
    return Meridian.connect(
        String.join(",", cluster.endpoints()), Options.defaults().withTimeout(TIMEOUT));
  }

  private Map<String, Double> transaction(Database db, Database other)
      throws BenchmarkException, InterruptedException {
    var _ = idleP99Millis(other, "warming up puts");
    double idleMillis = idleP99Millis(other, "measuring puts on the idle cluster");
    var commits = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      progress.startPhase("committing %,d MB, round %d".formatted(baselineMegabytes, round + 1));
      var baseline = BulkRows.ofMegabytes((2 + round) * SPACING, baselineMegabytes);
      commits[round] = commit(db, baseline, _ -> {}).commitSeconds();
      baseline.check(db);
    }
    var rows = BulkRows.ofMegabytes((2 + ROUNDS) * SPACING, megabytes);
    Timing timing;
    double loadedMillis;
    try (var puts = new PutProbe(other, SPACING)) {
      timing =
          commit(
              db,
              rows,
              percent -> progress.startPhase("writing %,d MB: %d%%".formatted(megabytes, percent)));
      loadedMillis = puts.p99Millis();
    }
    progress.startPhase("checking %,d rows".formatted(rows.count()));
    rows.check(db);

    var figures = new LinkedHashMap<String, Double>();
    figures.put("megabytes", (double) megabytes);
    figures.put("rowsChecked", (double) rows.count());
    figures.put("loadMBPerSecond", megabytes / (timing.loadSeconds() + timing.commitSeconds()));
    figures.put("commitMillis", 1e3 * timing.commitSeconds());
    figures.put("baselineCommitMillis", 1e3 * median(commits));
    figures.put("commitRatio", timing.commitSeconds() / median(commits));
    figures.put("putP99Millis", loadedMillis);
    figures.put("idlePutP99Millis", idleMillis);
    figures.put("putP99Ratio", loadedMillis / idleMillis);
    return figures;
  }

  private double idleP99Millis(Database db, String phase)
      throws BenchmarkException, InterruptedException {
    progress.startPhase(phase);
    try (var puts = new PutProbe(db, SPACING)) {
      Thread.sleep(idle);
      return puts.p99Millis();
    }
  }

  /// @param onProgress receives the percentage of the rows that are written
  private static Timing commit(Database db, BulkRows rows, LongConsumer onProgress) {
    long rowsPerReport = Math.ceilDiv(rows.count(), REPORTS);
    long begun = System.nanoTime();
    try (OpenTransaction tx = db.begin(LIFETIME)) {
      for (long row = 0; row < rows.count(); row++) {
        if (row % rowsPerReport == 0) {
          onProgress.accept(100 * row / rows.count());
        }
        tx.put(rows.key(row), rows.value(row));
      }
      long written = System.nanoTime();
      var _ = tx.commit();
      return new Timing((written - begun) / 1e9, (System.nanoTime() - written) / 1e9);
    }
  }

  private Map<String, Double> scans(Database db) throws BenchmarkException, InterruptedException {
    progress.startPhase("writing %,d small keys".formatted(keys));
    var filler = new FillerRows(SMALL_VALUE_BYTES, FillerRows.LETTERS);
    filler.write(db, (long) keys * filler.rowBytes());
    var all = KeyRange.of(FillerRows.key(0, 0), FillerRows.key(FillerRows.LETTERS, 0));
    var figures = new LinkedHashMap<String, Double>();
    figures.put("scanKeysPerSecond", keysPerSecond("scan", () -> rowsOf(db.scan(all))));
    figures.put("countKeysPerSecond", keysPerSecond("count", () -> db.scan(all).count()));
    return figures;
  }

  private static long rowsOf(RangeScan scan) {
    long rows = 0;
    for (List<Entry> page : scan.pages()) {
      rows += page.size();
    }
    return rows;
  }

  private double keysPerSecond(String name, LongSupplier read) throws BenchmarkException {
    progress.startPhase("measuring: " + name);
    var rates = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      long begun = System.nanoTime();
      long found = read.getAsLong();
      rates[round] = keys * 1e9 / (System.nanoTime() - begun);
      if (found != keys) {
        throw new BenchmarkException("a %s found %d of %d keys".formatted(name, found, keys));
      }
    }
    return median(rates);
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().toArray()[values.length / 2];
  }
}
