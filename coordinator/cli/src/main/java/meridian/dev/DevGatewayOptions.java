package meridian.dev;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.config.BadConfig;
import meridian.config.GatewayConfig;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.net.HostPort;
import picocli.CommandLine.Option;

/// The options of `dev` for its gateways.
final class DevGatewayOptions {
  @Option(
      names = "--postgres-port",
      paramLabel = "N",
      description =
          "The first PostgreSQL port, the others follow (default: 5101, or any if that is taken).")
  Optional<Integer> postgresPort = Optional.empty();

  @Option(
      names = "--http-port",
      paramLabel = "N",
      description =
          "The first HTTP and gRPC port, the others follow (default: 6101, or any if that is taken).")
  Optional<Integer> httpPort = Optional.empty();

  @Option(
      names = "--etcd-port",
      paramLabel = "N",
      description =
          "The first port for etcd's v3 API, the others follow. A new cluster also splits those keys into four shards (default: off).")
  Optional<Integer> etcdPort = Optional.empty();

  @Option(
      names = "--http-origin",
      split = ",",
      paramLabel = "ORIGIN",
      description = "Let web pages of this origin call the key-value API; may be repeated.")
  List<String> origins = List.of();

  @Option(
      names = "--read-committed",
      description = "Run READ COMMITTED transactions as PostgreSQL does, instead of serializably.")
  boolean isReadCommitted;

  @Option(
      names = "--no-gateways",
      description =
          "Open no PostgreSQL and HTTP ports. This is the default with -e or standard input.")
  private boolean disabled;

  boolean isEnabled(boolean isScript) {
    return !disabled && (!isScript || isConfigured());
  }

  /// The boundaries that spread typical etcd keys, and those of Kubernetes, over several shards.
  List<Key> splits() {
    return etcdPort.isEmpty()
        ? List.of()
        : Stream.of("/registry/m", "a", "n")
            .map(key -> EtcdSpace.stored(Key.utf8(key).unsafeBytes()))
            .toList();
  }

  private boolean isConfigured() {
    return postgresPort.isPresent()
        || httpPort.isPresent()
        || etcdPort.isPresent()
        || !origins.isEmpty();
  }

  void check(int nodes) throws BadConfig {
    List<String> complaints = new ArrayList<>();
    if (disabled && isConfigured()) {
      complaints.add(
          "--no-gateways cannot be combined with options for gateways: omit one of them");
    }
    int last = HostPort.PORT_MAX + 1 - nodes;
    postgresPort.ifPresent(port -> DevOptions.within("--postgres-port", port, 1, last, complaints));
    httpPort.ifPresent(port -> DevOptions.within("--http-port", port, 1, last, complaints));
    etcdPort.ifPresent(port -> DevOptions.within("--etcd-port", port, 1, last, complaints));
    origins.forEach(
        origin ->
            GatewayConfig.complaintAboutOrigin(origin)
                .ifPresent(what -> complaints.add("--http-origin: " + what)));
    if (!complaints.isEmpty()) {
      throw new BadConfig(complaints);
    }
  }
}
