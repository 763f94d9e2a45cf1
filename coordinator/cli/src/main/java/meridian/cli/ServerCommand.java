package meridian.cli;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import meridian.config.BadConfig;
import meridian.config.ConfigSources;
import meridian.config.EnrollmentConfig;
import meridian.config.FederationFormat;
import meridian.config.JoinOptions;
import meridian.config.JoinRecord;
import meridian.config.NodeConfig;
import meridian.config.NodeCount;
import meridian.exit.ExitCode;
import meridian.identity.NodeRejectedException;
import meridian.server.ClusterJoin;
import meridian.server.DataVolume;
import meridian.server.Logging;
import meridian.server.ProcessFailure;
import meridian.storage.StoreUnusable;
import meridian.storage.lmdb.StorageKeys;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `meridian server`: runs a server of a cluster.
@Command(
    name = "server",
    description = {
      "Runs one node of a cluster: replicas of shards, and a coordinator that serves clients.",
      "",
      "A node's configuration is a YAML file (node, cluster, data, listen, health, ...); each of its"
          + " keys but tuning can also be given as a variable, MERIDIAN_LISTEN for listen, and most"
          + " as a flag."
          + " Without certificates it listens on loopback only. SIGTERM stops it."
          + " The servers of a new cluster wait for `meridian init`."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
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
  private static final Duration JOIN_RETRY = Duration.ofSeconds(2);

  @Spec private CommandSpec spec;
  @Mixin private NodeFlags flags;

  @Option(names = "--node", paramLabel = "N", description = "This node's number in the cluster.")
  private Optional<String> node = Optional.empty();

  @Option(names = "--data", paramLabel = "DIR", description = "The node's data directory.")
  private Optional<String> data = Optional.empty();

  @Option(
      names = "--" + StorageKeys.OPTION,
      paramLabel = "FILE",
      description =
          "Encrypt a new data directory with the first key in this file, or open an encrypted one.")
  private Optional<String> storageKeyFile = Optional.empty();

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT",
      description =
          "Join the cluster of these running servers (comma-separated). The new server"
              + " requires --region, --listen and --data, and gets the next number or that of"
              + " --node.")
  private Optional<String> join = Optional.empty();

  @Option(
      names = "--replaces",
      paramLabel = "NODE",
      description =
          "The lost server, such as n3, whose replicas this one takes over, or 'auto' for"
              + " the server that had this address. It applies only to an empty data directory,"
              + " so it can stay in a unit file. With --cluster and --node, a server that the"
              + " cluster refuses for its empty disk joins again under a new number. It does so"
              + " at once if NODE names it and --join lists a server outside the cluster file.")
  private Optional<String> replaces = Optional.empty();

  @Option(
      names = "--advertise",
      paramLabel = "HOST:PORT",
      description =
          "Where others reach this server, if not at --listen, which can then be 0.0.0.0.")
  private Optional<String> advertise = Optional.empty();

  @Option(
      names = "--require-init",
      description = "Has no effect: only `meridian init` ever creates a cluster.")
  private boolean requiresInit;

  @Option(
      names = "--nodes-per-server",
      paramLabel = "N",
      description =
          "How many nodes this server runs, to use more cores. The default, 'auto', grows to one"
              + " per four cores under sustained load.")
  private Optional<String> nodeCount = Optional.empty();

  @Option(names = "--region", paramLabel = "NAME", description = "A new server's region.")
  private Optional<String> region = Optional.empty();

  @Option(
      names = "--clock-fault",
      hidden = true,
      paramLabel = "FILE",
      description = "For tests: the wall clock's offset, in milliseconds; on loopback only.")
  private Optional<String> clockFault = Optional.empty();

  @Option(
      names = "--first-cluster",
      paramLabel = "FILE",
      description = "In a federation, its first cluster file, if --cluster names a later one.")
  private Optional<String> firstCluster = Optional.empty();

  @Option(
      names = "--cluster-checked",
      paramLabel = "TIME",
      description =
          "In a federation, when you confirmed that --cluster has the current servers and keys. Required after a long absence.")
  private Optional<Instant> clusterChecked = Optional.empty();

  @Option(
      names = "--peer-listen",
      paramLabel = "HOST:PORT",
      description =
          "In a federation, where to listen for other organizations, if not on the host of --listen.")
  private Optional<String> peerListen = Optional.empty();

  @Option(
      names = "--byzantine-fault",
      hidden = true,
      paramLabel = "FILE",
      description = "For tests of a federation: twins, silent, garbage or off; on loopback only.")
  private Optional<String> byzantineFault = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    try {
      ConfigSources told =
          flags.toOverlay(
              Map.ofEntries(
                  Map.entry("node", node),
                  Map.entry("data", data),
                  Map.entry(StorageKeys.OPTION, storageKeyFile),
                  Map.entry(NodeCount.KEY, nodeCount),
                  Map.entry("clock-fault", clockFault),
                  Map.entry(FederationFormat.FIRST_CLUSTER, firstCluster),
                  Map.entry(
                      FederationFormat.CLUSTER_CHECKED, clusterChecked.map(Instant::toString)),
                  Map.entry(FederationFormat.PEER_LISTEN, peerListen),
                  Map.entry(FederationFormat.FAULT, byzantineFault),
                  Map.entry(JoinOptions.JOIN, join),
                  Map.entry(JoinOptions.REGION, region),
                  Map.entry(JoinOptions.REPLACES, replaces),
                  Map.entry(EnrollmentConfig.ADVERTISE, advertise),
                  Map.entry(
                      EnrollmentConfig.REQUIRE_INIT,
                      Optional.of("true").filter(_ -> requiresInit))));
      if (flags.printConfig() && ClusterJoin.isDue(told)) {
        throw new BadConfig(
            List.of(
                "--print-config: this server gets its configuration when it joins: start it once without this option"));
      }
      Logging.toStandardError(); // Set up logging first: reading certificates may log.
      if (!flags.printConfig()) {
        DataVolume.requireMounted(told);
      }
      ClusterJoin.joinIfConfigured(told);
      NodeConfig config = NodeConfig.server(told);
      try {
        return NodeLauncher.run(config, flags.printConfig(), spec);
      } catch (NodeRejectedException dismissal) {
        if (dismissal.reason() != NodeRejectedException.Reason.EMPTY_DISK
            || !NodeConfig.isSelfReplacingFounder(told)) {
          throw dismissal;
        }
      }
      spec.commandLine()
          .getOut()
          .printf("meridian: %s has lost its disk, and joins under a new number%n", config.title())
          .flush();
      replace(told, config);
      if (JoinRecord.of(config.data().orElseThrow()).isEmpty()) {
        spec.commandLine()
            .getOut()
            .printf(
                "meridian: %s keeps its number, since a shard needs it to start%n", config.title())
            .flush();
      }
      return NodeLauncher.run(NodeConfig.server(told), false, spec);
    } catch (BadConfig | IOException | StoreUnusable | NodeRejectedException failure) {
      return ProcessFailure.report(failure, spec.commandLine().getErr());
    }
  }

  /// Joins in place of the lost disk. It keeps asking, so that the operator can start it before or
  /// after a recovery.
  private void replace(ConfigSources told, NodeConfig config)
      throws BadConfig, IOException, InterruptedException {
    String reported = "";
    while (true) {
      try {
        ClusterJoin.replaceFounder(told, config);
        return;
      } catch (IOException refused) {
        String why = String.valueOf(refused.getMessage());
        if (!why.equals(reported)) {
          spec.commandLine()
              .getErr()
              .printf(
                  "meridian: waiting to join (if a majority is lost, run `meridian admin recover`): %s%n",
                  why)
              .flush();
        }
        reported = why;
        Thread.sleep(JOIN_RETRY);
      }
    }
  }
}
