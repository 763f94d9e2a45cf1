package meridian.cli.admin;

import java.time.Duration;
import java.util.List;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.RebuildPlan;
import meridian.admin.Routes;
import meridian.config.MapFile;
import meridian.directory.MapText;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `admin rebuild`: a recovery of one shard.
@Command(
    name = "rebuild",
    description = {
      "Recovers one shard that has permanently lost its majority.",
      "Without --force-data-loss it only shows what may be lost.",
      "Prefer `admin recover`, which covers all shards and reports the damage.",
      "",
      "  meridian admin rebuild s3 --force-data-loss --at localhost:8101"
    },
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class RebuildCommand extends ShardCommands.BackgroundChange {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Parameters(paramLabel = "SHARD", description = "The shard, such as s3.")
  private String shard = "";

  @Option(
      names = "--force-data-loss",
      description =
          "Carry out the rebuild, and give up the commits that only the lost replicas" + " had.")
  private boolean isForced;

  @Option(
      names = "--clients-stopped",
      description = "Has no effect. Clients need not be stopped for a rebuild.")
  @SuppressWarnings("unused") // Released scripts pass it.
  private boolean areClientsStopped;

  @Mixin private LostServerCheck lostServers = new LostServerCheck();

  @Override
  void run() throws AdminException, InterruptedException {
    String name = MapFile.shard(shard).toString();
    RebuildPlan plan = send(Routes.REBUILD, new ClusterRequest.Rebuild(name, true, false));
    lostServers.require(names(plan.lost()), List.of(), admin, at);
    String loss = loss(name, plan);
    if (!isForced && !isDry) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT, loss + ". To proceed, add --force-data-loss");
    }
    spec.commandLine().getErr().println(loss);
    RebuildPlan done = new PatientRequest(spec, TIMEOUT).send(() -> attempt(name, plan));
    if (!names(plan.lost()).containsAll(names(done.lost()))) {
      warn("the servers have changed meanwhile: " + loss(name, done));
    }
    if (!done.awaited().isEmpty()) {
      warn("clients are refused until you have also rebuilt " + String.join(", ", done.awaited()));
    }
    boolean isDone =
        await(
            "rebuilding " + name,
            map ->
                map.shard(name)
                    .filter(now -> now.configuration() >= done.configuration() && now.isLed())
                    .isPresent());
    printResult(
        "%s %s on %s alone, and regains its replicas as servers join"
            .formatted(name, isDone ? "now runs" : "will run", done.left()));
  }

  /// The server plans again for each request, and would fence a server that has fallen silent since
  /// the operator's check.
  private RebuildPlan attempt(String name, RebuildPlan agreed)
      throws AdminException, InterruptedException {
    RebuildPlan current = send(Routes.REBUILD, new ClusterRequest.Rebuild(name, true, false));
    if (!names(agreed.lost()).containsAll(names(current.lost()))) {
      throw new AdminException(
          ErrorReason.INVALID_ARGUMENT,
          "the absent servers are now %s: start them, or run this command again for a new plan"
              .formatted(current.lost()));
    }
    return isDry ? current : send(Routes.REBUILD, new ClusterRequest.Rebuild(name, false, false));
  }

  private static List<String> names(String servers) {
    return servers.isEmpty() ? List.of() : List.of(servers.split("[, ]+", -1));
  }

  private static String loss(String name, RebuildPlan plan) {
    String shard = "%s (%s)".formatted(name, MapText.readable(plan.keys()));
    String others =
        "Only the replicas on %s are kept, and any others are erased".formatted(plan.left());
    return plan.lost().isEmpty()
        ? "%s loses the commits that only lost or damaged replicas had, and so may show half of a transaction. %s"
            .formatted(shard, others)
        : ("%s loses the commits that only %s had, and so may show half of a"
                + " transaction. Those servers are fenced permanently. %s")
            .formatted(shard, plan.lost(), others);
  }

  private void warn(String what) {
    spec.commandLine().getErr().println("warning: " + what);
  }
}
