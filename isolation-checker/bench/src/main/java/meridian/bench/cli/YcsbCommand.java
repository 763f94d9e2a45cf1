package meridian.bench.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.bench.BenchmarkException;
import meridian.bench.Progress;
import meridian.bench.peer.EtcdExecutable;
import meridian.bench.peer.PeerStore;
import meridian.bench.report.AlternatingComparison;
import meridian.bench.suite.YcsbBench;
import meridian.bench.suite.YcsbClient;
import meridian.exit.ExitCode;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `meridian bench ycsb`: runs YCSB's own client.
@Command(
    name = "ycsb",
    sortOptions = false,
    description = {
      "Runs YCSB's own client against a new cluster, and optionally etcd.",
      "",
      "Prints successful operations per second. Requires a source checkout and Maven."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian bench ycsb --peer etcd",
      "  meridian bench ycsb --workload a -p writeallfields=true"
    })
final class YcsbCommand extends SuiteCommand {
  @Option(
      names = "--workload",
      paramLabel = "NAME",
      split = ",",
      defaultValue = "a,b,c,f",
      description = "Core workloads: a, b, c or f (default: a,b,c,f)")
  private List<YcsbClient.Mix> mixes = List.of();

  @Option(
      names = "--peer",
      paramLabel = "PEER",
      description = "Compare with etcd (the newest installed), or the etcd in a directory")
  private Optional<String> peer = Optional.empty();

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "64",
      description = "Client threads (default: 64)")
  private int clients;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Records, each with ten fields of 100 bytes (default: 100000)")
  private int keys;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      defaultValue = "60",
      description =
          "Longest warm-up per measurement; it ends when the JIT compilers are quiet (default: 60)")
  private Duration warmUp = Duration.ZERO;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      converter = DurationConverter.Seconds.class,
      defaultValue = "10",
      description = "Duration of each measurement (default: 10)")
  private Duration time = Duration.ZERO;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "2",
      description = "Rounds, in alternating order (default: 2)")
  private int rounds;

  @Option(
      names = {"-p", "--property"},
      paramLabel = "NAME=VALUE",
      description = "A YCSB property, for both stores; repeatable")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Mixin private DataOption dataOption = new DataOption();
  @Mixin private ResultsOption resultsOption = new ResultsOption();

  @Override
  int run() throws BenchmarkException, IOException, InterruptedException {
    Path data = dataOption.directory();
    require(
        clients > 0 && keys > 0 && time.toSeconds() > 0 && rounds > 0,
        "--clients, --keys, --seconds and --rounds must be at least 1");
    require(!warmUp.isNegative(), "--warm-up must not be negative");

    Optional<PeerStore.Etcd> etcd = peer.map(this::etcd);
    Map<String, String> properties = new LinkedHashMap<>(overrides);
    properties.putIfAbsent("recordcount", Integer.toString(keys));
    properties.putIfAbsent("threadcount", Integer.toString(clients));
    try (Progress progress = Progress.inLines(spec.commandLine().getErr());
        var bench = new YcsbBench(properties, data, progress)) {
      bench.start(etcd);
      var results =
          new AlternatingComparison(Duration.ZERO, time, rounds, progress, resultsOption.open());
      for (YcsbClient.Mix mix : mixes) {
        results.compare(mix.name(), bench.sides(mix, warmUp));
      }
      print(List.of(results.figures()));
      return ExitCode.OK;
    }
  }

  private PeerStore.Etcd etcd(String name) {
    require(
        name.equals(EtcdExecutable.NAME) || EtcdExecutable.in(Path.of(name)).isPresent(),
        "--peer must be etcd or the path of an etcd, not " + name);
    return name.equals(EtcdExecutable.NAME)
        ? (PeerStore.Etcd) PeerStore.named(name)
        : new PeerStore.Etcd(EtcdExecutable.in(Path.of(name)));
  }
}
