package meridian.cli.admin;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import meridian.http.Operations;
import meridian.server.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// `meridian admin`: tells a running cluster what its operator wants.
@Command(
    name = "admin",
    description = "Tells a running cluster what its operator wants, and shows its shards.",
    mixinStandardHelpOptions = true,
    subcommands = {
      StatusCommand.class,
      UserCommand.class,
      RoleCommand.class,
      TokenCommand.class,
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
      ShardCommands.Rebuild.class
    },
    exitCodeOnInvalidInput = ExitCode.USAGE)
public final class AdminCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Option(
      names = "--tls",
      scope = ScopeType.INHERIT,
      paramLabel = "FILES",
      description =
          "Certificates for a health address with TLS, https://HOST:PORT: FOLDER/NAME as `meridian"
              + " cert` has written them, or ca=FILE,cert=FILE,key=FILE; or MERIDIAN_TLS.",
      defaultValue = "${env:MERIDIAN_TLS:-}")
  private String tls = "";

  /// By address. A command that waits asks many times, and each TLS handshake is slow.
  private final Map<String, OperatorCall> calls = new ConcurrentHashMap<>();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "say what is wanted; `meridian admin --help` lists it");
  }

  /// `meridian admin pin-leader`.
  @Command(
      name = "pin-leader",
      description = {
        "Has a node lead a shard whatever its load, or lets the load decide again.",
        "Replicas forget it when their processes end; `leaders: {pin: [s1=n2]}` in the cluster file"
            + " lasts."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int pinLeader(
      @Option(
              names = "--at",
              required = true,
              paramLabel = "HOST:PORT",
              description = "The health address of any node.")
          String at,
      @Parameters(paramLabel = "SHARD", description = "Such as s1.") String shard,
      @Parameters(paramLabel = "NODE", description = "Such as n2, or none.") String node)
      throws InterruptedException {
    return call(at)
        .post(
            "/leaders/" + shard + "?pin=" + node,
            "",
            said -> shard + ": " + said,
            "--at wants HOST:PORT, a shard is s1 and a node n2: ");
  }

  /// `meridian admin upgrade finish`.
  @Command(
      name = "upgrade",
      description = {
        "Has a cluster use what only this release knows, once all servers run it.",
        "Until then old and new servers run side by side, and an old one can take its folder back."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  int upgrade(
      @Option(
              names = "--at",
              required = true,
              paramLabel = "HOST:PORT",
              description = "The health address of any server.")
          String at,
      @Parameters(paramLabel = "finish", description = "There is no way back after that.")
          String step)
      throws InterruptedException {
    if (!step.equals("finish")) {
      throw new ParameterException(spec.commandLine(), "say: meridian admin upgrade finish");
    }
    return call(at)
        .post("/upgrade/finish", "", said -> "the upgrade is " + said, "--at wants HOST:PORT: ");
  }

  /// `meridian admin hot-keys`.
  @Command(
      name = "hot-keys",
      description = {
        "Lists the keys that transactions and programs waited for, or began again because of.",
        "A line has about how often that was within the last two minutes, and the key. Each node knows"
            + " of its own clients alone; name several, and they are added up."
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
    Map<String, Long> times = new TreeMap<>();
    for (String node : at) {
      int code =
          call(node)
              .get(
                  Operations.HOT_KEYS,
                  answer ->
                      answer
                          .lines()
                          .filter(line -> !line.isBlank())
                          .map(line -> line.split(" ", 2))
                          .forEach(
                              line -> times.merge(line[1], Long.parseLong(line[0]), Long::sum)));
      if (code != ExitCode.OK) {
        return code;
      }
    }
    PrintWriter out = spec.commandLine().getOut();
    times.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .forEach(entry -> out.printf("%8d  %s%n", entry.getValue(), entry.getKey()));
    if (times.isEmpty()) {
      out.println("nobody has waited for a key lately");
    }
    return ExitCode.OK;
  }

  /// @param at the health address of a node, which has TLS if it begins with `https://`
  OperatorCall call(String at) {
    return calls.computeIfAbsent(at, address -> OperatorCall.to(spec, address, tls));
  }
}
