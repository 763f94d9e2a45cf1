package meridian.cli;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.config.BadConfig;
import meridian.config.NodeConfig;
import meridian.exit.ExitCode;
import meridian.identity.NodeRejectedException;
import meridian.server.Logging;
import meridian.server.ProcessFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian coordinator`: a coordinator without shards, next to an application.
@Command(
    name = "coordinator",
    description = {
      "Runs a standalone coordinator next to an application. It serves clients and"
          + " stores nothing on disk.",
      "",
      "Without certificates it listens on loopback only. SIGTERM stops it."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNAVAILABLE,
      ExitCode.HELP_INTERNAL,
      ExitCode.HELP_IO,
      ExitCode.HELP_CONFIG
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class CoordinatorCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private NodeFlags flags;

  @Option(names = "--region", paramLabel = "REGION", description = "The coordinator's region.")
  private Optional<String> region = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    try {
      Logging.toStandardError(); // Set up logging first: reading certificates may log.
      NodeConfig config = NodeConfig.coordinator(flags.toOverlay(Map.of("region", region)));
      return NodeLauncher.run(config, flags.printConfig(), spec);
    } catch (BadConfig | NodeRejectedException failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    }
  }
}
