package meridian.control;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.directory.AutoSplitter;
import meridian.directory.Automation;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClockBoundPlanner;
import meridian.directory.ClockRows;
import meridian.directory.ClusterMap;
import meridian.directory.ClusterMeasurements;
import meridian.directory.MapPages;
import meridian.directory.MapRecovery;
import meridian.directory.MigrationThrottle;
import meridian.directory.RecoveryState;
import meridian.directory.ReplicaMover;
import meridian.directory.ReplicaPlanner;
import meridian.directory.ReportRows;
import meridian.directory.ServerReplacement;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.ClockBound;
import meridian.node.ClockRule;
import meridian.storage.Feature;
import meridian.storage.tables.ShardSizeScanner;

/// A server's automatic cluster management. It reports on the shards that the server leads. While
/// the server leads the directory, it also executes replica moves, splits, merges and clock-bound
/// changes.
public final class AutomationController {
  private static final Duration REPORT_EVERY = Duration.ofSeconds(1);
  private static final Duration PLAN_EVERY = Duration.ofMillis(500);

  /// Reports are written and read at most once in this time per shard of the cluster. Their load on
  /// the directory therefore stops growing at 2,000 shards.
  private static final long REPORT_NANOS_PER_SHARD = 500_000;

  /// The value of `reported` while this server does not know which of its reports the directory
  /// holds. It equals no real report, since a real one always has an entry for the server's
  /// round-trip times.
  private static final Written<ClusterMeasurements> UNKNOWN =
      new Written<>(ClusterMeasurements.NONE, 0);

  /// A row that this server has written, with the directory's rebuild generation at that time. A
  /// later rebuild may lose the row.
  private record Written<T>(T row, int generation) {}

  private final ControlPlaneHost host;
  private final NodeId self;
  private final LocalClusterMap local;
  private final ShardStatsCollector survey;
  private final Duration retention;
  private final ClockBoundPlanner clockBoundPlanner = new ClockBoundPlanner();
  private ReplicaMover mover;
  private AutoSplitter autoSplitter = new AutoSplitter();
  private Written<ClusterMeasurements> reported = UNKNOWN;
  private long nextWriteNanos;
  private long nextReadNanos;

  /// The change counter of the last map that was found to need no pages.
  private long unpagedChanges = -1;

  private ClusterMeasurements allReports = ClusterMeasurements.NONE;
  private Written<ClockRule> confirmed = new Written<>(ClockRule.UNCHANGED, 0);

  /// @param retention how long shards keep overwritten versions
  public AutomationController(
      ControlPlaneHost host,
      LocalClusterMap local,
      ShardSizeScanner stored,
      ShardLoadSampler traffic,
      Duration retention) {
    this.retention = retention;
    this.mover = newMover(host);
    this.host = host;
    this.self = host.self().orElseThrow();
    this.local = local;
    this.nextWriteNanos = host.monotonicNanos();
    this.nextReadNanos = nextWriteNanos;
    this.survey = new ShardStatsCollector(host, local, stored, traffic);
  }

  /// Returns separate tasks for reporting and planning, since measuring a large shard may take a
  /// minute.
  public List<PeriodicTask> periodicTasks() {
    return List.of(
        new PeriodicTask("survey", REPORT_EVERY, this::report),
        new PeriodicTask("steward", PLAN_EVERY, this::plan));
  }

  private void report() throws ChangeRefusedException {
    ClusterMeasurements own = survey.take();
    local.measured(own);
    Automation automation = local.map().automation();
    if (own.shards().values().stream()
        .anyMatch(shard -> automation.isTooLarge(shard.bytes().total()))) {
      local.use(Feature.MIGRATIONS);
    }
    Written<ClusterMeasurements> next = new Written<>(own, MapRecovery.generation(local.map()));
    if (!next.equals(reported) && host.monotonicNanos() - nextWriteNanos >= 0) {
      // Forget the last written report, so that a failed write is always followed by another. A
      // write that times out may still take effect, and a stale report could block a server's
      // retirement (rule N10).
      reported = UNKNOWN;
      ReportRows.write(host.directory(), self, own);
      reported = next;
      nextWriteNanos = afterReportInterval();
    }
  }

  private long afterReportInterval() {
    return host.monotonicNanos() + REPORT_NANOS_PER_SHARD * local.map().shards().size();
  }

  private ClusterMeasurements recentReports() {
    if (host.monotonicNanos() - nextReadNanos >= 0) {
      allReports = local.reports();
      nextReadNanos = afterReportInterval();
    }
    return allReports;
  }

  private void plan() throws ChangeRefusedException {
    confirmClocks();
    if (host.replicas().stream()
        .noneMatch(replica -> replica.shard().equals(ShardId.DIRECTORY) && replica.isSettled())) {
      // Discard past observations: servers may recover and loads change while another node leads
      // the directory.
      mover = newMover(host);
      autoSplitter = new AutoSplitter();
      return;
    }
    ClusterMap map = local.map();
    if (RecoveryState.isRecovering(map, host.epoch())) {
      return;
    }
    if (!RecoveryState.pruned(map, host.epoch()).equals(map)) {
      local.change(before -> RecoveryState.pruned(before, host.epoch()));
    }
    ClusterMeasurements reports = recentReports();
    long nowMillis = Duration.ofNanos(host.monotonicNanos()).toMillis();
    changeClocks(map, nowMillis);
    List<ReplicaMover.Action> moves = mover.next(map, host::isUp, reports, nowMillis);
    if (!moves.isEmpty()) {
      new ClusterAdmin(host, local)
          .orderAll(moves.stream().map(ReplicaMover.Action::order).toList());
      local.recordEvents(moves.stream().flatMap(move -> move.news().stream()).toList());
    }
    retireReplaced(map, reports);
    enablePagesIfDue(map);
    autoSplitter.setFeeds(local.feeds().current());
    var pace = new MigrationThrottle(retention, Timestamp.ofMillis(host.wallTime().toEpochMilli()));
    Optional<AutoSplitter.Step> cut = autoSplitter.next(map, host::isUp, reports, pace, nowMillis);
    if (cut.isPresent()) {
      local.use(Feature.MIGRATIONS);
      String why = cut.get().why();
      // Plan again on the stored map: during a repair, moves change it in every round.
      local.planMigration(
          why,
          before ->
              autoSplitter
                  .next(before, host::isUp, reports, pace, nowMillis)
                  .filter(step -> step.why().equals(why))
                  .map(AutoSplitter.Step::map)
                  .orElse(before));
    }
  }

  private void enablePagesIfDue(ClusterMap map) throws ChangeRefusedException {
    if (map.changes() == unpagedChanges
        || host.isInUse(Feature.MAP_PAGES)
        || !host.isInUse(Feature.MIGRATIONS)) {
      return;
    }
    if (MapPages.areDue(map)) {
      local.use(Feature.MAP_PAGES);
    } else {
      unpagedChanges = map.changes();
    }
  }

  private void retireReplaced(ClusterMap map, ClusterMeasurements reports)
      throws ChangeRefusedException {
    for (NodeId replaced : ServerReplacement.finished(map)) {
      if (new ReplicaPlanner(map, host::isUp, reports).complaintAboutRetiring(replaced).isEmpty()) {
        NodeId holder = ServerReplacement.latestReplacement(map, replaced);
        new ClusterAdmin(host, local).retireReplaced(replaced);
        local.recordEvent(holder + " has replaced " + replaced);
      }
    }
  }

  private ClockRule rule(ClusterMap map) {
    return ClockRows.rule(map, host.wantedClocks(host.firstMap()));
  }

  /// Confirms to the directory that this server has the current clock-bound settings on disk. If a
  /// restart could lose confirmed settings, clock-based reads could miss commits (rule K8).
  private void confirmClocks() {
    ClusterMap stored = local.stored();
    ClockRule rule = rule(stored);
    Written<ClockRule> next = new Written<>(rule, MapRecovery.generation(stored));
    if (rule.isChanged() && !next.equals(confirmed)) {
      ClockRows.confirm(host.directory(), self, rule);
      confirmed = next;
    }
  }

  /// Takes the next step of a clock-bound change. After a directory rebuild, it waits until all
  /// servers have reported, since one may know a later clock rule.
  private void changeClocks(ClusterMap map, long nowMillis) throws ChangeRefusedException {
    ClockRule rule = rule(map);
    ClockBound wanted = host.wantedClocks(map);
    if (ClockBoundPlanner.isReached(rule, wanted) || !MapRecovery.awaitedServers(map).isEmpty()) {
      return;
    }
    boolean isKnownToAll = ClockRows.isKnownToAll(host.directory(), map, rule);
    Optional<ClockRule> next =
        ClockBoundPlanner.afterRebuild(rule, MapRecovery.generation(map))
            .or(() -> clockBoundPlanner.next(rule, wanted, isKnownToAll, nowMillis));
    if (next.isPresent()) {
      local.change(
          before -> haveSameClockInputs(before, map) ? ClockRows.with(before, next.get()) : before);
    }
  }

  /// Whether a clock step that was planned on one map is valid on another. Replica moves do not
  /// matter, but a server that has joined meanwhile has not confirmed the rule (rule K8).
  private boolean haveSameClockInputs(ClusterMap one, ClusterMap other) {
    return rule(one).equals(rule(other))
        && host.wantedClocks(one).equals(host.wantedClocks(other))
        && one.nodes().equals(other.nodes())
        && MapRecovery.generation(one) == MapRecovery.generation(other)
        && MapRecovery.awaitedServers(one).equals(MapRecovery.awaitedServers(other));
  }

  private static ReplicaMover newMover(ControlPlaneHost host) {
    return new ReplicaMover(ReplicaMover.Limits.DEFAULT, host::pinnedLeaders);
  }
}
