package meridian.bench.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.suite.LargeDataBench;
import meridian.bench.suite.LargeFaultsBench;
import meridian.exit.ExitCode;
import meridian.model.Limits;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian bench large`: measures one server whose data is not in memory.
@Command(
    name = "large",
    sortOptions = false,
    description = {
      "Measures one server whose data is not in memory, and its restart after kill -9.",
      "",
      "Loads a new server, which splits its shard as it grows and keeps evicting its own state from the page cache. Then measures random reads and writes. Needs free disk space of three times the data.",
      "",
      "With --faults, it instead loads three replicated servers with random keys. Meanwhile it kills two, damages tables of two, and replaces the disk of the third. It then checks every key, and compares the replicas. This needs twice the data for each server."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian bench large --megabytes 300 --split-mebibytes 64",
      "  meridian bench large --megabytes 20000 --data /mnt/disk",
      "  meridian bench large --faults --megabytes 10000 --heap-mebibytes 1024 --evict-every 0s"
    })
final class LargeDataBenchCommand extends SuiteCommand {
  private static final int HEAP_MEBIBYTES_MIN = 256;

  /// Covers partly filled pages, the log, and the two copies of keys during a split.
  private static final long DISK_BYTES_PER_MEGABYTE = 3_000_000;

  private static final long REPLICATED_DISK_BYTES_PER_MEGABYTE =
      LargeFaultsBench.SERVERS * 2_000_000L;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Total size of keys and values (default: 1000)")
  private int megabytes;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Value size (default: 1000)")
  private int valueBytes;

  @Option(
      names = "--heap-mebibytes",
      paramLabel = "N",
      defaultValue = "2048",
      description = "The server's heap (default: 2048)")
  private int heapMebibytes;

  @Option(
      names = "--split-mebibytes",
      paramLabel = "N",
      defaultValue = "512",
      description = "The size at which a shard splits (default: 512)")
  private int splitMebibytes;

  @Option(
      names = "--evict-every",
      paramLabel = "TIME",
      defaultValue = "1s",
      converter = DurationConverter.class,
      description = "Time between evictions, on Linux only; 0s for none (default: 1s)")
  private Duration evictEvery = Duration.ZERO;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "64",
      description = "Concurrent clients (default: 64)")
  private int clients;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "30s",
      converter = DurationConverter.class,
      description = "Time for the reads, and for the writes (default: 30s)")
  private Duration period = Duration.ZERO;

  @Option(names = "--faults", description = "Load three servers under faults, and check every key")
  private boolean hasFaults;

  @Mixin private DataOption dataOption = new DataOption();

  @Override
  int run() throws BenchmarkException, IOException, InterruptedException {
    Path data = dataOption.directory();
    require(megabytes > 0, "--megabytes must be at least 1");
    require(
        valueBytes > 0 && valueBytes <= Limits.VALUE_BYTES_MAX,
        "--value-bytes must be from 1 to " + Limits.VALUE_BYTES_MAX);
    require(
        heapMebibytes >= HEAP_MEBIBYTES_MIN,
        "--heap-mebibytes must be at least " + HEAP_MEBIBYTES_MIN);
    require(splitMebibytes > 0, "--split-mebibytes must be at least 1");
    require(clients > 0, "--clients must be at least 1");
    require(period.isPositive(), "--duration must be positive");
    require(
        evictEvery.isZero() || System.getProperty("os.name", "").equals("Linux"),
        "eviction requires Linux: add --evict-every 0s");
    long fitting =
        Files.getFileStore(data).getUsableSpace()
            / (hasFaults ? REPLICATED_DISK_BYTES_PER_MEGABYTE : DISK_BYTES_PER_MEGABYTE);
    require(
        megabytes <= fitting,
        "%s has space for --megabytes %d at most: choose another disk with --data"
            .formatted(data, fitting));
    var setup =
        new LargeDataBench.Setup(
            megabytes, valueBytes, heapMebibytes, splitMebibytes, evictEvery, clients, period);
    try (Progress progress = Progress.inLines(spec.commandLine().getErr())) {
      Map<String, Double> figures = new LinkedHashMap<>();
      try {
        if (hasFaults) {
          new LargeFaultsBench(setup, progress, figures).run(data);
        } else {
          new LargeDataBench(setup, progress, figures).run(data);
        }
      } finally {
        if (!figures.isEmpty()) {
          print(List.of(figures));
        }
      }
      return ExitCode.OK;
    }
  }
}
