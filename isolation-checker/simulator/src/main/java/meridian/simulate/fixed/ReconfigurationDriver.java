package meridian.simulate.fixed;

import java.util.Optional;
import meridian.directory.Automation;
import meridian.model.Migrations;
import meridian.simulate.cluster.AdminCommandSender;
import meridian.simulate.cluster.ClusterProfile;
import meridian.simulate.cluster.ConvergenceChecks;
import meridian.simulate.cluster.SimProcess;
import meridian.simulate.fault.DisruptionKind;
import meridian.storage.Feature;

/// Requests the splits, merges and membership changes of a run with a fixed set of servers.
final class ReconfigurationDriver {
  private static final long RETRY_MICROS = 100_000;

  private final FixedCluster cluster;
  private final SimulationPlan plan;
  private final AdminCommandSender setup;
  private final MemberChangeDriver members;
  private final SplitMergeDriver shards;

  ReconfigurationDriver(FixedCluster cluster) {
    this.cluster = cluster;
    this.plan = cluster.plan();
    this.setup = new AdminCommandSender(cluster, cluster.world().chance("setup of changes"));
    this.members = new MemberChangeDriver(cluster);
    this.shards = new SplitMergeDriver(cluster);
  }

  /// Enables the features that changes require, which needs all servers to be up. Also disables
  /// balancing, which would keep undoing the operator's moves long after the faults.
  void prepare() {
    if (!isPrepared()) {
      setup.offer(server -> server.changeMap("no automation", map -> map.with(Automation.NONE)));
      cluster.world().after(RETRY_MICROS, this::prepare);
    }
  }

  boolean isPrepared() {
    return !plan.changesMap() || cluster.map().changes() > 0;
  }

  void begin() {
    if (cluster.profile() == ClusterProfile.UPGRADING) {
      long latestMicros = plan.isSwarm() ? 4_000_000 : 30_000_000;
      cluster
          .world()
          .after(cluster.world().chance("upgrade").between(0, latestMicros), this::finishUpgrade);
    }
    if (plan.has(DisruptionKind.MEMBER_CHANGES)) {
      members.begin();
    }
    if (plan.reshards()) {
      shards.begin();
    }
  }

  private void finishUpgrade() {
    if (!isUpgraded()) {
      setup.offer(SimProcess::finishUpgrade);
      cluster.world().after(RETRY_MICROS, this::finishUpgrade);
    }
  }

  private boolean isUpgraded() {
    return cluster.servers().stream()
        .allMatch(
            id ->
                cluster.process(id).filter(one -> one.isInUse(Feature.NEWEST_VERSION)).isPresent());
  }

  /// Stops starting changes. Those in progress continue.
  void end() {
    members.end();
    shards.end();
  }

  /// Whether a split is planned, and no replica has applied its end.
  boolean isSplitOpen() {
    Migrations known = cluster.map().cuts().migrations();
    return known.plan().filter(migration -> !migration.founders().isEmpty()).isPresent()
        && cluster
            .replicas()
            .allMatch(one -> one.shardState().ownership().migrations().count() <= known.count());
  }

  long memberChanges() {
    return members.count();
  }

  /// A change that has not ended, if there is one.
  Optional<String> unfinished() {
    return shards
        .unfinished()
        .or(members::unfinished)
        .or(
            () ->
                Optional.of("the upgrade is not finished")
                    .filter(_ -> cluster.profile() == ClusterProfile.UPGRADING && !isUpgraded()))
        .or(
            () ->
                ConvergenceChecks.unmetCondition(cluster, cluster.map())
                    .map(what -> "still waiting for " + what));
  }
}
