package meridian.server.monitor;

import static meridian.admin.ClusterStatus.DEGRADED;
import static meridian.admin.ClusterStatus.HEALTHY;
import static meridian.admin.ClusterStatus.NOTICE;
import static meridian.admin.ClusterStatus.UNAVAILABLE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import meridian.admin.BackupStatus;
import meridian.admin.ClusterStatus;
import meridian.admin.ClusterStatus.Problem;
import meridian.admin.ClusterStatus.Server;
import meridian.admin.ClusterStatus.Shard;
import meridian.admin.FailingTask;
import meridian.admin.HealthReport;
import meridian.admin.NodeReport;
import meridian.admin.NodeStats;
import meridian.admin.ReplicaStatus;
import meridian.admin.Sample;

/// Finds the problems of a cluster, and gives its verdict.
public final class Diagnosis {
  private static final List<String> WORST_FIRST = List.of(UNAVAILABLE, DEGRADED, NOTICE);
  private static final long SLOW_SYNC_MICROS = 100_000;

  /// The fewest log syncs from which a disk is judged slow. A single slow sync on an idle server
  /// proves nothing.
  private static final long SYNCS_MIN = 5;

  private static final long CLOCK_OFFSET_MICROS = 250_000;
  private static final long HOT_CONFLICTS = 20;
  private static final int HOT_KEYS_MAX = 3;
  private static final long FEED_LAG_MILLIS = 3_600_000;
  private static final long BACKUP_AGE_MILLIS = 900_000;

  private final List<Problem> problems = new ArrayList<>();
  private final Map<String, Long> conflicts = new TreeMap<>();
  private final List<Server> servers;
  private final List<Shard> shards;
  private final Set<String> up;
  private final Set<String> leading;

  /// Finds the problems that the servers' reports show.
  private Diagnosis(List<Server> servers, List<Shard> shards) {
    this.servers = servers;
    this.shards = shards;
    up = servers.stream().filter(Server::up).map(Server::node).collect(Collectors.toSet());
    leading = shards.stream().flatMap(shard -> shard.leader().stream()).collect(Collectors.toSet());
    checkView();
    checkLeaders();
    servers.forEach(this::checkCutOff);
    servers.forEach(this::checkServer);
    checkContention();
  }

  /// @param wantedReplicas the count that a shard has yet to regain after a recovery, or 0
  public static ClusterStatus of(
      String cluster,
      long atMillis,
      List<Server> servers,
      List<Shard> shards,
      ToIntFunction<Shard> wantedReplicas,
      List<FeedLag> feeds,
      Optional<List<BackupStatus>> backups) {
    var diagnosis = new Diagnosis(servers, shards);
    diagnosis.checkReplicas(wantedReplicas);
    feeds.forEach(diagnosis::checkFeed);
    backups.flatMap(all -> all.stream().findFirst()).ifPresent(diagnosis::checkBackup);
    return diagnosis.status(cluster, atMillis, backups);
  }

  /// Judges a node's view again with more reports. It keeps the problems that do not follow from
  /// reports, such as those of feeds.
  static ClusterStatus revise(ClusterStatus view, List<Server> servers, List<Shard> shards) {
    Set<String> superseded =
        new Diagnosis(view.servers(), view.shards())
            .problems.stream().map(Problem::summary).collect(Collectors.toSet());
    var diagnosis = new Diagnosis(servers, shards);
    view.problems().stream()
        .filter(problem -> !superseded.contains(problem.summary()))
        .forEach(diagnosis.problems::add);
    return diagnosis.status(view.cluster(), view.atMillis(), view.backups());
  }

  private ClusterStatus status(
      String cluster, long atMillis, Optional<List<BackupStatus>> backups) {
    List<Problem> sorted =
        problems.stream()
            .sorted(Comparator.comparingInt(problem -> WORST_FIRST.indexOf(problem.severity())))
            .toList();
    String verdict =
        sorted.stream()
            .map(Problem::severity)
            .filter(severity -> !severity.equals(NOTICE))
            .findFirst()
            .orElse(HEALTHY);
    return new ClusterStatus(cluster, atMillis, verdict, sorted, servers, shards, backups);
  }

  /// Warns that the reports may come from the small side of a partition.
  private void checkView() {
    List<String> silent = nodes(server -> server.silent().isPresent() && !server.up());
    if (isMinorityView() && !silent.isEmpty()) {
      add(
          UNAVAILABLE,
          "This is only the view of %s, which may be cut off: %s may be serving"
              .formatted(String.join(", ", nodes(Server::up)), String.join(", ", silent)),
          "Open the console of another server, or run `meridian admin status` on its machine, before you change anything.");
    }
  }

  private boolean isMinorityView() {
    return leading.isEmpty()
        && !shards.isEmpty()
        && shards.stream().noneMatch(this::hasRunningMajority);
  }

  private List<String> nodes(Predicate<Server> condition) {
    return servers.stream().filter(condition).map(Server::node).toList();
  }

  private void checkLeaders() {
    List<Shard> unled = shards.stream().filter(shard -> shard.leader().isEmpty()).toList();
    if (!unled.isEmpty()) {
      add(
          UNAVAILABLE,
          "No leader for " + unled.stream().map(Shard::shard).collect(Collectors.joining(", ")),
          "An election takes a few seconds. If this lasts, "
              + (unled.stream().allMatch(this::hasRunningMajority)
                  ? "check the network between the replicas, and their logs: a majority is running with its data."
                  : "restart or reconnect a majority of the replicas. They may be serving beyond a partition: check with `meridian admin status` on their machines."
                      + " Only if their disks are lost, run `meridian admin recover`; see docs/operate/recovery.md."));
    }
  }

  private boolean hasRunningMajority(Shard shard) {
    long running =
        servers.stream()
            .filter(server -> server.up() && shard.members().contains(server.node()))
            .filter(server -> server.report().map(NodeReport::hasData).orElse(!server.failed()))
            .count();
    return running > shard.members().size() / 2;
  }

  /// Reports a running server that reaches no leader, although there are some.
  private void checkCutOff(Server server) {
    if (server.report().filter(NodeReport::hasData).isPresent()
        && !leading.contains(server.node())
        && !leading.isEmpty()
        && leading.stream().noneMatch(leader -> reaches(server, leader))) {
      add(
          DEGRADED,
          "%s in %s is running, but is cut off from the leaders on %s"
              .formatted(server.node(), server.region(), String.join(", ", new TreeSet<>(leading))),
          "Repair its network, and send its clients to other servers. It has its data, and catches up by itself.");
    }
  }

  private static boolean reaches(Server server, String node) {
    return server.report().stream()
        .flatMap(report -> report.stats().peers().stream())
        .anyMatch(peer -> peer.connected() && peer.node().equals(node));
  }

  private void checkReplicas(ToIntFunction<Shard> wanted) {
    List<String> lacking =
        shards.stream()
            .filter(shard -> shard.members().size() < wanted.applyAsInt(shard))
            .map(Shard::shard)
            .toList();
    if (!lacking.isEmpty()) {
      add(
          DEGRADED,
          "Too few replicas since the recovery: " + String.join(", ", lacking),
          "Start new servers with --join, and wait for the copies. To keep fewer replicas, use meridian admin policy.");
    }
  }

  private void checkServer(Server server) {
    if (!server.up()) {
      checkAbsent(server);
    } else if (server.report().isEmpty()) {
      add(
          server.failed() ? DEGRADED : NOTICE,
          server.node() + " sends no statistics: " + server.error().orElse(""),
          "See its log.");
    } else {
      NodeReport report = server.report().get();
      checkHealth(server.node(), report.health());
      report.health().shards().orElse(List.of()).forEach(this::checkCommitMode);
      report.failingTasks().orElse(List.of()).forEach(task -> addFailingTask(server.node(), task));
      checkPeers(server.node(), report.stats().peers());
      report.storage().ifPresent(storage -> checkStorage(server.node(), storage));
      report.recent().ifPresent(recent -> checkActivity(server.node(), recent));
      report
          .stats()
          .hotKeys()
          .forEach(hot -> conflicts.merge(hot.key(), hot.conflicts(), Long::sum));
    }
  }

  private void checkAbsent(Server server) {
    String name = server.node() + " in " + server.region();
    List<String> connected = nodes(other -> reaches(other, server.node()));
    List<String> others =
        nodes(other -> other.report().isPresent() && !connected.contains(other.node()));
    if (connected.isEmpty()) {
      add(DEGRADED, name + " does not respond", remedyForAbsent(server));
    } else if (others.isEmpty()) {
      add(
          DEGRADED,
          name + " does not respond",
          "Other servers are still connected to it: check its load, and the network at %s."
              .formatted(server.address()));
    } else {
      add(
          DEGRADED,
          "%s is running, but is cut off from %s".formatted(name, String.join(", ", others)),
          "Check routes, firewalls and certificates between them. It is still connected to %s."
              .formatted(String.join(", ", connected)));
    }
  }

  private String remedyForAbsent(Server server) {
    if (server.silent().isPresent() && isMinorityView()) {
      return "Check the network to %s, and then its host.".formatted(server.address());
    }
    String first =
        server.silent().isPresent()
            ? "It may be running but cut off: run `meridian admin status` from a machine that reaches %s, or check the network and its host."
            : "Check the process and the network at %s, and restart it.";
    return first.replace("%s", server.address())
        + " If its disk is lost, start a new server with --replaces "
        + server.node()
        + ".";
  }

  private void checkCommitMode(ReplicaStatus replica) {
    replica
        .leaderlessObstacle()
        .ifPresent(
            reason ->
                add(
                    NOTICE,
                    "s%d has the leaderless policy, but needs its leader: %s"
                        .formatted(replica.shard(), reason),
                    "See MeridianLeaderlessOff in docs/operate/alerts.md."));
  }

  private void addFailingTask(String node, FailingTask task) {
    add(
        DEGRADED,
        "The background task %s of %s has been failing for %d s: %s"
            .formatted(task.task(), node, task.seconds(), task.error()),
        "The node keeps retrying. See its log, and MeridianTaskFailing in docs/operate/alerts.md.");
  }

  private void checkHealth(String node, HealthReport health) {
    if (health.trouble().isPresent()) {
      add(
          DEGRADED,
          node + ": " + health.trouble().get(),
          "See its log, and docs/operate/failures.md.");
    } else if (!health.healthy()) {
      add(
          DEGRADED,
          node + " has replicas that are far behind or cannot reach a leader",
          "This is expected after a restart or an election. If it lasts, check its CPU and network.");
    }
    if (health.gateway().filter(gateway -> !gateway.running()).isPresent()) {
      add(
          DEGRADED,
          "The gateway of " + node + " is not running",
          "The node restarts it. If this lasts, see the node's log.");
    }
    health
        .warning()
        .ifPresent(
            warning -> add(NOTICE, node + ": " + warning, "See docs/operate/certificates.md."));
  }

  private void checkPeers(String node, List<NodeStats.Peer> peers) {
    List<String> unreachable =
        peers.stream()
            .filter(peer -> !peer.connected())
            .map(NodeStats.Peer::node)
            .filter(up::contains)
            .toList();
    if (!unreachable.isEmpty()) {
      add(
          DEGRADED,
          node + " is not connected to " + String.join(", ", unreachable),
          "Check routes, firewalls and certificates between these servers.");
    }
    List<Long> offsets =
        peers.stream()
            .filter(NodeStats.Peer::connected)
            .flatMap(peer -> certainOffset(peer).stream())
            .sorted()
            .toList();
    // Use the lower median of this node's offsets from its peers. A node with a wrong clock differs
    // from most peers and is reported. A node with a correct clock differs only from the faulty
    // peer, and the median ignores that outlier.
    long offset = offsets.isEmpty() ? 0 : offsets.get((offsets.size() - 1) / 2);
    if (offset > CLOCK_OFFSET_MICROS) {
      add(
          DEGRADED,
          "The clock of %s differs from the others by %d ms".formatted(node, offset / 1_000),
          "Check its time synchronization (NTP).");
    }
  }

  /// An estimate can be wrong by half a round trip, which is long on an overloaded machine.
  static Optional<Long> certainOffset(NodeStats.Peer peer) {
    return peer.clockOffsetMicros()
        .map(micros -> Math.abs(micros) - peer.roundTripMicros().orElse(0L) / 2);
  }

  private void checkStorage(String node, NodeReport.Storage storage) {
    long repairs = storage.repairs().orElse(0L);
    if (repairs > 0) {
      add(
          NOTICE,
          "Repairs of damaged data on %s since it started: %d".formatted(node, repairs),
          "Its disk may be failing. Check the device, and see docs/operate/storage.md.");
    }
  }

  private void checkActivity(String node, Sample recent) {
    if (recent.syncMicros() > SLOW_SYNC_MICROS * Math.max(SYNCS_MIN, recent.syncs())) {
      add(
          DEGRADED,
          "%s has a slow disk: a log sync takes %d ms"
              .formatted(node, recent.meanSyncMicros() / 1_000),
          "Check the device and its I/O limits, or move the replicas with meridian admin drain.");
    }
    if (recent.unknownOutcomes() > 0) {
      add(
          NOTICE,
          "Recent transactions at %s with an unknown outcome: %d"
              .formatted(node, recent.unknownOutcomes()),
          "They may have committed. Applications must ask for the outcome before they retry.");
    }
  }

  private void checkBackup(BackupStatus newest) {
    if (newest.ageMillis() > BACKUP_AGE_MILLIS) {
      add(
          NOTICE,
          "No backup has the writes of the last %d minutes".formatted(newest.ageMillis() / 60_000),
          "See the log of meridian backup, and restart it. Do not drop its feed.");
    }
  }

  private void checkFeed(FeedLag lag) {
    Optional<String> task = lag.failedBackupTask();
    if (task.isPresent()) {
      add(
          NOTICE,
          "The backup service's last " + task.get() + " has failed",
          "See the log of meridian backup. If that service is retired, drop the feed "
              + lag.feed()
              + ".");
    } else if (lag.millis() > lag.keepMillis()) {
      add(
          NOTICE,
          "Feed " + lag.feed() + " has expired",
          "Restart its reader from a snapshot, or remove it with meridian admin feed drop.");
    } else if (lag.millis() > Math.min(FEED_LAG_MILLIS, lag.keepMillis() / 2)) {
      add(
          NOTICE,
          "Feed %s is %d s behind, and holds back garbage collection"
              .formatted(lag.feed(), lag.millis() / 1_000),
          "Restart its reader before the feed expires, or remove it with meridian admin feed drop.");
    }
  }

  private void checkContention() {
    conflicts.entrySet().stream()
        .filter(hot -> hot.getValue() >= HOT_CONFLICTS)
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(HOT_KEYS_MAX)
        .forEach(
            hot ->
                add(
                    NOTICE,
                    "Hot key %s: %d recent conflicts".formatted(hot.getKey(), hot.getValue()),
                    "Update it with add or a program, which wait instead of retrying, or spread it over"
                        + " several keys. For an SQL row, find its writers with meridian admin statements."));
  }

  private void add(String severity, String summary, String remedy) {
    problems.add(new Problem(severity, summary, remedy));
  }
}
