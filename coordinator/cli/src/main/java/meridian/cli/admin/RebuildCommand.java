package meridian.cli.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.MapView;
import meridian.admin.RebuildPlan;
import meridian.admin.Routes;
import meridian.admin.client.AdminClient;
import meridian.config.MapFile;
import meridian.directory.MapText;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.ShardId;
import meridian.net.HostPort;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `admin rebuild`. It asks the survivors first, because a rebuild cannot be undone.
@Command(
    name = "rebuild",
    description = {
      "Rebuilds a shard from its surviving replicas after the permanent loss of a majority.",
      "Without --force-data-loss it only shows what may be lost.",
      "Prefer `admin recover`, which also fences the lost servers and reports the damage.",
      "",
      "  meridian admin rebuild s3 --force-data-loss --at localhost:8101"
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class RebuildCommand extends ShardCommands.BackgroundChange {
  @Parameters(paramLabel = "SHARD", description = "For example, s3.")
  private String shard = "";

  @Option(names = "--force-data-loss", description = "Discard data that only lost replicas had.")
  private boolean isForced;

  @Option(
      names = "--clients-stopped",
      description =
          "Confirm that all clients are stopped and all SQL connections closed. Required during an upgrade from 0.3.0, or beside a coordinator of that release.")
  private boolean areClientsStopped;

  @Mixin private LostServerCheck lostServers = new LostServerCheck();

  @Override
  void run() throws AdminException, InterruptedException {
    String name = MapFile.shard(shard).toString();
    RebuildPlan plan =
        send(Routes.REBUILD, new ClusterRequest.Rebuild(name, true, isForced && !isDry));
    lostServers.require(names(plan.lost()), admin, at);
    List<RebuildPlan> answers = askSurvivors(name, plan);
    checkSurvivors(name, answers);
    if (!MapFile.shard(shard).equals(ShardId.DIRECTORY)) {
      checkClients(answers);
    }
    String loss = loss(name, plan);
    if (!isForced && !isDry) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT, loss + ". To proceed, add --force-data-loss");
    }
    spec.commandLine().getErr().println(loss);
    // Report the executed plan if it differs: a server may have stopped or started since the
    // first plan.
    RebuildPlan done = send(Routes.REBUILD, new ClusterRequest.Rebuild(name, isDry, false));
    if (!loss(name, done).equals(loss)) {
      warn("the servers have changed meanwhile: " + loss(name, done));
    }
    boolean isDone =
        await(
            "rebuilding " + name,
            map ->
                map.shard(name)
                    .filter(
                        now ->
                            now.configuration() >= done.configuration() && now.isLed().orElse(true))
                    .isPresent());
    printResult(
        "%s %s on %s alone: give it more replicas with `meridian admin replicas`"
            .formatted(name, isDone ? "now runs" : "will run", done.left()));
  }

  private static List<String> names(String servers) {
    return servers.isEmpty() ? List.of() : List.of(servers.split("[, ]+", -1));
  }

  private static String loss(String name, RebuildPlan plan) {
    String shard = "%s (%s)".formatted(name, MapText.readable(plan.keys()));
    String others =
        "Only the replicas on %s are kept, and any others are erased".formatted(plan.left());
    return plan.lost().isEmpty()
        ? "%s loses the commits that only damaged replicas had, and so may show half of a transaction. %s"
            .formatted(shard, others)
        : ("%s loses the commits that only %s had, and so may show half of a"
                + " transaction. Those servers must never start with their disks again. %s")
            .formatted(shard, plan.lost(), others);
  }

  /// Returns the plan and each survivor's own. Only a survivor knows whether its replica is usable.
  private List<RebuildPlan> askSurvivors(String name, RebuildPlan plan)
      throws AdminException, InterruptedException {
    List<String> survivors = names(plan.left());
    List<RebuildPlan> answers = new ArrayList<>(List.of(plan));
    for (MapView.Node node : map().nodes()) {
      if (survivors.contains(node.node())) {
        askSurvivor(name, node).ifPresent(answers::add);
      }
    }
    return answers;
  }

  private static void checkSurvivors(String name, List<RebuildPlan> answers) throws AdminException {
    for (RebuildPlan answer : answers) {
      if (answer.obstacle().isPresent()) {
        throw new AdminException(ErrorReason.INVALID_ARGUMENT, answer.obstacle().get());
      }
    }
    if (answers.stream().anyMatch(RebuildPlan::lacksMigratedKeys)) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT,
          name
              + " got keys in a split or merge that a survivor had not finished copying."
              + " Any of those keys may be lost, however old: use `meridian admin recover`");
    }
  }

  /// Refuses a rebuild beside clients that it cannot protect (rule N43). A command that changes
  /// nothing only warns, so that it still shows the loss.
  private void checkClients(List<RebuildPlan> answers) throws AdminException {
    Optional<String> hazard = hazardToClients(answers);
    if (hazard.isPresent() && !areClientsStopped) {
      String refusal =
          hazard.get()
              + ". Alternatively stop all clients, close every SQL connection, and add --clients-stopped";
      if (isForced && !isDry) {
        throw new AdminException(ErrorReason.INVALID_ARGUMENT, refusal);
      }
      warn(refusal);
    } else if (!areClientsStopped) {
      warn(
          "drivers and gateways of release 0.3.0 can damage data after a rebuild. If any is running, close every SQL connection first");
    }
    warn(
        "HTTP and gRPC request ids may need firstEpoch for the next hour: see `meridian admin recover`");
  }

  /// Returns why clients are unprotected, and the remedy. Coordinators come first, because an
  /// outdated one at `--at` also answers that the upgrade is unfinished.
  private static Optional<String> hazardToClients(List<RebuildPlan> answers) {
    String risk = "so clients could read part of a lost transaction, or apply one twice";
    List<String> outdated =
        answers.stream()
            .flatMap(answer -> answer.outdatedCoordinators().stream())
            .distinct()
            .toList();
    if (!outdated.isEmpty()) {
      return Optional.of(
          "standalone coordinators of release 0.3.0 or earlier are connected (%s), %s. Upgrade or stop them"
              .formatted(String.join(", ", outdated), risk));
    }
    return answers.stream().allMatch(RebuildPlan::upgradeFinished)
        ? Optional.empty()
        : Optional.of(
            "the cluster has not finished its upgrade from release 0.3.0, %s. Upgrade the surviving servers, and use `meridian admin recover`"
                .formatted(risk));
  }

  private Optional<RebuildPlan> askSurvivor(String name, MapView.Node node)
      throws InterruptedException {
    String address =
        admin.client(at).peerAddress(new HostPort(node.host(), node.port()).toString());
    try {
      AdminClient client = admin.client(address);
      return Optional.of(
          client.sendTo(
              node.node(),
              Routes.REBUILD,
              new ClusterRequest.Rebuild(name, true, false),
              client.loginHeaders()));
    } catch (AdminException unanswered) {
      warn(
          "%s could not be asked at %s whether its replica is usable and its coordinators are upgraded: run this command with --at set to that server"
              .formatted(node.node(), address));
      return Optional.empty();
    }
  }

  private void warn(String what) {
    spec.commandLine().getErr().println("warning: " + what);
  }
}
