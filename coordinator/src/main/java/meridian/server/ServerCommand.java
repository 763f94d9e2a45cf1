package meridian.server;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.storage.StoreUnusable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian server`: a node of a cluster as a process.
@Command(
    name = "server",
    description = {
      "Runs one node of a cluster: replicas of shards, and a coordinator that answers clients.",
      "",
      "A node's configuration is a YAML file (node, cluster, data, listen, health, ...); each of its"
          + " keys but tuning can also be given as a variable, MERIDIAN_LISTEN for listen, and most"
          + " as a flag."
          + " Without certificates it listens on loopback only. SIGTERM stops it."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nEnds with%n",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNAVAILABLE,
      ExitCode.HELP_INTERNAL,
      ExitCode.HELP_CANNOT_CREATE,
      ExitCode.HELP_IO,
      ExitCode.HELP_CONFIG
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class ServerCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Flags flags;

  @Option(names = "--node", paramLabel = "N", description = "Which of the cluster's nodes this is.")
  private Optional<String> node = Optional.empty();

  @Option(names = "--data", paramLabel = "DIR", description = "The node's data directory.")
  private Optional<String> data = Optional.empty();

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT",
      description =
          "Where a running server listens, or several with commas: this one joins their cluster. It wants"
              + " --region, --listen and --data, and gets the next number or that of --node.")
  private Optional<String> join = Optional.empty();

  @Option(names = "--region", paramLabel = "NAME", description = "Where a new server stands.")
  private Optional<String> region = Optional.empty();

  @Option(
      names = "--clock-fault",
      hidden = true,
      paramLabel = "FILE",
      description = "For tests: how wrong the wall clock is, in milliseconds; on loopback only.")
  private Optional<String> clockFault = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    try {
      Overlay told =
          flags.told(
              Map.of(
                  "node",
                  node,
                  "data",
                  data,
                  "clock-fault",
                  clockFault,
                  Joined.JOIN,
                  join,
                  Joined.REGION,
                  region));
      Joined.joinIfTold(told);
      NodeConfig config = NodeConfig.server(told);
      return Launch.run(config, flags.printConfig(), spec);
    } catch (BadConfig | IOException | StoreUnusable failure) {
      return ExitCode.report(failure, spec.commandLine().getErr());
    }
  }
}
