package meridian.bench.cli;

import java.nio.file.Path;
import java.util.Optional;
import meridian.bench.BenchmarkException;
import meridian.bench.peer.PeerStore;
import meridian.bench.suite.KeyValueGatewayBench;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian bench gateway`: measures the gateway's key-value API.
@Command(
    name = "gateway",
    description =
        "Compares pipelined and unary gRPC calls with the Java client, and optionally etcd.")
final class GatewayBenchCommand extends ComparisonCommand {
  /// The limit of `--clients`, below the number of calls that a gateway runs at a time.
  private static final int CLIENTS_MAX = 1_000;

  @Option(names = "--clients", paramLabel = "N", description = "Concurrent clients (default: 64)")
  private int clients = 64;

  @Option(
      names = "--peer",
      paramLabel = "PEER",
      description = "Compare with etcd (the newest installed), or the etcd in a directory")
  private Optional<String> peer = Optional.empty();

  @Override
  Measurements prepare(Path data) throws BenchmarkException {
    require(clients >= 1 && clients <= CLIENTS_MAX, "--clients must be 1 to " + CLIENTS_MAX);
    Optional<PeerStore.Etcd> etcd = etcd(peer);
    Optional<Path> program = etcd.isPresent() ? Optional.of(etcd.get().file()) : Optional.empty();
    return (servers, results, progress) ->
        new KeyValueGatewayBench(servers, clients, results, progress).run(program);
  }
}
