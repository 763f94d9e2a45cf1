package meridian.bench.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.Progress;
import meridian.bench.cluster.ClusterSize;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.peer.PeerStore;
import meridian.bench.report.AlternatingComparison;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/// A suite that runs a fixed set of comparisons on one new cluster of three servers.
abstract class ComparisonCommand extends SuiteCommand {
  private static final int PROCESSES = 3;

  interface Measurements {
    void run(ServerProcesses servers, AlternatingComparison results, Progress progress)
        throws BenchmarkException, IOException, InterruptedException;
  }

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description = "Duration of each measurement (default: 10s)")
  private Duration time = Duration.ofSeconds(10);

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      description = "Duration of each warm-up (default: 5s)")
  private Duration warmUp = Duration.ofSeconds(5);

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Rounds, in alternating order (default: 3)")
  private int rounds = 3;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Shards of the cluster, up to 200 (default: 4)")
  private int shards = 4;

  @Mixin private DataOption dataOption = new DataOption();
  @Mixin private ResultsOption resultsOption = new ResultsOption();

  /// Validates the suite's own options, before any server starts.
  abstract Measurements prepare(Path data) throws BenchmarkException;

  /// The prefix under which the cluster stores the benchmark's keys.
  Key keyPrefix() {
    return Key.EMPTY;
  }

  @Override
  final int run() throws BenchmarkException, IOException, InterruptedException {
    require(rounds > 0 && time.isPositive(), "--rounds and --seconds must be positive");
    require(!warmUp.isNegative(), "--warm-up must not be negative");
    Path data = dataOption.directory();
    ClusterSize size = size();
    Measurements measurements = prepare(data);
    try (Progress progress = Progress.inLines(spec.commandLine().getErr())) {
      var results = new AlternatingComparison(warmUp, time, rounds, progress, resultsOption.open());
      progress.startPhase("starting a cluster");
      try (var servers =
          ServerProcesses.start(
              ServerProcesses.thisRelease(), size, ClusterVariant.DEFAULT, data)) {
        measurements.run(servers, results, progress);
      }
      print(List.of(results.figures()));
      return ExitCode.OK;
    } catch (IllegalArgumentException wrong) {
      throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
    } catch (IllegalStateException failure) {
      return fail(failure, ExitCode.UNAVAILABLE);
    }
  }

  final ClusterSize size() {
    return validated(() -> new ClusterSize(PROCESSES, shards, keyPrefix()));
  }

  /// Parses the `--peer` of a suite that compares only with etcd.
  final Optional<PeerStore.Etcd> etcd(Optional<String> peer) {
    Optional<PeerStore> store = validated(() -> peer.map(PeerStore::named));
    require(store.stream().allMatch(PeerStore.Etcd.class::isInstance), "--peer must be an etcd");
    return store.map(PeerStore.Etcd.class::cast);
  }
}
