package meridian.cli.admin;

import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.MapView;
import meridian.admin.MemberOrder;
import meridian.admin.RecordJson;
import meridian.admin.Routes;
import meridian.config.MapFile;
import meridian.directory.ClusterMap.State;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that move replicas. Each is safe to repeat, and resumes from the current state.
final class ReplicaCommands {
  private ReplicaCommands() {}

  /// A command that changes the members of shards, one shard at a time.
  abstract static class Change extends ClusterCommand {
    private static final long POLL_MILLIS = 500;

    /// The number of polls between resends of a membership request. A new leader does not know the
    /// requests sent to its predecessor.
    private static final int POLLS_PER_ORDER = 4;

    private static final int POLLS_PER_LINE = 20;

    @Option(names = "--dry-run", description = DRY_RUN)
    private boolean isDry;

    @Option(
        names = "--no-wait",
        description = "Send the request once and do not wait for completion.")
    private boolean skipsWait;

    /// Returns the request that asks a server to plan the membership changes.
    abstract ClusterRequest.Plan plan();

    /// Runs before the first membership request.
    void begin() throws AdminException, InterruptedException {}

    /// Runs before each membership request.
    ///
    /// @throws AdminException if another command has undone the change
    void checkStillWanted() throws AdminException, InterruptedException {}

    /// Returns the request to continue with after another operation has changed a shard's members;
    /// empty if nothing is left to do.
    ///
    /// @throws AdminException if that operation supersedes this command
    Optional<MemberOrder> replan(MapView.Shard shard) throws AdminException, InterruptedException {
      throw new AdminException(
          ErrorReason.CONFLICT,
          "another operation has moved %s: its replicas are on %s now"
              .formatted(shard.shard(), String.join(" ", shard.members())));
    }

    @Override
    void run() throws AdminException, InterruptedException {
      PrintWriter out = spec.commandLine().getOut();
      List<MemberOrder> orders = send(Routes.PLAN, plan());
      boolean isJson = isJson();
      for (MemberOrder order : orders) {
        if (!isJson) {
          out.println(
              order.shard() + " will have replicas on " + String.join(" ", order.members()));
        }
      }
      if (isDry) {
        if (isJson) {
          out.println(RecordJson.pretty(orders));
        }
        return;
      }
      begin();
      for (MemberOrder order : orders) {
        change(order);
        if (!skipsWait && !isJson) {
          out.println(order.shard() + ": done");
        }
        out.flush();
      }
      if (isJson) {
        out.println(RecordJson.pretty(orders));
      } else if (orders.isEmpty()) {
        out.println("there is nothing to do");
      }
    }

    private void change(MemberOrder planned) throws AdminException, InterruptedException {
      Optional<MemberOrder> open = skipsWait ? Optional.of(planned) : remaining(planned);
      for (int poll = 0; open.isPresent(); poll++) {
        MemberOrder order = open.get();
        if (poll % POLLS_PER_ORDER == 0) {
          checkStillWanted();
          send(Routes.MEMBERS, order.request(poll == 0));
        }
        if (poll > 0 && poll % POLLS_PER_LINE == 0) {
          // Progress goes to standard error, because scripts read the output.
          spec.commandLine()
              .getErr()
              .println("%s: copying for %d s".formatted(order.shard(), poll * POLL_MILLIS / 1_000));
        }
        Thread.sleep(skipsWait ? 0 : POLL_MILLIS);
        open = skipsWait ? Optional.empty() : remaining(order);
      }
    }

    /// Returns the request that is still open; empty if the shard has completed the change, or no
    /// longer exists.
    private Optional<MemberOrder> remaining(MemberOrder order)
        throws AdminException, InterruptedException {
      Optional<MapView.Shard> found = map().shard(order.shard());
      if (found.isEmpty()) {
        return Optional.empty(); // The shard has been merged away.
      }
      MapView.Shard shard = found.get();
      if (shard.configuration() <= order.present()) {
        return Optional.of(order);
      }
      return shard.members().equals(order.members()) ? Optional.empty() : replan(shard);
    }
  }

  /// A command that sets the state of a server.
  abstract static class SetState extends ClusterCommand {
    private final State state;

    @Parameters(paramLabel = "NODE", description = "The server, such as n2.")
    private String node = "";

    SetState(State state) {
      this.state = state;
    }

    @Override
    void run() throws AdminException, InterruptedException {
      printResult(
          send(
              Routes.STATE,
              new ClusterRequest.NodeState(
                  MapFile.node(node).toString(), state.name(), isForced())));
    }

    boolean isForced() {
      return false;
    }
  }

  @Command(
      name = "move",
      description = {
        "Moves a replica of a shard from one server to another, online.",
        "",
        "  meridian admin move s3 n2 n4 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Move extends Change {
    @Parameters(index = "0", paramLabel = "SHARD", description = "The shard, such as s3.")
    private String shard = "";

    @Parameters(
        index = "1",
        paramLabel = "FROM",
        description = "The server that gives up its replica, such as n2.")
    private String from = "";

    @Parameters(
        index = "2",
        paramLabel = "TO",
        description = "The server that receives the replica, such as n4.")
    private String to = "";

    @Override
    ClusterRequest.Plan plan() {
      return ClusterRequest.Plan.move(MapFile.shard(shard), MapFile.node(from), MapFile.node(to));
    }
  }

  @Command(
      name = "replace",
      description = {
        "Moves all replicas of a failed or departing server to another.",
        "If the failed server returns, it erases its replicas."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Replace extends Change {
    @Parameters(
        index = "0",
        paramLabel = "GONE",
        description = "The server that has failed or is leaving, such as n3.")
    private String gone = "";

    @Parameters(
        index = "1",
        paramLabel = "BY",
        description = "The server that takes over its replicas, such as n5.")
    private String by = "";

    @Override
    ClusterRequest.Plan plan() {
      return ClusterRequest.Plan.replace(MapFile.node(gone), MapFile.node(by));
    }
  }

  @Command(
      name = "drain",
      description = {
        "Moves all replicas of a server to the servers with the fewest replicas.",
        "The server receives no new replicas. Finish with `retire`, or revert with `undrain`.",
        "",
        "  meridian admin drain n2 --at localhost:8101",
        "  meridian admin drain --region belgium --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Drain extends Change {
    @Parameters(arity = "0..1", paramLabel = "NODE", description = "The server, such as n2.")
    private Optional<String> node = Optional.empty();

    @Option(
        names = "--region",
        paramLabel = "NAME",
        description = "Drain all servers of this region instead of one server.")
    private Optional<String> region = Optional.empty();

    /// The servers that this command has seen draining. If the polled map shows a server in
    /// service, the map may just predate the drain. The command therefore concludes that the drain
    /// was undone only if the server is in this set.
    private final Set<String> seenDraining = new HashSet<>();

    @Override
    ClusterRequest.Plan plan() {
      if (node.isPresent() == region.isPresent()) {
        throw new IllegalArgumentException("expected a server, such as n2, or --region");
      }
      return node.isPresent()
          ? ClusterRequest.Plan.drain(MapFile.node(node.get()))
          : ClusterRequest.Plan.drainRegion(region.orElseThrow());
    }

    @Override
    void begin() throws AdminException, InterruptedException {
      seenDraining.clear();
      for (MapView.Node server : servers()) {
        if (server.isInService()) {
          send(
              Routes.STATE,
              new ClusterRequest.NodeState(server.node(), State.DRAINING.name(), false));
        }
      }
    }

    @Override
    void checkStillWanted() throws AdminException, InterruptedException {
      for (MapView.Node server : servers()) {
        String name = server.node();
        if (!server.isInService()) {
          seenDraining.add(name);
        } else if (seenDraining.contains(name)) {
          throw new AdminException(
              ErrorReason.CONFLICT,
              "the drain of %s was undone: a move that has begun may still finish".formatted(name));
        }
      }
    }

    /// The rebalancer drains the same servers, and may choose other targets.
    @Override
    Optional<MemberOrder> replan(MapView.Shard shard) throws AdminException, InterruptedException {
      List<String> drained = servers().stream().map(MapView.Node::node).toList();
      boolean hasLeft =
          map().nodes().stream()
                  .filter(any -> shard.members().contains(any.node()))
                  .filter(
                      member ->
                          !drained.contains(member.node())
                              && member.server().filter(drained::contains).isEmpty())
                  .count()
              == shard.members().size();
      return hasLeft
          ? Optional.empty()
          : send(Routes.PLAN, plan()).stream()
              .filter(order -> order.shard().equals(shard.shard()))
              .findFirst();
    }

    private List<MapView.Node> servers() throws AdminException, InterruptedException {
      return map().nodes().stream().filter(this::isSelected).toList();
    }

    private boolean isSelected(MapView.Node server) {
      return node.isPresent()
          ? MapFile.node(server.node()).equals(MapFile.node(node.get()))
          : server.region().equals(region.orElseThrow());
    }
  }

  @Command(
      name = "undrain",
      description = {
        "Lets a draining server keep its replicas, and get new ones.",
        "Replicas that have moved stay where they are.",
        "",
        "  meridian admin undrain n2 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Undrain extends SetState {
    Undrain() {
      super(State.IN);
    }
  }

  @Command(
      name = "cancel",
      description = {
        "Cancels a replica move. The target server erases its incomplete copy.",
        "",
        "  meridian admin cancel s3 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Cancel extends ClusterCommand {
    @Parameters(paramLabel = "SHARD", description = "The shard, such as s3.")
    private String shard = "";

    @Override
    void run() throws AdminException, InterruptedException {
      if (shard.matches("\\d{5,}")) {
        throw new IllegalArgumentException(
            "this command cancels replica moves: for SQL, use `meridian admin cancel-statement "
                + shard
                + "`");
      }
      String name = MapFile.shard(shard).toString();
      MapView.Shard now =
          map().shard(name).orElseThrow(() -> new IllegalArgumentException("there is no " + name));
      send(Routes.MEMBERS, new MemberOrder(name, now.configuration(), now.members()).request(true));
      printResult(name + " stays on " + String.join(" ", now.members()));
    }
  }

  @Command(
      name = "replicas",
      description = "Sets a shard's replica count: an odd number, such as 5.",
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Replicas extends Change {
    private static final int PLANS_MAX = 5;

    @Parameters(index = "0", paramLabel = "SHARD", description = "The shard, such as s3.")
    private String shard = "";

    @Parameters(index = "1", paramLabel = "COUNT", description = "The new number of replicas.")
    private int count;

    @Override
    ClusterRequest.Plan plan() {
      return ClusterRequest.Plan.replicas(MapFile.shard(shard), count);
    }

    /// Runs the change. If it fails because the rebalancer has moved one of the shard's replicas
    /// meanwhile, plans it again; this can happen when servers join after a rebuild. Does not retry
    /// after `admin cancel` or another change of the replica count, since those supersede this
    /// request.
    @Override
    void run() throws AdminException, InterruptedException {
      for (int plans = 1; ; plans++) {
        List<String> before = members();
        try {
          super.run();
          return;
        } catch (AdminException failure) {
          if (failure.reason() != ErrorReason.CONFLICT || plans == PLANS_MAX || !hasMoved(before)) {
            throw failure;
          }
        }
      }
    }

    /// A shard that already has this count gets no order, but may be due to regain more.
    @Override
    void begin() throws AdminException, InterruptedException {
      List<String> members = members();
      if (members.size() == count) {
        send(
            Routes.MEMBERS,
            new ClusterRequest.Members(
                MapFile.shard(shard).toString(), 0, String.join(",", members), false, true));
      }
    }

    private boolean hasMoved(List<String> before) throws AdminException, InterruptedException {
      List<String> now = members();
      return now.size() == before.size() && !now.containsAll(before);
    }

    private List<String> members() throws AdminException, InterruptedException {
      String name = MapFile.shard(shard).toString();
      return map().shard(name).map(MapView.Shard::members).orElse(List.of());
    }
  }

  @Command(
      name = "retire",
      description = {
        "Permanently removes a server that has no replicas.",
        "Stop its process, too. Its number is never used again."
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Retire extends SetState {
    @Option(
        names = "--accept-lost-blocks",
        description = "Retire a stopped server even if it may have the only copy of ledger blocks.")
    private boolean acceptsLostBlocks;

    Retire() {
      super(State.RETIRED);
    }

    @Override
    boolean isForced() {
      return acceptsLostBlocks;
    }
  }
}
