package meridian.dev;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.base.Durations;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Options;
import meridian.directory.Policy;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyText;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.runtime.Cluster;
import meridian.shell.ClusterCommands;
import meridian.shell.ShellError;
import meridian.shell.Table;
import meridian.storage.StoreUnusable;

/// The shell commands that inspect and reconfigure an embedded cluster, and inject faults.
final class DevShellCommands implements ClusterCommands {
  private static final List<Command> COMMANDS =
      List.of(
          new Command("\\regions", "\\regions", "round trips, as configured and as measured"),
          new Command("\\nodes", "\\nodes", "lists nodes and the shards that they lead"),
          new Command("\\shards", "\\shards", "lists each shard's key range, size and leader"),
          new Command("\\leader", "\\leader SHARD NODE", "transfers a shard's leadership"),
          new Command("\\pin", "\\pin SHARD NODE|none", "pins a shard's leader to a node"),
          new Command("\\add", "\\add REGION", "starts one more node"),
          new Command("\\move", "\\move SHARD FROM TO", "moves a replica to another node"),
          new Command("\\drain", "\\drain NODE", "moves all replicas of a node to others"),
          new Command("\\split", "\\split SHARD KEY", "splits a shard at a key"),
          new Command("\\merge", "\\merge SHARD SHARD", "merges two adjacent shards"),
          new Command(
              "\\policy", "\\policy PREFIX MODE", "sets the commit mode: leader or leaderless"),
          new Command(
              "\\workload",
              "\\workload NODE PREFIX...",
              "keeps writing to prefixes through a node"),
          new Command("\\gaps", "\\gaps", "ends the workload, and charts its commits"),
          new Command("\\kill", "\\kill NODE", "crashes a node; its files stay"),
          new Command("\\restart", "\\restart NODE", "starts a killed node from its files"),
          new Command("\\pause", "\\pause NODE", "suspends a node"),
          new Command("\\resume", "\\resume NODE", "resumes a paused node"),
          new Command("\\partition", "\\partition A B", "partitions two nodes or regions"),
          new Command("\\heal", "\\heal", "ends all partitions"),
          new Command("\\lie", "\\lie NODE garbage|off", "makes a node send garbage to learners"),
          new Command("\\clock", "\\clock NODE +500ms", "offsets a node's clock; 0ms resets it"));

  private static final Duration OFFSET_MAX = Duration.ofSeconds(999_999_999);
  private static final long LEADER_MILLIS_MAX = 5_000;
  private static final long POLL_MILLIS = 20;

  private final DevCluster cluster;
  private final DevStatusTables tables;
  private final DevAdminOperations changes;
  private volatile Optional<PrefixWorkload> workload = Optional.empty();

  DevShellCommands(DevCluster cluster) {
    this.cluster = cluster;
    this.changes = new DevAdminOperations(cluster);
    this.tables = new DevStatusTables(cluster);
  }

  @Override
  public List<Command> commands() {
    return COMMANDS;
  }

  @Override
  public Table run(String name, List<String> arguments) {
    return switch (name) {
      case "\\regions" -> with(name, arguments, 0, tables::regions);
      case "\\nodes" -> with(name, arguments, 0, tables::nodes);
      case "\\shards" -> with(name, arguments, 0, tables::shards);
      case "\\leader" ->
          with(name, arguments, 2, () -> leader(shard(arguments.get(0)), node(arguments.get(1))));
      case "\\pin" ->
          with(name, arguments, 2, () -> pin(shard(arguments.get(0)), arguments.get(1)));
      case "\\add" -> with(name, arguments, 1, () -> changes.add(arguments.get(0)));
      case "\\move" ->
          with(
              name,
              arguments,
              3,
              () ->
                  changes.move(
                      shard(arguments.get(0)), node(arguments.get(1)), node(arguments.get(2))));
      case "\\drain" -> with(name, arguments, 1, () -> changes.drain(node(arguments.get(0))));
      case "\\split" ->
          with(name, arguments, 2, () -> changes.split(shard(arguments.get(0)), arguments.get(1)));
      case "\\merge" ->
          with(
              name,
              arguments,
              2,
              () -> changes.merge(shard(arguments.get(0)), shard(arguments.get(1))));
      case "\\policy" ->
          with(name, arguments, 2, () -> changes.policy(arguments.get(0), arguments.get(1)));
      case "\\workload" ->
          with(
              name,
              arguments,
              Math.max(2, arguments.size()),
              () ->
                  startWorkload(
                      node(arguments.getFirst()), arguments.subList(1, arguments.size())));
      case "\\gaps" -> with(name, arguments, 0, this::gaps);
      case "\\kill" -> with(name, arguments, 1, () -> kill(node(arguments.get(0))));
      case "\\restart" -> with(name, arguments, 1, () -> restart(node(arguments.get(0))));
      case "\\pause" -> with(name, arguments, 1, () -> pause(node(arguments.get(0)), true));
      case "\\resume" -> with(name, arguments, 1, () -> pause(node(arguments.get(0)), false));
      case "\\partition" ->
          with(name, arguments, 2, () -> partition(arguments.get(0), arguments.get(1)));
      case "\\lie" -> with(name, arguments, 2, () -> lie(node(arguments.get(0)), arguments.get(1)));
      case "\\heal" -> with(name, arguments, 0, this::heal);
      case "\\clock" ->
          with(name, arguments, 2, () -> clock(node(arguments.get(0)), arguments.get(1)));
      default -> throw usage("there is no command " + name);
    };
  }

  private interface Action {
    Table run();
  }

  private static Table with(String name, List<String> arguments, int count, Action action) {
    if (arguments.size() != count) {
      Optional<Command> command = COMMANDS.stream().filter(c -> c.name().equals(name)).findFirst();
      throw usage("usage: " + command.map(Command::usage).orElse(name));
    }
    return action.run();
  }

  @Override
  public List<String> choices(String name, List<String> argumentsSoFar) {
    Stream<String> nodes = cluster.members().stream().map(member -> member.id().toString());
    return switch (name) {
      case "\\kill", "\\restart", "\\pause", "\\resume", "\\clock", "\\drain", "\\workload" ->
          argumentsSoFar.isEmpty() ? nodes.toList() : List.of();
      case "\\partition" -> Stream.concat(nodes, regions().stream().map(RegionId::name)).toList();
      case "\\lie" -> argumentsSoFar.isEmpty() ? nodes.toList() : List.of("garbage", "off");
      case "\\policy" ->
          argumentsSoFar.size() == 1 ? List.of(Policy.LEADER, Policy.LEADERLESS) : List.of();
      case "\\add" -> regions().stream().map(RegionId::name).toList();
      case "\\split", "\\merge" -> shards().stream().map(shard -> shard.id().toString()).toList();
      case "\\leader", "\\pin", "\\move" ->
          argumentsSoFar.isEmpty()
              ? shards().stream().map(shard -> shard.id().toString()).toList()
              : nodes.toList();
      default -> List.of();
    };
  }

  // ---- command implementations

  private Table leader(ShardId shard, NodeId node) {
    if (cluster.node(node).isEmpty()) {
      throw failed(node + " is down: \\restart it first");
    }
    if (!replicas(shard).contains(node)) {
      throw failed(node + " has no replica of " + shard + ": it has " + replicas(shard));
    }
    long begun = System.nanoTime();
    while (!cluster.leader(shard).equals(Optional.of(node))) {
      if (System.nanoTime() - begun > TimeUnit.MILLISECONDS.toNanos(LEADER_MILLIS_MAX)) {
        throw failed(
            cluster
                .leader(shard)
                .map(other -> other + " still leads " + shard + "; is " + node + " cut off?")
                .orElse("no leader for " + shard + ": a majority of its replicas must be up"));
      }
      cluster.transferLeader(shard, node);
      pauseFor(POLL_MILLIS * 10);
    }
    return Table.line(
        "%s leads %s, after %d ms".formatted(node, shard, (System.nanoTime() - begun) / 1_000_000));
  }

  private Table pin(ShardId shard, String text) {
    Optional<NodeId> node = text.equals("none") ? Optional.empty() : Optional.of(node(text));
    cluster
        .pinLeader(shard, node)
        .ifPresent(
            why -> {
              throw failed(why);
            });
    return Table.line(
        node.map(n -> n + " is pinned as leader of " + shard + " until the cluster stops")
            .orElse("the leader of " + shard + " is no longer pinned"));
  }

  static void pauseFor(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw failed("interrupted");
    }
  }

  private Table startWorkload(NodeId node, List<String> texts) {
    List<Key> prefixes;
    try {
      prefixes = texts.stream().map(KeyText::parse).toList();
    } catch (IllegalArgumentException malformed) {
      throw usage(String.valueOf(malformed.getMessage()));
    }
    Cluster.Member member =
        cluster.members().stream()
            .filter(any -> any.id().equals(node) && cluster.node(node).isPresent())
            .findFirst()
            .orElseThrow(() -> failed(node + " is down"));
    workload.ifPresent(PrefixWorkload::stop);
    try {
      Options options = Options.defaults().withRegion(member.region().name());
      var started =
          new PrefixWorkload(
              Meridian.connect(Banner.uri(cluster, member.address().toString()), options),
              prefixes);
      workload = Optional.of(started);
      started.start();
    } catch (MeridianException unreachable) {
      throw failed(String.valueOf(unreachable.getMessage()));
    }
    List<List<String>> rows = new ArrayList<>();
    for (Key prefix : prefixes) {
      ShardId shard = cluster.map().shardMap().owner(prefix).id();
      rows.add(
          List.of(
              prefix.toString(),
              shard.toString(),
              cluster.leader(shard).map(NodeId::toString).orElse("none")));
    }
    return Table.of(List.of("writing to", "shard", "leader"), rows);
  }

  private Table gaps() {
    return workload
        .filter(PrefixWorkload::isRunning)
        .orElseThrow(() -> failed("no workload is running: start one with \\workload"))
        .finish();
  }

  private Table kill(NodeId node) {
    if (cluster.node(node).isPresent()) {
      workload.ifPresent(PrefixWorkload::markKill);
    }
    if (!cluster.kill(node)) {
      throw failed(node + " is down already");
    }
    return Table.line(node + " is down; \\restart " + node + " brings it back from its files");
  }

  private Table restart(NodeId node) {
    long begun = System.nanoTime();
    try {
      if (!cluster.restart(node)) {
        throw failed(node + " is up: \\kill it first");
      }
    } catch (IOException | StoreUnusable failure) {
      throw new ShellError(ExitCode.IO, String.valueOf(failure.getMessage()));
    }
    return Table.line(
        "%s is up again, after %d ms".formatted(node, (System.nanoTime() - begun) / 1_000_000));
  }

  private Table pause(NodeId node, boolean pause) {
    var running = cluster.node(node).orElseThrow(() -> failed(node + " is down"));
    if (pause) {
      running.server().driver().pause();
    } else {
      running.server().driver().resume();
    }
    return Table.line(node + (pause ? " is paused; \\resume continues it" : " goes on"));
  }

  private Table partition(String one, String other) {
    List<NodeId> left = nodes(one);
    List<NodeId> right = nodes(other);
    if (left.stream().anyMatch(right::contains)) {
      throw usage("'" + one + "' and '" + other + "' have a node in common");
    }
    left.forEach(a -> right.forEach(b -> cluster.wan().partition(a, b)));
    return Table.line(left + " and " + right + " cannot reach each other; \\heal ends it");
  }

  private Table lie(NodeId node, String mode) {
    boolean lies = mode.equals("garbage");
    if (!lies && !mode.equals("off")) {
      throw usage("expected garbage or off, but got '" + mode + "'");
    }
    cluster.node(node).orElseThrow(() -> failed(node + " is down")).garbleShares(lies);
    return Table.line(node + " sends " + (lies ? "garbage" : "correct shares") + " to learners");
  }

  private Table heal() {
    cluster.wan().heal();
    return Table.line("all running nodes can reach each other");
  }

  private Table clock(NodeId node, String offset) {
    Duration size =
        Durations.parse(offset.replaceFirst("^[+-]", ""))
            .filter(any -> any.compareTo(OFFSET_MAX) <= 0)
            .orElseThrow(
                () -> usage("'" + offset + "' is not an offset: expected +500ms, -2s or 0ms"));
    long millis = offset.startsWith("-") ? -size.toMillis() : size.toMillis();
    cluster.setClockOffset(node, millis);
    return Table.line("the clock of %s is offset by %+d ms".formatted(node, millis));
  }

  // ---- argument parsing

  private List<ShardMap.Shard> shards() {
    return cluster.layout().shards();
  }

  private List<RegionId> regions() {
    return cluster.members().stream().map(Cluster.Member::region).distinct().toList();
  }

  private List<NodeId> replicas(ShardId id) {
    return shards().stream()
        .filter(shard -> shard.id().equals(id))
        .flatMap(shard -> shard.replicas().stream())
        .toList();
  }

  private NodeId node(String text) {
    OptionalLong number = numbered("n", text);
    return cluster.members().stream()
        .map(Cluster.Member::id)
        .filter(id -> number.isPresent() && id.number() == number.getAsLong())
        .findFirst()
        .orElseThrow(() -> usage("there is no node '" + text + "'; \\nodes shows them"));
  }

  /// Parses a node name, or a region name that selects all nodes of the region.
  private List<NodeId> nodes(String text) {
    List<NodeId> there = new ArrayList<>();
    for (Cluster.Member member : cluster.members()) {
      if (member.region().name().equals(text)) {
        there.add(member.id());
      }
    }
    return there.isEmpty() ? List.of(node(text)) : there;
  }

  private ShardId shard(String text) {
    OptionalLong number = numbered("s", text);
    return shards().stream()
        .map(ShardMap.Shard::id)
        .filter(id -> number.isPresent() && id.number() == number.getAsLong())
        .findFirst()
        .orElseThrow(() -> usage("there is no shard '" + text + "'; \\shards shows them"));
  }

  private static OptionalLong numbered(String prefix, String text) {
    String small = text.toLowerCase(Locale.ROOT);
    String digits = small.startsWith(prefix) ? small.substring(1) : small;
    return digits.matches("\\d{1,9}")
        ? OptionalLong.of(Long.parseLong(digits))
        : OptionalLong.empty();
  }

  private static ShellError usage(String message) {
    return new ShellError(ExitCode.USAGE, message);
  }

  private static ShellError failed(String message) {
    return new ShellError(ExitCode.FAILED, message);
  }
}
