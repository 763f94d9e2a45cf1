package meridian.dev;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import meridian.cli.federation.FederationTables;
import meridian.config.BadConfig;
import meridian.config.MapFile;
import meridian.exit.ExitCode;
import meridian.federation.config.FederationKeys;
import meridian.federation.http.FederationRoutes;
import meridian.federation.node.ByzantineFault;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.shell.ClusterCommands;
import meridian.shell.ShellError;
import meridian.shell.Table;
import meridian.storage.StoreUnusable;

/// The shell commands of `dev --federation`.
record FederationCommands(DevFederation federation) implements ClusterCommands {
  private static final List<ClusterCommands.Command> COMMANDS =
      List.of(
          command("\\nodes", "lists the servers and their organizations"),
          command("\\shards", "lists each shard's leader, view and height"),
          command(
              "\\lie NODE twins|silent|garbage|off", "makes a server Byzantine, or honest again"),
          command("\\evidence", "lists the proofs of equivocation"),
          command("\\depose SHARD", "replaces a shard's leader"),
          command("\\kill NODE", "crashes a server; its files stay"),
          command("\\restart NODE", "starts a killed server from its files"),
          command("\\partition NODE NODE", "partitions two servers"),
          command("\\heal", "ends all partitions"));

  /// How long servers need to pick up an injected fault and publish their new status.
  private static final long SETTLE_MILLIS = 150;

  private static ClusterCommands.Command command(String usage, String description) {
    return new ClusterCommands.Command(usage.split(" ", 2)[0], usage, description);
  }

  @Override
  public List<ClusterCommands.Command> commands() {
    return COMMANDS;
  }

  private static List<String> syntax(String name) {
    return COMMANDS.stream()
        .filter(one -> one.name().equals(name))
        .flatMap(one -> Stream.of(one.usage().split(" ", -1)))
        .toList();
  }

  @Override
  public List<String> choices(String name, List<String> argumentsSoFar) {
    return syntax(name).stream()
        .skip(argumentsSoFar.size() + 1L)
        .limit(1)
        .flatMap(
            word ->
                switch (word) {
                  case "NODE" ->
                      federation.cluster().nodes().stream().map(node -> node.id().toString());
                  case "SHARD" ->
                      federation.cluster().layout().shards().stream()
                          .map(shard -> shard.id().toString());
                  default -> Stream.of(ByzantineFault.values()).map(ByzantineFault::label);
                })
        .toList();
  }

  @Override
  public Table run(String name, List<String> arguments) {
    if (arguments.size() != syntax(name).size() - 1) {
      throw new ShellError(ExitCode.USAGE, "usage: " + String.join(" ", syntax(name)));
    }
    try {
      return switch (name) {
        case "\\nodes" -> table(FederationTables.servers(observer().status()));
        case "\\shards" -> table(FederationTables.shards(observer().status()));
        case "\\evidence" -> table(FederationTables.evidence(observer().evidence()));
        case "\\lie" -> lie(node(arguments.get(0)), ByzantineFault.parse(arguments.get(1)));
        case "\\depose" -> depose(MapFile.shard(arguments.get(0)));
        case "\\kill" -> kill(node(arguments.get(0)));
        case "\\restart" -> restart(node(arguments.get(0)));
        case "\\partition" -> partition(node(arguments.get(0)), node(arguments.get(1)));
        case "\\heal" -> heal();
        default -> throw new IllegalArgumentException("there is no command " + name);
      };
    } catch (IllegalArgumentException invalid) {
      throw new ShellError(ExitCode.USAGE, String.valueOf(invalid.getMessage()));
    } catch (IOException | BadConfig | StoreUnusable failure) {
      throw new ShellError(ExitCode.IO, String.valueOf(failure.getMessage()));
    }
  }

  private Table lie(NodeId node, ByzantineFault fault) throws IOException {
    federation.lie(federation.server(node).identity().self(), fault);
    DevShellCommands.pauseFor(SETTLE_MILLIS);
    return Table.line(
        node
            + switch (fault) {
              case TWINS -> " signs conflicting blocks; \\evidence shows the proofs";
              case SILENT -> " sends nothing to the other members";
              case GARBAGE -> " sends malformed messages";
              case OFF -> " is honest";
            });
  }

  /// Requests a new leader for a shard. Only f + 1 members send the request, which is enough for a
  /// view change. A further request might be made after that view change, and would then count
  /// toward deposing the new leader.
  private Table depose(ShardId shard) {
    List<NodeId> asking =
        federation.running().stream()
            .limit(FederationKeys.of(federation.cluster()).orElseThrow().faultsMax() + 1L)
            .toList();
    asking.forEach(node -> federation.server(node).depose(shard).await());
    return Table.line(asking + " ask for another leader of " + shard);
  }

  private Table kill(NodeId node) {
    federation.kill(node);
    return Table.line(node + " is down; \\restart " + node + " brings it back from its files");
  }

  private Table restart(NodeId node) throws IOException, BadConfig {
    if (federation.running().contains(node)) {
      throw new IllegalArgumentException(node + " is up: \\kill it first");
    }
    federation.start(node);
    return Table.line(node + " is up again");
  }

  private Table partition(NodeId one, NodeId other) {
    federation.wan().partition(one, other);
    return Table.line(one + " and " + other + " cannot reach each other; \\heal ends it");
  }

  private Table heal() {
    federation.wan().heal();
    return Table.line("all running nodes can reach each other");
  }

  /// Returns the API of the running server with the most evidence of misbehavior. A faulty server
  /// may hold none against itself.
  private FederationRoutes observer() {
    DevShellCommands.pauseFor(SETTLE_MILLIS);
    return federation.running().stream()
        .map(federation::api)
        .max(Comparator.comparingInt(api -> api.evidence().size()))
        .orElseThrow(() -> new ShellError(ExitCode.FAILED, "all servers are down: \\restart one"));
  }

  private NodeId node(String text) {
    return federation
        .cluster()
        .node(MapFile.node(text))
        .orElseThrow(
            () ->
                new IllegalArgumentException("there is no node '" + text + "'; \\nodes shows them"))
        .id();
  }

  private static Table table(List<List<String>> rows) {
    return Table.of(rows.getFirst(), rows.subList(1, rows.size()));
  }
}
