package meridian.bench.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.suite.LargeDataBench;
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
      "Loads a new server, which splits its shard as it grows and keeps evicting its own state from the page cache. Then measures random reads and writes. Needs free disk space of three times the data."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian bench large --megabytes 300 --split-mebibytes 64",
      "  meridian bench large --megabytes 20000 --data /mnt/disk"
    })
final class LargeDataBenchCommand extends SuiteCommand {
  private static final int HEAP_MEBIBYTES_MIN = 256;

  /// Covers partly filled pages, the log, and the two copies of keys during a split.
  private static final long DISK_BYTES_PER_MEGABYTE = 3_000_000;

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
    long fitting = Files.getFileStore(data).getUsableSpace() / DISK_BYTES_PER_MEGABYTE;
    require(
        megabytes <= fitting,
        "%s has space for --megabytes %d at most: choose another disk with --data"
            .formatted(data, fitting));
    var setup =
        new LargeDataBench.Setup(
            megabytes, valueBytes, heapMebibytes, splitMebibytes, evictEvery, clients, period);
    try (Progress progress = Progress.inLines(spec.commandLine().getErr())) {
      var bench = new LargeDataBench(setup, progress);
      try {
        bench.run(data);
      } finally {
        if (!bench.figures().isEmpty()) {
          print(List.of(bench.figures()));
        }
      }
      return ExitCode.OK;
    }
  }
}
