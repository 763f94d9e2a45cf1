package meridian.bench.cli;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.bench.BenchmarkException;
import meridian.bench.ClusterVariant;
import meridian.bench.cluster.ServerProcesses;
import meridian.bench.peer.PeerStore;
import meridian.bench.peer.PostgresCluster;
import meridian.bench.suite.GatewayBench;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian bench postgres`: measures the gateway.
@Command(
    name = "postgres",
    description = "Compares a gateway with JDBC, PostgreSQL and the Java client.")
final class PostgresBenchCommand extends ComparisonCommand {
  private static final int SCALE_MAX = 10_000;

  /// The limit of `--clients`: PostgreSQL's default `max_connections`.
  private static final int CLIENTS_MAX = 100;

  @Option(
      names = "--postgres-bin",
      paramLabel = "DIR",
      description = "The directory of initdb and pgbench (default: detected)")
  private Optional<Path> postgresBin = Optional.empty();

  @Option(
      names = "--scale",
      paramLabel = "N",
      description = "pgbench's scale, in 100,000 accounts (default: 32)")
  private int scale = 32;

  @Option(
      names = "--report-scale",
      paramLabel = "SCALE",
      description = "The scale of the reports, in 1,500,000 orders (default: 0.1)")
  private double reportScale = 0.1;

  @Option(
      names = "--only",
      paramLabel = "PART",
      split = ",",
      defaultValue = "grpc,pgbench,reports",
      description = "Run only some of grpc, pgbench and reports")
  private List<String> only = List.of();

  @Option(
      names = "--clients",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,32",
      description = "Concurrent clients (default: 1,32)")
  private List<Integer> clients = List.of();

  @Option(
      names = "--peer",
      paramLabel = "DIR",
      description = "Also measure the gateway and the JDBC driver of the Meridian release in DIR")
  private Optional<String> peer = Optional.empty();

  @Override
  Measurements prepare(Path data) throws BenchmarkException {
    require(scale >= 1 && scale <= SCALE_MAX, "--scale must be 1 to " + SCALE_MAX);
    require(reportScale >= 0.001 && reportScale <= 100, "--report-scale must be 0.001 to 100");
    Set<GatewayBench.Part> parts = EnumSet.allOf(GatewayBench.Part.class);
    parts.removeIf(part -> !only.contains(part.name().toLowerCase(Locale.ROOT)));
    require(
        !parts.isEmpty() && parts.size() == Set.copyOf(only).size(),
        "--only must be some of grpc, pgbench, reports");
    require(
        peer.isEmpty() || parts.contains(GatewayBench.Part.PGBENCH),
        "--peer requires pgbench in --only");
    require(
        clients.stream().allMatch(count -> count >= 1 && count <= CLIENTS_MAX),
        "--clients must be 1 to " + CLIENTS_MAX);
    Optional<PeerStore> store = validated(() -> peer.map(PeerStore::named));
    require(
        store.stream().allMatch(PeerStore.Release.class::isInstance),
        "--peer must be the directory of a Meridian release");
    Path programs = PostgresCluster.programs(postgresBin);
    return (servers, results, progress) -> {
      var bench = new GatewayBench(servers, programs, parts, scale, reportScale, results, progress);
      if (!(store.orElse(null) instanceof PeerStore.Release release)) {
        bench.run(clients, data, Optional.empty());
        return;
      }
      progress.startPhase("starting a cluster of " + release.name());
      release.prepare(data);
      // Its libraries stay open, since the driver's threads may load classes while they end.
      ClassLoader libraries = release.libraries();
      try (var others =
          ServerProcesses.start(release.command(), size(), ClusterVariant.DEFAULT, data)) {
        bench.run(clients, data, Optional.of(new GatewayBench.Peer(others, libraries)));
      }
    };
  }
}
