package meridian.cli;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.config.ConfigSources;
import meridian.config.GatewayConfig;
import meridian.config.HealthToken;
import meridian.config.TelemetryConfig;
import meridian.config.TlsConfig;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The flags shared by a server and a standalone coordinator.
final class NodeFlags {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The configuration file; flags and MERIDIAN_* variables override it.")
  private Optional<Path> config = Optional.empty();

  @Option(names = "--cluster", paramLabel = "FILE", description = "The cluster file.")
  private Optional<String> cluster = Optional.empty();

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "The client address, on which the node serves clients and other nodes.")
  private Optional<String> listen = Optional.empty();

  @Option(
      names = "--health",
      paramLabel = "HOST:PORT",
      description =
          "The health address, which serves /healthz, /readyz, /metrics and the admin API"
              + " (default: none).")
  private Optional<String> health = Optional.empty();

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "Certificates for TLS: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE.")
  private Optional<String> tls = Optional.empty();

  @Option(names = "--health-tls", description = "Use TLS on the health address too.")
  private boolean healthTls;

  @Option(
      names = "--health-token-file",
      paramLabel = "FILE",
      description = "Require a login or this file's token on the health address.")
  private Optional<String> healthToken = Optional.empty();

  @Option(
      names = "--insecure",
      description =
          "Listen where other machines can connect, without TLS: any client that reaches"
              + " the port can read and write everything.")
  private boolean insecure;

  @Option(
      names = "--delays",
      description = "Emulate network latency between regions; on loopback only.")
  private boolean delays;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "The format of the log: text (default) or json.")
  private Optional<String> logFormat = Optional.empty();

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      description = "The least severe messages to log: debug, info (default), warning or error.")
  private Optional<String> logLevel = Optional.empty();

  @Option(
      names = "--slow-transaction",
      paramLabel = "DURATION",
      description = "Log commits and reads that take this long (default: 1s).")
  private Optional<String> slow = Optional.empty();

  @Option(
      names = "--otlp-endpoint",
      paramLabel = "URL",
      description = "Export traces to this OTLP/HTTP collector.")
  private Optional<String> otlpEndpoint = Optional.empty();

  @Option(
      names = "--trace-every",
      paramLabel = "N",
      description = "Trace one in N requests, besides those that clients sample.")
  private Optional<String> traceEvery = Optional.empty();

  @Option(
      names = "--print-config",
      description = "Print the effective configuration with each value's source, and exit.")
  private boolean printConfig;

  @Mixin private GatewayFlags gateway;

  @Option(
      names = "--gateway-tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates of the child process that serves --postgres and --http,"
              + " as written by `meridian cert gateway`.")
  private Optional<String> gatewayTls = Optional.empty();

  @Option(
      names = "--gateway-heap",
      paramLabel = "SIZE",
      description = "The heap of the gateway process (default: 512MiB).")
  private Optional<String> gatewayHeap = Optional.empty();

  @Option(
      names = "--gateway-health",
      paramLabel = "HOST:PORT",
      description =
          "Serve the gateway's /healthz, /readyz and /metrics here, over plain HTTP (default: off).")
  private Optional<String> gatewayHealth = Optional.empty();

  boolean printConfig() {
    return printConfig;
  }

  /// Returns the settings from the configuration file, the environment, these flags and the
  /// command's `own` flags.
  ConfigSources toOverlay(Map<String, Optional<String>> own) {
    Map<String, String> flags = new LinkedHashMap<>();
    own.forEach((key, value) -> value.ifPresent(text -> flags.put(key, text)));
    cluster.ifPresent(text -> flags.put("cluster", text));
    listen.ifPresent(text -> flags.put("listen", text));
    health.ifPresent(text -> flags.put("health", text));
    tls.ifPresent(text -> flags.put(TlsConfig.FILES, text));
    healthToken.ifPresent(text -> flags.put(HealthToken.KEY, text));
    logFormat.ifPresent(text -> flags.put(TelemetryConfig.LOG_FORMAT, text));
    logLevel.ifPresent(text -> flags.put(TelemetryConfig.LOG_LEVEL, text));
    slow.ifPresent(text -> flags.put(TelemetryConfig.SLOW, text));
    otlpEndpoint.ifPresent(text -> flags.put(TelemetryConfig.ENDPOINT, text));
    traceEvery.ifPresent(text -> flags.put(TelemetryConfig.TRACE_EVERY, text));
    gateway.addTo(flags);
    gatewayHealth.ifPresent(text -> flags.put(GatewayConfig.CHILD_HEALTH, text));
    gatewayTls.ifPresent(text -> flags.put(GatewayConfig.CHILD_TLS, text));
    gatewayHeap.ifPresent(text -> flags.put(GatewayConfig.CHILD_HEAP, text));
    if (healthTls) {
      flags.put(TlsConfig.HEALTH, "true");
    }
    if (insecure) {
      flags.put("insecure", "true");
    }
    if (delays) {
      flags.put("delays", "true");
    }
    return new ConfigSources(config, flags, System.getenv());
  }
}
