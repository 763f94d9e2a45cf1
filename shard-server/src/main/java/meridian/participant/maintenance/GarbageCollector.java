package meridian.participant.maintenance;

import java.util.TreeMap;
import meridian.entry.Command;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.Settings;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;

/// Logs, at the leader, which outcomes and versions the replicas may delete (rules G3, G5), and
/// reports to the other shards which transactions are settled here.
public final class GarbageCollector {
  /// The maximum number of collection intervals between an idle shard's rounds. Idle shards back
  /// off because each round causes work at every other server.
  private static final long IDLE_PERIODS_MAX = 6;

  private final ShardId shard;
  private final Settings settings;
  private final Group group;

  private final HorizonTracker horizon;

  private final AwaitedParticipants awaited;

  private long collectedMicros;

  /// Whether this leader has expired snapshots using a clock that may not have caught up after a
  /// restart.
  private boolean isExpiryProvisional;

  public GarbageCollector(
      ShardId shard,
      Settings settings,
      Group group,
      ShardState shardState,
      HorizonTracker horizon) {
    this.shard = shard;
    this.settings = settings;
    this.group = group;

    this.horizon = horizon;
    this.awaited = new AwaitedParticipants(shardState, settings.outcomeMillis());
  }

  public void tick(Voter leading, Timestamp clock, Now now, Effects out) {
    long usual = settings.collectMicros();
    long periodMicros = Math.max(usual, Math.min(group.idleMicros() / 2, IDLE_PERIODS_MAX * usual));
    if (now.monotonicMicros() - collectedMicros >= periodMicros) {
      collectedMicros = now.monotonicMicros();
      collect(leading, clock, now, out);
    }
  }

  /// Expires the snapshots that may have shown commits lost in a rebuild (rule N14). This must
  /// precede any `ClosedTimestamp` of the ballot. Every leader repeats it, since the log does not
  /// show whether an earlier one has. The directory shard is exempt: its rebuild raises counters
  /// such as the map's epoch instead (rule N9).
  public void expireLostSnapshots(Voter leading, Timestamp clock, Effects out) {
    boolean isRebuilt = group.configuration().isRebuilt() && !shard.equals(ShardId.DIRECTORY);
    isExpiryProvisional = isRebuilt && !isRebuildRecorded();
    if (isRebuilt) {
      leading.append(new Command.Collect(Timestamp.ZERO, new TreeMap<>(), 0, clock), out);
    }
  }

  /// Expires the snapshots again once the clock is reliable. After a restart, a node's clock does
  /// not advance until enough servers have answered (rule K3). The node reads no map before that,
  /// so a map with the rebuild proves that the clock has caught up.
  void confirmExpiry(Voter leading, Timestamp clock, Effects out) {
    if (isExpiryProvisional && isRebuildRecorded()) {
      expireLostSnapshots(leading, clock, out);
    }
  }

  private boolean isRebuildRecorded() {
    return group.recordedConfiguration() == group.configuration().number();
  }

  /// Returns the oldest timestamp that change feeds need. A shard that is short of disk space
  /// ignores its feeds, so that writes can resume (rule W13).
  private Timestamp neededByFeeds(Voter leading, Timestamp clock) {
    if (shard.equals(ShardId.DIRECTORY) || !group.blockingFullDisks().isEmpty()) {
      return Timestamp.MAX;
    }
    KeyRange keys = leading.tail().ownership().keys().orElseGet(group::keys);
    return group.protectedTimestamps().oldest(keys, clock);
  }

  private void collect(Voter leading, Timestamp clock, Now now, Effects out) {
    group.reportSettled(out);
    Timestamp watermark = clock.minusMillis(settings.outcomeMillis());
    if (watermark.isAfter(leading.tail().watermark())) {
      horizon.protect(neededByFeeds(leading, clock));
      var resolvedElsewhere = awaited.select(group.settledShards().resolved(), watermark);
      // Do not advance the horizon during a migration: neither source nor target may collect
      // versions that are being copied (rule H3).
      boolean isCopying = leading.tail().ownership().migrations().plan().isPresent();
      leading.append(
          isCopying
              ? new Command.Collect(watermark, resolvedElsewhere, 0, Timestamp.ZERO)
              : horizon.collect(watermark, resolvedElsewhere, clock, now),
          out);
    }
  }
}
