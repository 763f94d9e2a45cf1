package meridian.simulate.control;

import static meridian.simulate.control.SimOperator.SECONDS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.directory.Automation;
import meridian.directory.ClusterMap;
import meridian.entry.Configuration;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.shard.ShardReplica;
import meridian.simulate.cluster.ConvergenceChecks;
import meridian.simulate.control.AdminEpisodes.Kind;
import meridian.simulate.kernel.SeededRandom;

/// An episode that permanently destroys a majority of a shard. The operator follows the documented
/// recovery back to three replicas, with restarts between the steps.
///
/// Clients run throughout, and a split or merge may be in progress. The survivors may lag by
/// seconds, and those of the directory by several changes. [meridian.simulate.oracle.RebuildLosses]
/// defines what may be lost.
final class MajorityLossEpisode {
  private static final List<Kind> FORGETTABLE =
      List.of(Kind.JOIN, Kind.SPLIT, Kind.SPLIT, Kind.MERGE, Kind.CLOCKS);

  private final ControlCluster cluster;
  private final SimOperator operator;
  private final ControlFaults faults;
  private final AdminEpisodes episodes;
  private final SeededRandom chance;

  MajorityLossEpisode(
      ControlCluster cluster, SimOperator operator, ControlFaults faults, AdminEpisodes episodes) {
    this.cluster = cluster;
    this.operator = operator;
    this.faults = faults;
    this.episodes = episodes;
    this.chance = cluster.world().chance("disaster at " + cluster.world().nowMicros());
  }

  void play() {
    play(chance.split("procedure").flip());
  }

  /// @param isPlanned whether the operator uses only `admin recover`, rather than `admin rebuild`
  ///   first
  void play(boolean isPlanned) {
    faults.stop();
    operator.change("no automation", map -> map.with(Automation.NONE));
    converge();
    operator.awaitRepairs();
    ClusterMap map = operator.map();
    ShardId struck =
        chance.percent(40) ? ShardId.DIRECTORY : chance.pick(List.copyOf(map.shards().keySet()));
    List<NodeId> members = new ArrayList<>(map.shard(struck).orElseThrow().members());
    Collections.shuffle(members, chance);
    List<NodeId> lost = List.copyOf(members.subList(0, Configuration.majority(members)));
    List<NodeId> survivors = members.subList(lost.size(), members.size());
    if (leavesReplicas(lost)) {
      if (struck.equals(ShardId.DIRECTORY) && chance.percent(75)) {
        holdBack(survivors);
      }
      if (!struck.equals(ShardId.DIRECTORY) && chance.percent(70)) {
        migrateWithout(survivors, struck);
      } else {
        lastSeconds(struck, survivors);
      }
    }
    // A split may have placed a new shard on the servers that are to be destroyed.
    if (leavesReplicas(lost)) {
      lose(lost);
      recover(lost, isPlanned);
    }
    cluster.servers().forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
    faults.stop(); // Makes MAP files writable again, even if the recovery was skipped.
    faults.start();
  }

  private boolean leavesReplicas(List<NodeId> lost) {
    return operator.map().shards().values().stream()
        .noneMatch(shard -> lost.containsAll(shard.members()) || holdAll(lost, shard.shard().id()));
  }

  /// Whether a shard owns keys and has all its replicas on the `lost` servers, so that only a
  /// backup could restore it. This inspects the running replicas rather than the member list,
  /// because a member that was cut off during a split has no replica of the new shard.
  private boolean holdAll(List<NodeId> lost, ShardId id) {
    List<ShardReplica> replicas =
        cluster.replicas().filter(replica -> replica.shard().id().equals(id)).toList();
    return replicas.stream().allMatch(replica -> lost.contains(replica.group().self()))
        && replicas.stream().anyMatch(replica -> !replica.shard().range().isEmpty());
  }

  /// Simulates the seconds before the loss: the survivors may fall behind in one shard or in all,
  /// and a migration may begin.
  private void lastSeconds(ShardId struck, List<NodeId> survivors) {
    if (chance.flip()) {
      survivors.forEach(id -> cluster.machine(id).setWithheld(Optional.of(struck)));
    }
    if (chance.percent(60)) {
      episodes.play(chance.pick(List.of(Kind.SPLIT, Kind.SPLIT, Kind.MERGE)));
    }
    operator.pause(chance.between(0, SECONDS));
    long micros = chance.between(0, 3 * SECONDS);
    if (chance.flip()) {
      survivors.forEach(id -> faults.isolate(id, micros));
    }
    operator.pause(micros);
  }

  /// Starts a migration from or to the shard `struck`. At a random point, cuts off the servers that
  /// will survive the majority loss. One of them may be the leader, and keep unchosen entries. The
  /// rebuild must neither give the keys two owners nor commit those entries on migrated keys (rules
  /// N11, N21).
  private void migrateWithout(List<NodeId> survivors, ShardId struck) {
    long micros = chance.between(SECONDS, 8 * SECONDS);
    boolean isIsolated = chance.flip();
    Runnable cutOff =
        () ->
            survivors.forEach(
                id -> {
                  if (isIsolated) {
                    faults.isolate(id, micros);
                  } else {
                    cluster.machine(id).setWithheld(Optional.of(struck));
                  }
                });
    // Pick a random point within the migration, which takes a few round trips.
    long stepMicros = chance.between(0, SECONDS / 2 + 20 * cluster.plan().farMicros());
    boolean isCutOffFirst = chance.percent(30);
    if (isCutOffFirst) {
      cutOff.run();
    }
    episodes.startMigration(struck);
    if (!isCutOffFirst) {
      operator.pause(stepMicros);
      cutOff.run();
    }
    maybeCancel();
    operator.pause(chance.between(0, micros));
    cluster.world().tally().count("fault: migration without the survivors");
  }

  private void maybeCancel() {
    if (chance.percent(25)) {
      episodes.cancelMigration();
    }
  }

  private void converge() {
    operator.awaitResolved(() -> ConvergenceChecks.unmetCondition(cluster, operator.map()));
  }

  /// Changes the cluster map while the directory shard's log is withheld from `survivors`, so that
  /// a later rebuild starts from outdated replicas.
  private void holdBack(List<NodeId> survivors) {
    survivors.forEach(id -> cluster.machine(id).setWithheld(Optional.of(ShardId.DIRECTORY)));
    boolean isStored = chance.percent(70);
    survivors.forEach(id -> cluster.machine(id).setMapFileBroken(!isStored));
    operator.pause(3 * SECONDS);
    for (long left = chance.between(1, 3); left > 0; left--) {
      episodes.play(isStored ? chance.pick(FORGETTABLE) : Kind.SPLIT);
      operator.await("the end of a migration", () -> !operator.map().cuts().isChanging());
    }
    operator.pause(3 * SECONDS);
    cluster.world().tally().count("fault: directory that lags");
  }

  private void lose(List<NodeId> lost) {
    cluster.trace("operator", NodeId.NONE, "loss of " + lost);
    lost.forEach(cluster::remove);
    cluster.servers().forEach(id -> cluster.machine(id).setWithheld(Optional.empty()));
    maybeRestart();
    cluster.servers().forEach(id -> cluster.machine(id).setMapFileBroken(false));
    operator.pause(2 * SECONDS);
  }

  private void recover(List<NodeId> lost, boolean isPlanned) {
    var recovery = new RecoveryEpisode(cluster, operator, lost);
    if (!isPlanned) {
      recovery.rebuildEach(this::maybeRestart);
    }
    recovery.recover(this::maybeRestart);
    operator.awaitService();
    recovery.replaceLostServers(this::maybeRestart);
    recovery.returnOldCopy();
    cluster.count("lost majority");
  }

  private void maybeRestart() {
    if (chance.percent(40)) {
      operator.restart(chance.flip() ? cluster.nodes() : List.of(chance.pick(cluster.nodes())));
      operator.pause(chance.between(0, 2 * SECONDS));
    }
  }
}
