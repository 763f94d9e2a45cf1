package meridian.bench.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import meridian.bench.BenchmarkException;
import meridian.bench.peer.PeerStore;
import meridian.bench.suite.KubernetesBench;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian bench kubernetes`: measures kube-apiserver on the gateway's etcd API.
@Command(
    name = "kubernetes",
    description = "Measures kube-apiserver on the etcd API: loads, lists and creates objects.")
final class KubernetesBenchCommand extends ComparisonCommand {
  /// The limit of a Secret.
  private static final int OBJECT_BYTES_MAX = 1 << 20;

  @Option(
      names = "--apiserver",
      paramLabel = "FILE",
      required = true,
      description = "The executable of kube-apiserver")
  private Path apiServer = Path.of("");

  @Option(names = "--objects", paramLabel = "N", description = "Objects to load (default: 100000)")
  private int objects = 100_000;

  @Option(
      names = "--object-bytes",
      paramLabel = "N",
      description = "Bytes of data in each object (default: 1000)")
  private int objectBytes = 1_000;

  @Option(names = "--page", paramLabel = "N", description = "Objects per page (default: 500)")
  private int pageSize = 500;

  @Option(
      names = "--peer",
      paramLabel = "PEER",
      description = "An etcd to compare with: etcd, or its directory (default: none)")
  private Optional<String> peer = Optional.empty();

  @Override
  Key keyPrefix() {
    return EtcdSpace.KEYS;
  }

  @Override
  Measurements prepare(Path data) throws BenchmarkException {
    require(objects > 0 && pageSize > 0, "--objects and --page must be positive");
    require(
        objectBytes > 0 && objectBytes <= OBJECT_BYTES_MAX,
        "--object-bytes must be 1 to " + OBJECT_BYTES_MAX);
    require(
        Files.isRegularFile(apiServer) && Files.isExecutable(apiServer),
        "--apiserver must be the executable of kube-apiserver");
    Optional<PeerStore.Etcd> store = etcd(peer);
    Optional<Path> etcd = store.isPresent() ? Optional.of(store.get().file()) : Optional.empty();
    var setup = new KubernetesBench.Setup(objects, objectBytes, pageSize);
    return (servers, results, progress) ->
        new KubernetesBench(servers, apiServer.toAbsolutePath(), setup, results, progress)
            .run(etcd);
  }
}
