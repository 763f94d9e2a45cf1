package meridian.bench.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

  @Option(
      names = "--only",
      paramLabel = "NAME",
      split = ",",
      description = "Measures only these: get, put, and event or, with --tool, put-one-key")
  private List<String> only = new ArrayList<>();

  @Option(
      names = "--tool",
      paramLabel = "FILE",
      description =
          "The executable of etcd's `benchmark`, to use it as the client instead of jetcd")
  private Optional<Path> tool = Optional.empty();

  @Override
  Key keyPrefix() {
    return EtcdSpace.KEYS;
  }

  @Override
  Measurements prepare(Path data) throws BenchmarkException {
    require(clients >= 1 && clients <= CLIENTS_MAX, "--clients must be 1 to " + CLIENTS_MAX);
    List<String> known = tool.isPresent() ? EtcdApiBench.WITH_TOOL : EtcdApiBench.WITH_JETCD;
    require(known.containsAll(only), "--only must be some of " + String.join(", ", known));
    require(
        tool.stream().allMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file)),
        "--tool must be the executable of etcd's benchmark");
    List<String> wanted = only.isEmpty() ? known : only;
    Path program = etcd(Optional.of(peer)).orElseThrow().file();
    return (servers, results, progress) -> {
      var bench = new EtcdApiBench(servers, clients, results, progress);
      if (tool.isPresent()) {
        bench.runTool(program, tool.get().toAbsolutePath(), wanted);
      } else {
        bench.runJetcd(program, wanted);
      }
    };
  }
}
