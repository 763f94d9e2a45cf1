package meridian.cli.admin;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import meridian.admin.AdminException;
import meridian.admin.ClusterStatus;
import meridian.admin.HistoryRequest;
import meridian.admin.NodeShards;
import meridian.admin.RecordJson;
import meridian.admin.ReplicaStatus;
import meridian.admin.Routes;
import meridian.admin.client.ServerProbe;
import meridian.config.ShardDescriptions;
import meridian.directory.MapText;
import meridian.exit.ExitCode;
import meridian.model.ErrorReason;
import meridian.storage.tables.ShardSizeScanner;
import meridian.terminal.FormatOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/// `meridian admin status`: shows the cluster's health verdict, and each shard's key range, size,
/// leader and replica lag.
@Command(
    name = "status",
    description = {
      "Shows the cluster's verdict and problems, and each shard's size, leader and lag.",
      "The verdict combines the views of all servers that this machine reaches."
    },
    footerHeading = "%nExample:%n",
    footer = "  meridian admin status --at 127.0.0.1:8101,127.0.0.1:8102 --check",
    mixinStandardHelpOptions = true,
    exitCodeOnInvalidInput = ExitCode.USAGE)
final class StatusCommand implements Callable<Integer> {
  private static final List<String> TITLES =
      List.of("shard", "keys", "stored", "leader", "replicas and their lag");

  @Option(
      names = "--at",
      required = true,
      split = ",",
      paramLabel = "HOST:PORT",
      description = "The health addresses of servers.")
  private List<String> addresses = List.of();

  @Option(
      names = "--check",
      description = "Exit with the verdict: 0 healthy, 1 degraded, 69 unavailable.")
  private boolean check;

  @Mixin private FormatOption format = new FormatOption();
  private Optional<ClusterStatus> status = Optional.empty();

  @Spec private CommandSpec spec;
  @ParentCommand private AdminCommand admin = new AdminCommand();

  /// The servers' reports on one shard.
  private static final class Shard {
    private String keys = "";
    private String stored = "";
    private String leader = "none";
    private long applied;
    private boolean isLeaderless;
    private Optional<String> leaderlessObstacle = Optional.empty();
    private final Map<String, Long> lags = new LinkedHashMap<>();

    /// Adds one replica's report. The leader's shard size takes precedence, since it is the most
    /// recent.
    void add(String node, ReplicaStatus replica) {
      keys = MapText.readable(replica.keys().orElse(""));
      if (stored.isEmpty() || replica.leads()) {
        stored =
            replica
                .storedBytes()
                .map(
                    bytes ->
                        ShardDescriptions.amount(
                            new ShardSizeScanner.Amount(
                                bytes, replica.isAllCounted().orElse(true))))
                .orElse(stored);
      }
      if (replica.leads()) {
        leader = node;
        leaderlessObstacle = replica.leaderlessObstacle();
      } else if (leader.equals("none") && replica.leaderReached()) {
        leader = "n" + replica.leader();
      }
      if (replica.applied() >= applied) {
        applied = replica.applied();
        isLeaderless = replica.leaderless().orElse(false);
      }
      lags.put(node, replica.lag());
    }

    /// Adds what the servers that are not in `--at` have reported.
    void add(ClusterStatus.Shard combined) {
      if (leader.equals("none")) {
        leader = combined.leader().orElse(leader);
      }
      combined.lag().forEach((node, lag) -> lags.merge(node, lag, Math::max));
    }

    List<String> row(int number) {
      return List.of(
          "s" + number,
          keys,
          stored,
          leader
              + leaderlessObstacle
                  .map(reason -> " (leaderless off: " + reason + ")")
                  .orElse(isLeaderless ? " (leaderless)" : ""),
          lags.entrySet().stream()
              .map(lag -> lag.getKey() + ":" + lag.getValue())
              .collect(Collectors.joining(" ")));
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    SortedMap<Integer, Shard> shards = new TreeMap<>();
    var views = new StatusCollector(admin, HistoryRequest.NONE);
    int code = ExitCode.OK;
    Map<String, ServerProbe> probes = new HashMap<>();
    if (addresses.size() > 1) {
      addresses.forEach(address -> probes.put(address, admin.probe(address, Optional.empty())));
    }
    for (String address : addresses) {
      int result =
          FailureReporter.report(
              spec,
              () -> {
                // A request to a silent host would hold up the others for much longer.
                if (probes.containsKey(address)
                    && probes.get(address).await().equals(new ServerProbe.Unreachable(true))) {
                  throw new AdminException(ErrorReason.UNAVAILABLE, address + " does not respond");
                }
                NodeShards node = admin.client(address).send(Routes.SHARDS);
                for (ReplicaStatus replica : node.shards()) {
                  shards
                      .computeIfAbsent(replica.shard(), _ -> new Shard())
                      .add(node.node(), replica);
                }
                addView(views, address);
              });
      code = Math.max(code, result);
    }
    status = views.finish();
    if (!shards.isEmpty() || status.isPresent()) {
      print(shards);
    }
    return check ? status.map(StatusCommand::exitCode).orElse(code) : code;
  }

  /// Fetches a server's view of the cluster. A failure is fatal only with `--check` or JSON output,
  /// since the plain table also works without a login.
  private void addView(StatusCollector views, String address)
      throws AdminException, InterruptedException {
    try {
      views.ask(address);
    } catch (AdminException refused) {
      if (check || format.isJson()) {
        throw refused;
      }
      spec.commandLine().getErr().printf("no verdict from %s: %s%n", address, refused.getMessage());
    }
  }

  private static int exitCode(ClusterStatus status) {
    return switch (status.verdict()) {
      case ClusterStatus.HEALTHY -> ExitCode.OK;
      case ClusterStatus.UNAVAILABLE -> ExitCode.UNAVAILABLE;
      default -> ExitCode.FAILED;
    };
  }

  private void print(SortedMap<Integer, Shard> shards) {
    List<List<String>> rows = new ArrayList<>(List.of(TITLES));
    Map<String, ClusterStatus.Shard> combined =
        status.map(ClusterStatus::shards).orElse(List.of()).stream()
            .collect(Collectors.toMap(ClusterStatus.Shard::shard, shard -> shard));
    shards.forEach(
        (number, shard) -> {
          Optional.ofNullable(combined.get("s" + number)).ifPresent(shard::add);
          rows.add(shard.row(number));
        });
    format.print(
        status.map(RecordJson::pretty).orElse("{}"),
        format.isJson() || format.isCsv()
            ? rows
            : SqlKeyCells.named(rows, () -> admin.client(String.join(",", addresses))),
        spec);
    // Standard output holds only the table, which scripts parse.
    status.ifPresent(known -> StatusTables.printVerdict(known, spec.commandLine().getErr()));
    status
        .flatMap(ClusterStatus::backups)
        .ifPresent(
            backups -> spec.commandLine().getErr().println(StatusTables.newestBackup(backups)));
  }
}
