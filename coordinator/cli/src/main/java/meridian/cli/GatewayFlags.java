package meridian.cli;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.config.GatewayConfig;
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

  void addTo(Map<String, String> flags) {
    postgres.ifPresent(text -> flags.put(GatewayConfig.POSTGRES, text));
    connections.ifPresent(text -> flags.put(GatewayConfig.CONNECTIONS, text));
    http.ifPresent(text -> flags.put(GatewayConfig.HTTP, text));
    if (!origins.isEmpty()) {
      flags.put(GatewayConfig.ORIGINS, String.join(",", origins));
    }
  }
}
