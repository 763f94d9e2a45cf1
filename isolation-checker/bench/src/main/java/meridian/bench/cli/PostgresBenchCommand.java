package meridian.bench.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
    require(
        clients.stream().allMatch(count -> count >= 1 && count <= CLIENTS_MAX),
        "--clients must be 1 to " + CLIENTS_MAX);
    Optional<PeerStore> store = validated(() -> peer.map(PeerStore::named));
    require(
        store.stream().allMatch(PeerStore.Release.class::isInstance),
        "--peer must be the directory of a Meridian release");
    Path programs = PostgresCluster.programs(postgresBin);
    return (servers, results, progress) -> {
      var bench = new GatewayBench(servers, programs, scale, results, progress);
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
