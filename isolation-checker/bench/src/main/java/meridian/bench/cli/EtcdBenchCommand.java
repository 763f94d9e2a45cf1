package meridian.bench.cli;

import java.nio.file.Path;
import java.util.Optional;
import meridian.bench.BenchmarkException;
import meridian.bench.peer.EtcdExecutable;
import meridian.bench.suite.EtcdApiBench;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian bench etcd`: measures the gateway's etcd API.
@Command(
    name = "etcd",
    description = "Compares the etcd API with etcd, through one client: puts, gets and events.")
final class EtcdBenchCommand extends ComparisonCommand {
  private static final int CLIENTS_MAX = 1_000;

  @Option(names = "--clients", paramLabel = "N", description = "Concurrent clients (default: 64)")
  private int clients = 64;

  @Option(
      names = "--peer",
      paramLabel = "PEER",
      description = "The directory of the etcd to compare with (default: the newest installed)")
  private String peer = EtcdExecutable.NAME;

  @Override
  Key keyPrefix() {
    return EtcdSpace.KEYS;
  }

  @Override
  Measurements prepare(Path data) throws BenchmarkException {
    require(clients >= 1 && clients <= CLIENTS_MAX, "--clients must be 1 to " + CLIENTS_MAX);
    Path program = etcd(Optional.of(peer)).orElseThrow().file();
    return (servers, results, progress) ->
        new EtcdApiBench(servers, clients, results, progress).run(program);
  }
}
