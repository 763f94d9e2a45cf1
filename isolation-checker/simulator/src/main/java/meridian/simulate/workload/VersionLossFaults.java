package meridian.simulate.workload;

import java.util.List;
import java.util.Optional;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.shard.ShardReplica;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.fault.DisruptionKind;
import meridian.simulate.kernel.SeededRandom;
import meridian.storage.StateReader;
import meridian.storage.memory.MemoryDisk;

/// Destroys, on one replica, old versions that a lagging change feed needs. The feed must neither
/// skip changes nor fail (rules G5, W7). The damaged key has more versions than one repair message
/// holds, a case that random disk damage rarely produces.
final class VersionLossFaults {
  private static final Key KEY = Key.utf8("a/history");

  /// The number of versions to write, chosen to overflow one repair message. A repair message is as
  /// large as four transfer chunks, and each version fills one chunk.
  private static final int VERSIONS = 6;

  /// The largest transfer chunk size at which versions are destroyed. Larger chunks would need too
  /// much data.
  private static final long PIECE_BYTES_MAX = 2_048;

  private static final long POLL_MICROS = 100_000;
  private static final long ABSENCE_MICROS = 2_500_000;

  private boolean isPending;

  boolean isPending() {
    return isPending;
  }

  /// Enables the fault. All migrations must have ended: the fault raises one replica's horizon, and
  /// a migration could copy that horizon to all replicas of its target shard.
  void begin(SimulatedCluster cluster) {
    isPending =
        !cluster.has(DisruptionKind.FULL_DISKS) && !cluster.has(DisruptionKind.SINGLE_REPLICAS);
  }

  Optional<String> unfinished() {
    return Optional.of("the history of " + KEY + " is not yet written and repaired")
        .filter(_ -> isPending);
  }

  /// Injects the version loss. Runs on the thread of the backup's reader, so the feed does not
  /// advance meanwhile.
  void inject(BlockingTask task, SimulatedCluster cluster, SeededRandom chance) {
    ShardMap map = cluster.map().shardMap();
    if (cluster.plan().tuning().flushBytes() <= PIECE_BYTES_MAX
        && !cluster.has(DisruptionKind.DISK_DAMAGE)) {
      writeHistory(task, cluster);
      victim(cluster, map.owner(KEY), chance)
          .ifPresent(one -> damageHistory(task, cluster, one, chance));
    } else {
      task.sleep(ABSENCE_MICROS);
    }
    // Raise one replica's horizon, as the repair of a version behind the horizon may do.
    for (ShardMap.Shard shard : map.shards()) {
      awaitIntactCopies(task, cluster, shard);
      victim(cluster, shard, chance)
          .map(ShardReplica::shardState)
          .ifPresent(state -> state.raiseHorizon(state.closedThrough()));
    }
    cluster.count("raised horizons");
    isPending = false;
  }

  /// Waits until no member needs a transfer or a repair, which could copy the raised horizon to
  /// all.
  private static void awaitIntactCopies(
      BlockingTask task, SimulatedCluster cluster, ShardMap.Shard shard) {
    long slot =
        members(cluster, shard).stream().mapToLong(one -> one.shardState().slot()).max().orElse(0);
    while (!members(cluster, shard).stream().allMatch(one -> isIntact(cluster, one, slot))) {
      task.sleep(POLL_MICROS);
    }
  }

  private static boolean isIntact(SimulatedCluster cluster, ShardReplica replica, long slot) {
    StateReader stored = cluster.world().machine(replica.group().self()).disk().state();
    return replica.shardState().isComplete()
        && replica.shardState().slot() >= slot
        && stored.damage(replica.shard().id()).isEmpty();
  }

  private static List<ShardReplica> members(SimulatedCluster cluster, ShardMap.Shard shard) {
    return cluster
        .replicas()
        .filter(
            one ->
                one.shard().id().equals(shard.id())
                    && shard.replicas().contains(one.group().self()))
        .toList();
  }

  /// Picks a random replica to damage; empty if fewer than three of the shard's members are
  /// running.
  private static Optional<ShardReplica> victim(
      SimulatedCluster cluster, ShardMap.Shard shard, SeededRandom chance) {
    List<ShardReplica> members = members(cluster, shard);
    return members.size() < 3 ? Optional.empty() : Optional.of(chance.pick(members));
  }

  private static void writeHistory(BlockingTask task, SimulatedCluster cluster) {
    Value value = Value.wrap(new byte[(int) cluster.plan().tuning().flushBytes()]);
    for (int written = 0; written < VERSIONS; ) {
      try {
        task.database().put(KEY, value);
        written++;
      } catch (RetriableException | UnknownOutcomeException notNow) {
        task.sleep(POLL_MICROS);
      }
    }
  }

  private static void damageHistory(
      BlockingTask task, SimulatedCluster cluster, ShardReplica victim, SeededRandom chance) {
    long repairs = victim.damage().repairsStored();
    MemoryDisk disk = cluster.machine(victim.group().self()).volume().stores().disk();
    while (!disk.corruptVersion(victim.shard().id(), KEY, chance)) {
      task.sleep(POLL_MICROS);
    }
    cluster.count("rot in a long history");
    // A merge that has already read the block makes the repair unnecessary.
    while (victim.damage().repairsStored() == repairs && !disk.findDamage().isEmpty()) {
      task.sleep(POLL_MICROS);
    }
    Timestamp first = cluster.oracles().versions().writtenAfter(KEY, Timestamp.ZERO).orElseThrow();
    Invariant.check(
        !victim.shardState().horizon().isAfter(first),
        "a repair on %s has dropped versions of %s that the feed needs",
        victim.group().self(),
        KEY);
  }
}
