package meridian.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.config.GatewayConfig;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Option;

/// The flags for a gateway's ports, which `gateway`, `server` and `coordinator` share.
final class GatewayFlags {
  @Option(
      names = "--postgres",
      paramLabel = "HOST:PORT",
      description = "Serve the PostgreSQL protocol here (default: off).")
  private Optional<String> postgres = Optional.empty();

  @Option(
      names = "--postgres-connections",
      paramLabel = "N",
      description = "The limit of PostgreSQL connections (default: 200).")
  private Optional<String> connections = Optional.empty();

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description = "Serve the key-value API over HTTP and gRPC here (default: off).")
  private Optional<String> http = Optional.empty();

  @Option(
      names = "--http-origin",
      paramLabel = "ORIGIN",
      description = "Let web pages of this origin call the key-value API; may be repeated.")
  private List<String> origins = List.of();

  @Option(
      names = "--etcd",
      paramLabel = "HOST:PORT",
      description = "Serve etcd's v3 API here, over gRPC and JSON (default: off).")
  private Optional<String> etcd = Optional.empty();

  @Option(
      names = "--etcd-advertise",
      paramLabel = "URL",
      description =
          "The URL of this gateway in etcd's member list (default: that of --etcd, with the host's name for 0.0.0.0).")
  private Optional<String> etcdAdvertised = Optional.empty();

  @Option(
      names = "--slow-statement",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Log SQL statements that take this long, without their values (default: 1s).")
  private Optional<Duration> slowStatement = Optional.empty();

  @Option(
      names = "--read-committed",
      description =
          "Run READ COMMITTED transactions as PostgreSQL does, instead of serializably. For applications without retry code.")
  private boolean isReadCommitted;

  void addTo(Map<String, String> flags) {
    if (isReadCommitted) {
      flags.put(GatewayConfig.READ_COMMITTED, "true");
    }
    slowStatement.ifPresent(
        time -> flags.put(GatewayConfig.SLOW_STATEMENT, time.toMillis() + "ms"));
    postgres.ifPresent(text -> flags.put(GatewayConfig.POSTGRES, text));
    connections.ifPresent(text -> flags.put(GatewayConfig.CONNECTIONS, text));
    http.ifPresent(text -> flags.put(GatewayConfig.HTTP, text));
    etcd.ifPresent(text -> flags.put(GatewayConfig.ETCD, text));
    etcdAdvertised.ifPresent(text -> flags.put(GatewayConfig.ETCD_ADVERTISE, text));
    if (!origins.isEmpty()) {
      flags.put(GatewayConfig.ORIGINS, String.join(",", origins));
    }
  }
}
