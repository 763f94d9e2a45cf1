package meridian.control;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.directory.Automation;
import meridian.directory.ChangeRefusedException;
import meridian.directory.ClusterMeasurements;
import meridian.directory.SplitPlanner;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.paxos.RoundTripMatrix;
import meridian.storage.tables.LiveSizeCounter;
import meridian.storage.tables.ShardSizeScanner;

/// Measures the size and load of the shards that a server leads. A shard is rescanned only after
/// enough writes, so measuring costs a fraction of writing.
final class ShardStatsCollector {
  /// Writes cause a rescan only once they exceed `1 / PARTS` of the split limit.
  private static final int PARTS = 8;

  /// A shard with few writes is rescanned only after this multiple of its last scan's duration.
  private static final int RESCAN_DELAY_FACTOR = 1_000;

  /// Round-trip times are rounded to this step, so that an idle cluster's reports do not change.
  private static final long STEP_MICROS = 10_000;

  private record Counted(
      KeyRange keys, ClusterMeasurements.Amount bytes, long flushedBytes, long restUntilNanos) {}

  private final ControlPlaneHost host;
  private final LocalClusterMap local;
  private final ShardSizeScanner stored;
  private final ShardLoadSampler traffic;
  private final Map<ShardId, Counted> counts = new TreeMap<>();
  private long takenNanos;

  ShardStatsCollector(
      ControlPlaneHost host,
      LocalClusterMap local,
      ShardSizeScanner stored,
      ShardLoadSampler traffic) {
    this.host = host;
    this.local = local;
    this.stored = stored;
    this.traffic = traffic;
    this.takenNanos = host.monotonicNanos();
  }

  /// Returns this server's current report.
  ///
  /// @throws ChangeRefusedException if the process is stopping, since a scan may be incomplete
  ClusterMeasurements take() throws ChangeRefusedException {
    long now = host.monotonicNanos();
    Map<ShardId, ClusterMeasurements.Amount> loads =
        traffic.take(Duration.ofNanos(now - takenNanos));
    takenNanos = now;
    List<LocalReplica> replicas = host.replicas();
    SortedMap<ShardId, ClusterMeasurements.Shard> shards = new TreeMap<>();
    replicas.stream()
        .filter(LocalReplica::serves)
        .forEach(replica -> shards.put(replica.shard(), report(replica, loads)));
    if (host.isStopping()) {
      throw ChangeRefusedException.temporary("this node is stopping");
    }
    counts.keySet().retainAll(replicas.stream().map(LocalReplica::shard).toList());
    SortedMap<NodeId, Long> roundTrips = new TreeMap<>();
    host.roundTripMicros()
        .forEach((server, micros) -> roundTrips.put(server, micros - micros % STEP_MICROS));
    NodeId self = host.self().orElseThrow();
    SortedMap<NodeId, Long> spare = new TreeMap<>();
    host.spareBytes().ifPresent(bytes -> spare.put(self, roundedDown(bytes)));
    return new ClusterMeasurements(shards, RoundTripMatrix.UNKNOWN.with(self, roundTrips), spare);
  }

  /// Rounds down by less than an eighth, so that the disk space used by one report does not trigger
  /// another.
  private static long roundedDown(long bytes) {
    return bytes - bytes % Math.max(1, Long.highestOneBit(bytes) / PARTS);
  }

  private ClusterMeasurements.Shard report(
      LocalReplica replica, Map<ShardId, ClusterMeasurements.Amount> loads) {
    ClusterMeasurements.Amount none = new ClusterMeasurements.Amount(0, Optional.empty());
    if (replica.shard().equals(ShardId.DIRECTORY)) {
      // Omit the directory's size and load: reports are written there, so each would trigger
      // another.
      return new ClusterMeasurements.Shard(
          replica.ballot(), replica.range(), none, 0, none, replica.copies());
    }
    Counted counted =
        Optional.ofNullable(counts.get(replica.shard()))
            .filter(last -> !isDue(last, replica))
            .orElseGet(() -> count(replica));
    counts.put(replica.shard(), counted);
    ClusterMeasurements.Amount load = loads.getOrDefault(replica.shard(), none);
    return new ClusterMeasurements.Shard(
        replica.ballot(),
        replica.range(),
        counted.bytes(),
        replica.writtenBytes() - counted.flushedBytes(),
        new ClusterMeasurements.Amount(
            load.total(), load.middle().map(ShardStatsCollector::truncateKey)),
        replica.copies());
  }

  private boolean isDue(Counted last, LocalReplica replica) {
    long flushed = replica.flushedBytes() - last.flushedBytes();
    Automation automation = local.map().automation();
    long limit = (automation.splitBytes() > 0 ? automation : Automation.DEFAULT).splitBytes();
    long size = last.bytes().total();
    // Precision matters only near the limit. Elsewhere it would make a load read its data many
    // times over.
    boolean mayHavePassedLimit = size <= limit && size + flushed > limit;
    // A negative difference means that a snapshot has replaced the replica's state.
    return !last.keys().equals(replica.range())
        || flushed < 0
        || (flushed > limit / PARTS && (mayHavePassedLimit || flushed > size / 2))
        || (flushed > 0 && host.monotonicNanos() - last.restUntilNanos() > 0);
  }

  private Counted count(LocalReplica replica) {
    long begun = host.monotonicNanos();
    LiveSizeCounter live = stored.live(replica.shard(), replica.range(), () -> !host.isStopping());
    return new Counted(
        replica.range(),
        new ClusterMeasurements.Amount(
            live.bytes(), live.middle().map(ShardStatsCollector::truncateKey)),
        replica.flushedBytes(),
        begun + RESCAN_DELAY_FACTOR * (host.monotonicNanos() - begun));
  }

  private static Key truncateKey(Key key) {
    return Key.wrap(
        Arrays.copyOf(key.unsafeBytes(), Math.min(key.size(), SplitPlanner.SPLIT_KEY_BYTES_MAX)));
  }
}
