package meridian.cli.admin;

import io.vertx.core.json.JsonArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import meridian.admin.AdminException;
import meridian.admin.ClusterRequest;
import meridian.admin.MapView;
import meridian.admin.MigrationPlan;
import meridian.admin.RecordJson;
import meridian.admin.Routes;
import meridian.config.LiveClockSettings;
import meridian.config.MapFile;
import meridian.directory.MapJson;
import meridian.directory.Policy;
import meridian.directory.PolicyChange;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.model.Key;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that split, merge and place shards. Each is safe to repeat.
final class ShardCommands {
  static final String KEY =
      "A text, 0x and hexadecimal digits, or a tuple such as (\"order\", 42).";

  private ShardCommands() {}

  /// A command whose change the cluster completes in the background.
  abstract static class BackgroundChange extends ClusterCommand {
    private static final long POLL_MILLIS = 200;
    private static final int POLLS_PER_LINE = 50;

    @Option(names = "--dry-run", description = DRY_RUN)
    boolean isDry;

    @Option(names = "--no-wait", description = "Do not wait for completion.")
    private boolean skipsWait;

    /// Polls the map until the condition holds. Returns false if the options disable waiting.
    boolean await(String what, Predicate<MapView> isDone)
        throws AdminException, InterruptedException {
      return until(what, () -> isDone.test(map()));
    }

    interface Condition {
      boolean holds() throws AdminException, InterruptedException;
    }

    /// Like [#await], for a condition outside the map.
    boolean until(String what, Condition isDone) throws AdminException, InterruptedException {
      if (isDry || skipsWait) {
        return false;
      }
      for (int poll = 1; !isDone.holds(); poll++) {
        if (poll % POLLS_PER_LINE == 0) {
          spec.commandLine()
              .getErr()
              .println("%s: under way for %d s".formatted(what, poll * POLL_MILLIS / 1_000));
        }
        Thread.sleep(POLL_MILLIS);
      }
      return true;
    }

    void migrate(MigrationPlan answer) throws AdminException, InterruptedException {
      String planned = withRange(answer.planned());
      boolean isDone = awaitMigration(answer);
      if (isDone && isWithdrawn(answer) && !planned.equals(MigrationPlan.NOTHING)) {
        throw new AdminException(
            ErrorReason.CONFLICT,
            planned
                + ": withdrawn, because an operator cancelled it or the copy stalled."
                + " `meridian admin events` shows which; check the disks before you try again");
      }
      printResult(isDone ? planned + ": done" : planned);
    }

    /// Waits for the end of the migration that a server has announced.
    boolean awaitMigration(MigrationPlan answer) throws AdminException, InterruptedException {
      return await(
          withRange(answer.planned()),
          map -> map.migrations() >= answer.number() && !map.isMerging());
    }

    boolean isWithdrawn(MigrationPlan answer) throws AdminException, InterruptedException {
      return map().withdrawals().contains(answer.number());
    }
  }

  @Command(
      name = "split",
      description = {
        "Splits a shard at a key, online.",
        "",
        "  meridian admin split s3 m --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Split extends BackgroundChange {
    @Parameters(index = "0", paramLabel = "SHARD", description = "The shard, such as s3.")
    private String shard = "";

    @Parameters(index = "1", paramLabel = "KEY", description = KEY)
    private String key = "";

    @Override
    void run() throws AdminException, InterruptedException {
      migrate(
          send(
              Routes.SPLIT,
              new ClusterRequest.Split(
                  MapFile.shard(shard).toString(), MapJson.hex(parseKey(key)), isDry)));
    }
  }

  @Command(
      name = "cancel-split",
      description = {
        "Cancels the current split or merge. The keys stay on their shard, and the copy is erased.",
        "It fails if the keys have already moved.",
        "",
        "  meridian admin cancel-split --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class CancelSplit extends BackgroundChange {
    @Override
    void run() throws AdminException, InterruptedException {
      MigrationPlan answer = send(Routes.CANCEL_SPLIT, new ClusterRequest.CancelSplit(isDry));
      String planned = withRange(answer.planned());
      boolean hasEnded = awaitMigration(answer);
      if (hasEnded && !isWithdrawn(answer)) {
        throw new AdminException(
            ErrorReason.CONFLICT, planned + ": done before it could be cancelled");
      }
      printResult(planned + (hasEnded ? ": cancelled" : ": to be cancelled"));
    }
  }

  @Command(
      name = "merge",
      description = {
        "Merges two adjacent shards, online. The result may have a new number.",
        "",
        "  meridian admin merge s3 s9 --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Merge extends BackgroundChange {
    @Parameters(index = "0", paramLabel = "SHARD", description = "The shard, such as s3.")
    private String shard = "";

    @Parameters(
        index = "1",
        paramLabel = "NEIGHBOUR",
        description = "The shard whose keys directly precede or follow those of SHARD.")
    private String other = "";

    @Override
    void run() throws AdminException, InterruptedException {
      migrate(
          send(
              Routes.MERGE,
              new ClusterRequest.Merge(
                  MapFile.shard(shard).toString(), MapFile.shard(other).toString(), isDry)));
    }
  }

  @Command(
      name = "policy",
      description = {
        "Sets the placement or commit mode of a key prefix, or lists the policies.",
        "The longest prefix applies; '' stands for all keys and the directory.",
        "",
        "  meridian admin policy eu/ --regions belgium,frankfurt,london --survive region"
            + " --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Policies extends BackgroundChange {
    private static final String REGION = "region";
    private static final String NODE = "node";

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = KEY)
    private Optional<String> prefix = Optional.empty();

    @Option(
        names = "--regions",
        split = ",",
        paramLabel = "NAME",
        description = "Keep the replicas of these keys only in these regions (default: any).")
    private List<String> regions = new ArrayList<>();

    @Option(
        names = "--replicas",
        paramLabel = "N",
        description = "The number of replicas of these keys (default: 3).")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
        names = "--survive",
        paramLabel = "node|region",
        description =
            "Whether the keys must stay available after the loss of one node, or of a whole"
                + " region (default: node).")
    private Optional<String> survive = Optional.empty();

    @Option(
        names = "--leader-region",
        paramLabel = "NAME",
        description =
            "Keep the leaders of these keys in this region (default: any). Without"
                + " --regions, --replicas and --survive, the placement stays as it is.")
    private Optional<String> leaderRegion = Optional.empty();

    @Option(
        names = "--commit",
        paramLabel = "leader|leaderless",
        description =
            "Whether commits go through the shard's leader, or continue without one"
                + " (default: unchanged). Without --regions, --replicas and --survive, the"
                + " placement stays as it is.")
    private Optional<String> commit = Optional.empty();

    @Option(names = "--remove", description = "Remove the policy without moving replicas.")
    private boolean removes;

    @Override
    void run() throws AdminException, InterruptedException {
      boolean places = !regions.isEmpty() || replicas.isPresent() || survive.isPresent();
      boolean sets = places || commit.isPresent() || leaderRegion.isPresent();
      boolean isLeaderless = commit.map(PolicyChange::parseCommitMode).orElse(false);
      if (prefix.isEmpty() && !sets && !removes) {
        list();
        return;
      }
      if (prefix.isEmpty() || sets == removes) {
        throw new IllegalArgumentException(
            "expected a prefix, and either --remove or some of --regions, --replicas, --survive, --leader-region and --commit");
      }
      if (!List.of(NODE, REGION).contains(survive.orElse(NODE))) {
        throw new IllegalArgumentException("--survive expects node or region");
      }
      Key key = parseKey(prefix.get());
      send(
          Routes.POLICY,
          new ClusterRequest.SetPolicy(
              MapJson.hex(key),
              regions,
              places ? Optional.of(replicas.orElse(3)) : Optional.empty(),
              places ? Optional.of(survive.equals(Optional.of(REGION))) : Optional.empty(),
              commit,
              leaderRegion,
              removes,
              isDry));
      if (isLeaderless && map().policies().stream().anyMatch(policy -> policy.commit().isEmpty())) {
        throw new IllegalArgumentException(
            "this server's release ignores --commit, and sets only the placement: upgrade all servers");
      }
      String what = "the policy for " + (key.size() == 0 ? "all keys" : key);
      boolean isMet = sets && await(what, map -> !map.unmetPolicies().contains(MapJson.hex(key)));
      printResult(
          what
              + (isDry ? " can be " : " is ")
              + (removes ? "removed" : isMet || isDry ? "met" : "set"));
    }

    private void list() throws AdminException, InterruptedException {
      MapView map = map();
      List<List<String>> table =
          new ArrayList<>(
              List.of(
                  List.of("prefix", "regions", "replicas", "survives", "met", "commit", "leader")));
      JsonArray json = new JsonArray();
      for (MapView.Placement policy : map.policies()) {
        boolean isMet = !map.unmetPolicies().contains(policy.prefix());
        json.add(RecordJson.write(policy).put("met", isMet));
        table.add(
            List.of(
                MapJson.key(policy.prefix()).toString(),
                policy.regions().isEmpty() ? "any" : String.join(" ", policy.regions()),
                String.valueOf(policy.replicas()),
                policy.survivesRegion() ? REGION : policy.replicas() > 1 ? NODE : "none",
                isMet ? "yes" : "not yet",
                policy.commit().orElse(Policy.LEADER),
                policy.leaderRegion().orElse("any")));
      }
      show(json.encodePrettily(), table);
    }
  }

  @Command(
      name = "settings",
      description = {
        "Shows or permanently overrides the cluster file's leader and clock settings.",
        "",
        "  meridian admin settings leaders.follow-load=true leaders.pin.s1=n2 --at localhost:8101",
        "  meridian admin settings clocks.bound=10ms clocks.prefer=reads --at localhost:8101",
        "  meridian admin settings clocks.bound=none --at localhost:8101"
      },
      mixinStandardHelpOptions = true,
      exitCodeOnInvalidInput = ExitCode.USAGE)
  static final class Settings extends BackgroundChange {
    @Parameters(
        paramLabel = "NAME=VALUE",
        description =
            "A setting to change: leaders.follow-load, leaders.gather, leaders.pin.SHARD,"
                + " clocks.bound, clocks.prefer, clocks.ahead or shards.allow-dormancy. Without"
                + " any, the command shows the overrides that are in force.")
    private List<String> settings = new ArrayList<>();

    @Override
    void run() throws AdminException, InterruptedException {
      SortedMap<String, String> answer =
          send(Routes.SETTINGS, new ClusterRequest.Settings(settings, isDry));
      boolean hasWaited =
          !settings.isEmpty()
              && answer.containsKey(LiveClockSettings.CHANGING)
              && until(
                  "applying the clock settings",
                  () -> !inForce().containsKey(LiveClockSettings.CHANGING));
      SortedMap<String, String> all = hasWaited ? inForce() : answer;
      show(
          RecordJson.pretty(all),
          all.entrySet().stream().map(each -> List.of(each.getKey(), each.getValue())).toList());
    }

    private SortedMap<String, String> inForce() throws AdminException, InterruptedException {
      return send(Routes.SETTINGS, new ClusterRequest.Settings(List.of(), false));
    }
  }
}
