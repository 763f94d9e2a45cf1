package meridian.bench.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.suite.BulkBench;
import meridian.exit.ExitCode;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian bench bulk`: measures a large transaction, a scan and a count.
@Command(
    name = "bulk",
    sortOptions = false,
    description = {
      "Measures one large transaction, and a scan and a count of small keys.",
      "",
      "Starts three servers, and commits one transaction over four shards while another client"
          + " puts small values. Compares its commit with that of a smaller transaction, and the"
          + " puts with those on the idle cluster. Fails unless every row is there afterwards."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  meridian bench bulk", "  meridian bench bulk --megabytes 5000 --data /var/tmp"})
final class BulkBenchCommand extends SuiteCommand {
  @Option(
      names = "--megabytes",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Size of the transaction's keys and values (default: 1000)")
  private int megabytes;

  @Option(
      names = "--baseline-megabytes",
      paramLabel = "N",
      defaultValue = "50",
      description = "Size of the transaction whose commit it is compared with (default: 50)")
  private int baselineMegabytes;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Small keys to scan and count (default: 1000000)")
  private int keys;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      defaultValue = "10",
      description = "Duration of the idle puts, after a warm-up of the same length (default: 10)")
  private Duration idle = Duration.ZERO;

  @Mixin private DataOption dataOption = new DataOption();

  @Override
  int run() throws BenchmarkException, IOException, InterruptedException {
    Path data = dataOption.directory();
    require(megabytes > 0, "--megabytes must be at least 1");
    require(baselineMegabytes > 0, "--baseline-megabytes must be at least 1");
    require(keys > 0, "--keys must be at least 1");
    require(idle.isPositive(), "--seconds must be positive");
    try (Progress progress = Progress.inLines(spec.commandLine().getErr())) {
      print(List.of(new BulkBench(megabytes, baselineMegabytes, keys, idle, progress).run(data)));
      return ExitCode.OK;
    }
  }
}
