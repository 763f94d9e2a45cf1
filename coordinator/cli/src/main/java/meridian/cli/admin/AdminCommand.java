package meridian.cli.admin;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.admin.client.ServerProbe;
import meridian.exit.ExitCode;
import meridian.tls.TlsFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// `meridian admin`: administers a running cluster.
@Command(
    name = "admin",
    description = "Administers a running cluster.",
    mixinStandardHelpOptions = true,
    subcommands = {
      StatusCommand.class,
      TopCommand.class,
      SqlCommands.Sessions.class,
      SqlCommands.Statements.class,
      SqlCommands.Cancel.class,
      VerifyCommand.class,
      CompactCommand.class,
      EncryptCommand.class,
      DebugBundleCommand.class,
      UpgradeCommand.class,
      UserCommand.class,
      RoleCommand.class,
      TokenCommand.class,
      FeedCommand.class,
      MapCommands.Nodes.class,
      MapCommands.Shards.class,
      MapCommands.Events.class,
      MapCommands.Auto.class,
      ReplicaCommands.Move.class,
      ReplicaCommands.Replace.class,
      ReplicaCommands.Drain.class,
      ReplicaCommands.Undrain.class,
      ReplicaCommands.Replicas.class,
      ReplicaCommands.Cancel.class,
      ReplicaCommands.Retire.class,
      ShardCommands.Split.class,
      ShardCommands.CancelSplit.class,
      ShardCommands.Merge.class,
      ShardCommands.Policies.class,
      ShardCommands.Settings.class,
      RecoverCommand.class,
      RebuildCommand.class
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class AdminCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Option(
      names = "--tls",
      scope = ScopeType.INHERIT,
      paramLabel = "FILES",
      description =
          "The TLS certificates: DIR/NAME as written by `meridian cert`, or"
              + " ca=FILE,cert=FILE,key=FILE (default: MERIDIAN_TLS). To reach an address"
              + " without TLS nevertheless, begin it with http://.",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  /// Clients cached by address: a waiting command polls many times, and TLS handshakes are slow.
  private final Map<String, AdminClient> clients = new ConcurrentHashMap<>();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "missing subcommand: see `meridian admin --help`");
  }

  /// `meridian admin pin-leader`: pins a shard's leader to a server, or removes the pin.
  @Command(
      name = "pin-leader",
      description = {
        "Pins a shard's leader to a server, or removes the pin.",
        "The pin is lost on restart. For a permanent pin, set `leaders: {pin: [s1=n2]}` in the"
            + " cluster file."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int pinLeader(
      @Option(
              names = "--at",
              required = true,
              paramLabel = "HOST:PORT",
              description = "The health address of any node. Separate several with commas.")
          String at,
      @Parameters(paramLabel = "SHARD", description = "The shard, such as s1.") String shard,
      @Parameters(
              paramLabel = "NODE",
              description =
                  "The server that is to lead the shard, such as n2, or none to remove the pin.")
          String node)
      throws InterruptedException {
    return FailureReporter.report(
        spec,
        () -> {
          client(at).send(Routes.PIN_LEADER, new ClusterRequest.PinLeader(shard, node));
          spec.commandLine().getOut().println(shard + ": request sent");
        });
  }

  /// `meridian admin hot-keys`: lists the most contended keys.
  @Command(
      name = "hot-keys",
      description = {
        "Lists the keys that caused transactions and programs to wait or retry.",
        "Counts are approximate and cover the last two minutes. Each node counts only its own"
            + " clients; specify several nodes for a total."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int hotKeys(
      @Option(
              names = "--at",
              required = true,
              split = ",",
              paramLabel = "HOST:PORT",
              description = "The health addresses of nodes.")
          List<String> at)
      throws InterruptedException {
    return FailureReporter.report(spec, () -> printHotKeys(at));
  }

  private void printHotKeys(List<String> at) throws AdminException, InterruptedException {
    Map<String, Long> times = new TreeMap<>();
    for (String node : at) {
      client(node)
          .send(Routes.HOT_KEYS)
          .forEach(hot -> times.merge(hot.key(), hot.times(), Long::sum));
    }
    PrintWriter out = spec.commandLine().getOut();
    List<String> keys =
        times.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .map(Map.Entry::getKey)
            .toList();
    List<String> names = SqlKeyCells.named(List.of(keys), () -> client(at.getFirst())).getFirst();
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      out.printf(
          "%8d  %s%s%n", times.get(key), key, key.equals(names.get(i)) ? "" : "  " + names.get(i));
    }
    if (times.isEmpty()) {
      out.println("no recent key contention");
    }
  }

  AdminClient client(String at) {
    return clients.computeIfAbsent(at, address -> AdminClient.of(address, tls));
  }

  ServerProbe probe(String at, Optional<String> node) {
    return new ServerProbe(at, tls, node);
  }

  TlsFiles tlsFiles() {
    return TlsFiles.parse(tls, Path.of(""));
  }
}
