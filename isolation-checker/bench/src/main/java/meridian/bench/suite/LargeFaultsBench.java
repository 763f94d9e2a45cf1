package meridian.bench.suite;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.Progress;
import meridian.bench.cluster.ClusterSize;
import meridian.bench.cluster.EvictingServer;
import meridian.bench.cluster.LiveHeap;
import meridian.bench.cluster.ServerProcesses;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.exit.ExitCode;

/// Loads three replicated servers with random keys. Meanwhile their shards split, two servers are
/// killed, two get a damaged table, and one loses its disk. A model then checks every key.
public final class LargeFaultsBench {
  public static final int SERVERS = 3;
  private static final int DAMAGED_BYTES = 1 << 20;
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration RECOVERY_MAX = Duration.ofHours(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private interface Condition {
    boolean holds() throws BenchmarkException, IOException, InterruptedException;
  }

  private final LargeDataBench.Setup setup;
  private final Progress progress;
  private final Map<String, Double> figures;
  private final ModelledRows rows;

  /// @param figures receives each figure at once, so that a late failure does not lose it
  public LargeFaultsBench(
      LargeDataBench.Setup setup, Progress progress, Map<String, Double> figures) {
    this.setup = setup;
    this.progress = progress;
    this.figures = figures;
    this.rows = new ModelledRows(setup.megabytes() * 1_000_000L, setup.valueBytes());
  }

  public void run(Path data) throws BenchmarkException, IOException, InterruptedException {
    List<String> command = EvictingServer.command(setup.heapMebibytes(), setup.evictEvery());
    var size = new ClusterSize(SERVERS, 1);
    try (ServerProcesses servers =
            ServerProcesses.start(command, size, ClusterVariant.DEFAULT, data);
        Database db =
            Meridian.connect(
                String.join(",", servers.endpoints()), Options.defaults().withTimeout(PATIENCE))) {
      servers.admin("auto", "--split=" + setup.splitMebibytes() + "MiB");
      long startNanos = System.nanoTime();
      var writer = new AtomicInteger();
      var writers =
          new WorkerThreads(ModelledRows.WRITERS, () -> rows.write(db, writer.getAndIncrement()));
      try {
        injectFaults(servers, writers);
        awaitLoad(1, writers);
      } finally {
        rows.stop();
      }
      writers.await();
      figures.put("megabytes", (double) setup.megabytes());
      figures.put("loadMegabytesPerSecond", setup.megabytes() / secondsSince(startNanos));
      figures.put("repeatedCommits", (double) rows.failures());
      progress.startPhase("checking all keys");
      figures.put("checkedKeys", (double) rows.check(db));
      await("comparing the replicas", () -> areReplicasEqual(servers));
      figures.put("shards", new JsonArray(servers.admin("shards", "--format=json")).size() - 1.0);
      double kibibytes = LiveHeap.kibibytes(servers.processes(), servers.folder());
      figures.put("liveHeapMiB", kibibytes / 1024 / SERVERS);
      figures.put("restartSeconds", restart(servers, 2));
    }
  }

  /// The disk is replaced before any damage, so that each row keeps a copy.
  private void injectFaults(ServerProcesses servers, WorkerThreads writers)
      throws BenchmarkException, IOException, InterruptedException {
    awaitLoad(0.2, writers);
    restart(servers, 1);
    awaitLoad(0.4, writers);
    long startNanos = System.nanoTime();
    servers.replaceDisk(3);
    await("replacing the disk of n3", () -> isRetired(servers, "n3"));
    figures.put("replacementSeconds", secondsSince(startNanos));
    awaitLoad(0.6, writers);
    await("damaging a table of n2", () -> damage(servers.data(2)));
    awaitLoad(0.7, writers);
    restart(servers, 2);
    awaitLoad(0.85, writers);
    await("damaging a table of n1", () -> damage(servers.data(1)));
  }

  private void awaitLoad(double share, WorkerThreads writers)
      throws BenchmarkException, InterruptedException {
    progress.startPhase("loading up to %,.0f MB".formatted(share * setup.megabytes()));
    while (rows.progress() < share) {
      writers.checkFailures();
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private double restart(ServerProcesses servers, int node)
      throws BenchmarkException, IOException, InterruptedException {
    long startNanos = System.nanoTime();
    servers.killAndRestart(node);
    await("restarting n%d after kill -9".formatted(node), () -> servers.isReady(node));
    return secondsSince(startNanos);
  }

  /// Zeroes a megabyte, or the second half, of a server's largest table.
  private static boolean damage(Path data) throws IOException {
    File[] tables = data.resolve("state/tables").toFile().listFiles();
    Optional<File> largest =
        Stream.ofNullable(tables)
            .flatMap(Stream::of)
            .filter(file -> file.getName().endsWith(".table"))
            .map(file -> Map.entry(file, file.length()))
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey);
    if (largest.isEmpty()) {
      return false;
    }
    try (var table = FileChannel.open(largest.get().toPath(), StandardOpenOption.WRITE)) {
      long half = table.size() / 2;
      return table.write(ByteBuffer.allocate((int) Math.min(DAMAGED_BYTES, half)), half) > 0;
    } catch (NoSuchFileException merged) {
      return false;
    }
  }

  private static boolean isRetired(ServerProcesses servers, String node) throws BenchmarkException {
    return new JsonArray(servers.admin("nodes", "--format=json"))
        .stream()
            .map(JsonObject.class::cast)
            .anyMatch(
                one ->
                    one.getString("node").equals(node) && one.getString("state").equals("retired"));
  }

  /// A comparison is incomplete while a replica awaits a repair, and is then repeated.
  private static boolean areReplicasEqual(ServerProcesses servers) throws BenchmarkException {
    int code = servers.adminExitCode("verify");
    if (code != ExitCode.OK && code != ExitCode.UNAVAILABLE) {
      throw new BenchmarkException("`admin verify` has failed with exit code " + code);
    }
    return code == ExitCode.OK;
  }

  private void await(String phase, Condition condition)
      throws BenchmarkException, IOException, InterruptedException {
    progress.startPhase(phase);
    long startNanos = System.nanoTime();
    while (!condition.holds()) {
      if (secondsSince(startNanos) > RECOVERY_MAX.toSeconds()) {
        throw new BenchmarkException(phase + " has not ended within " + RECOVERY_MAX);
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
