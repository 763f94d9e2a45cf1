package meridian.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.config.BadConfig;
import meridian.config.ConfigSources;
import meridian.config.GatewayConfig;
import meridian.config.HealthToken;
import meridian.exit.ExitCode;
import meridian.gateway.GatewayProcess;
import meridian.server.Logging;
import meridian.server.ProcessFailure;
import meridian.terminal.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian gateway`: a standalone gateway.
@Command(
    name = "gateway",
    description = {
      "Serves the PostgreSQL protocol, the key-value API over HTTP and gRPC, and etcd's v3 API.",
      "",
      "A gateway stores nothing and has no rights of its own: callers log in as users of the cluster. Without certificates it listens on loopback only. SIGTERM stops it."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.HELP_OK,
      "3:out of memory: restart the gateway",
      ExitCode.HELP_USAGE,
      "69:a port is in use",
      "70:a statement could not be cancelled: restart the gateway",
      ExitCode.HELP_CONFIG
    },
    exitCodeOnInvalidInput = ExitCode.USAGE,
    footerHeading = "%nExamples:%n",
    footer = {
      "  meridian gateway --connect 127.0.0.1:7101 --http 127.0.0.1:6101",
      "  meridian gateway --connect 127.0.0.1:7101 --etcd 127.0.0.1:2379",
      "  meridian gateway --connect db1:7101 --postgres 0.0.0.0:5432 --tls certs/gw1"
    })
public final class GatewayCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private GatewayFlags ports;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "A YAML file whose keys are named like the flags; flags and MERIDIAN_* variables override it.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = "--connect",
      paramLabel = "HOST:PORT",
      description = "Nodes of the cluster, comma-separated, the nearest first.")
  private Optional<String> connect = Optional.empty();

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "The gateway's region, for load statistics.")
  private Optional<String> region = Optional.empty();

  @Option(
      names = "--health",
      paramLabel = "HOST:PORT",
      description =
          "Serve the gateway's /healthz, /readyz and /metrics here, over plain HTTP (default: off).")
  private Optional<String> health = Optional.empty();

  @Option(
      names = "--" + HealthToken.KEY,
      paramLabel = "FILE",
      description = "Serve /metrics only to callers with the bearer token in this file.")
  private Optional<String> healthTokenFile = Optional.empty();

  @Option(
      names = "--shutdown-delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "After SIGTERM, fail /readyz but keep accepting connections for this long, until load balancers have noticed (default: 0s).")
  private Optional<Duration> shutdownDelay = Optional.empty();

  @Option(
      names = "--tls",
      paramLabel = "FILES",
      description =
          "The TLS certificates, both for serving clients and for connecting to the"
              + " cluster: DIR/NAME as written by `meridian cert gateway`, or"
              + " ca=FILE,cert=FILE,key=FILE.")
  private Optional<String> tls = Optional.empty();

  @Option(
      names = "--insecure",
      description =
          "Listen where other machines can connect, without TLS: passwords and data travel in plain text.")
  private boolean insecure;

  @Option(
      names = "--print-config",
      description = "Print the effective configuration with each value's source, and exit.")
  private boolean printConfig;

  @Option(names = "--supervised", hidden = true, description = "Stop when standard input closes.")
  private boolean supervised;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    try {
      Logging.toStandardError();
      GatewayConfig.Standalone config =
          GatewayConfig.standalone(new ConfigSources(file, flags(), System.getenv()));
      if (printConfig) {
        out.append(config.effective()).flush();
        return ExitCode.OK;
      }
      var process = new GatewayProcess();
      if (supervised) {
        process.stopWithParent();
      }
      return process.run(config, out);
    } catch (BadConfig | IOException failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    }
  }

  private Map<String, String> flags() {
    Map<String, String> flags = new LinkedHashMap<>();
    ports.addTo(flags);
    health.ifPresent(text -> flags.put(GatewayConfig.HEALTH, text));
    healthTokenFile.ifPresent(text -> flags.put(HealthToken.KEY, text));
    shutdownDelay.ifPresent(
        time -> flags.put(GatewayConfig.SHUTDOWN_DELAY, time.toMillis() + "ms"));
    connect.ifPresent(text -> flags.put("connect", text));
    region.ifPresent(text -> flags.put("region", text));
    tls.ifPresent(text -> flags.put("tls", text));
    if (insecure) {
      flags.put("insecure", "true");
    }
    return flags;
  }
}
