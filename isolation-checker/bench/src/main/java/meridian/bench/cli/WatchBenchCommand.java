package meridian.bench.cli;

import java.nio.file.Path;
import java.util.Optional;
import meridian.bench.peer.PeerStore;
import meridian.bench.suite.WatchBench;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `meridian bench watch`: measures watches, key expiry, range deletion and continuous backup.
@Command(
    name = "watch",
    description = "Measures watches, expiry, range deletion and continuous backup.")
final class WatchBenchCommand extends ComparisonCommand {
  @Option(
      names = "--peer",
      paramLabel = "PEER",
      description = "Compare with etcd (the newest installed), or the etcd in a directory")
  private Optional<String> peer = Optional.empty();

  @Option(names = "--keys", paramLabel = "N", description = "Keys to load (default: 100000)")
  private long keys = 100_000;

  @Override
  Measurements prepare(Path data) {
    Optional<PeerStore.Etcd> etcd = etcd(peer);
    require(keys >= 1, "--keys must be at least 1");
    return (servers, results, progress) ->
        new WatchBench(servers, results, progress).run(etcd, keys);
  }
}
