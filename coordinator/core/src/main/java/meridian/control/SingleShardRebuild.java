package meridian.control;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import meridian.directory.CachedDirectoryValue;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMap;
import meridian.directory.MapRecovery;
import meridian.directory.RebuildHistory;
import meridian.directory.RecoveryFinding;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// Carries out `admin rebuild`. It begins a new epoch for clients, but fences no node (rule N33).
public record SingleShardRebuild(ControlPlaneHost host, LocalClusterMap local) {
  /// How long nodes leave the invalidation to the directory's leader, which may run an earlier
  /// release.
  private static final Duration LEADER_TIME = Duration.ofSeconds(10);

  public ClusterAdmin.Rebuild run(ShardId id) throws ChangeRefusedException {
    return new ClusterAdmin(host, local).rebuild(id, map -> recorded(map, id));
  }

  /// Restores a lost serial first, so that nodes notice the new one.
  private ClusterMap recorded(ClusterMap map, ShardId id) {
    Timestamp now = host.directory().now();
    ClusterMap restored = RebuildHistory.presumed(map, host.reportedRebuilds(), now);
    return RebuildHistory.counted(RebuildHistory.rebuilt(restored, id, now), host.randomLong());
  }

  /// Returns the task that completes rebuilds. The command cannot, since that may need a shard that
  /// is rebuilt later.
  ///
  /// @param invalidation as for [ClusterRecovery#step]
  public PeriodicTask periodicTask(Function<List<KeyRange>, List<RecoveryFinding>> invalidation) {
    return new PeriodicTask(
        "rebuild-completion",
        CachedDirectoryValue.INTERVAL,
        () -> {
          restoreSerial();
          invalidate(invalidation);
        });
  }

  /// This node refuses clients until its map has the serial that peers have reported. A rebuilt
  /// directory may have lost that serial.
  private void restoreSerial() throws ChangeRefusedException {
    int reported = host.reportedRebuilds();
    if (reported > RebuildHistory.of(local.map()).serial()) {
      local.change(map -> RebuildHistory.presumed(map, reported, host.directory().now()));
    }
  }

  private void invalidate(Function<List<KeyRange>, List<RecoveryFinding>> invalidation)
      throws ChangeRefusedException {
    ClusterMap known = local.map();
    if (!RebuildHistory.of(known).awaitsInvalidation() || !isResponsible(known)) {
      return;
    }
    var admin = new ClusterAdmin(host, local);
    // A rebuilt shard is awaited even if it is down: its sequences must skip their lost values.
    List<KeyRange> unavailable =
        known.shards().values().stream()
            .filter(shard -> !shard.shard().id().equals(ShardId.DIRECTORY))
            .filter(
                shard ->
                    MapRecovery.generation(shard.configuration()) == 0
                        && !admin.hasMajority(shard.members()))
            .map(shard -> shard.shard().range())
            .filter(keys -> !keys.isEmpty())
            .toList();
    local.recordEvents(
        invalidation.apply(unavailable).stream()
            .map(damage -> "a rebuild has damaged " + damage.subject() + ": " + damage.detail())
            .toList());
    local.change(map -> RebuildHistory.invalidated(map, RebuildHistory.of(known).serial()));
  }

  private boolean isResponsible(ClusterMap known) {
    Timestamp earlier = host.directory().now().minusMillis(LEADER_TIME.toMillis());
    return !RebuildHistory.of(known).isAfter(earlier)
        || host.replicas().stream()
            .anyMatch(own -> own.shard().equals(ShardId.DIRECTORY) && own.isSettled());
  }
}
