package meridian.directory;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.paxos.RoundTripMatrix;

/// The nodes' recent measurements of shards, distances and disk space. They may be stale or
/// missing, and affect only placement and split decisions.
///
/// @param shards each shard's report from its leader
/// @param distances the round trips between nodes
/// @param spareBytes the disk space that each server has beyond its headroom
public record ClusterMeasurements(
    SortedMap<ShardId, Shard> shards,
    RoundTripMatrix distances,
    SortedMap<NodeId, Long> spareBytes) {
  public static final ClusterMeasurements NONE =
      new ClusterMeasurements(new TreeMap<>(), RoundTripMatrix.UNKNOWN, new TreeMap<>());

  /// The data size that adds as much to a node's load as one more replica. `LOAD_PER_WEIGHT` is the
  /// equivalent in requests per second.
  private static final double BYTES_PER_WEIGHT = 256 << 20;

  private static final double LOAD_PER_WEIGHT = 1_000;

  /// A shard's size or load.
  ///
  /// @param middle the key that halves it; empty if no key does
  public record Amount(long total, Optional<Key> middle) {}

  /// A leader's report on its shard.
  ///
  /// @param ballot the reporting leader's ballot
  /// @param bytes the size of the current keys and values at the last scan
  /// @param uncountedBytes the bytes written since that scan
  /// @param load requests per second
  /// @param copies the nodes that are to become members, and each one's lag in slots
  public record Shard(
      Ballot ballot,
      KeyRange keys,
      Amount bytes,
      long uncountedBytes,
      Amount load,
      SortedMap<NodeId, Long> copies) {}

  /// The report on a shard, unless its keys have changed since.
  public Optional<Shard> of(ShardMap.Shard shard) {
    return Optional.ofNullable(shards.get(shard.id()))
        .filter(report -> report.keys().equals(shard.range()));
  }

  /// Returns the load that one replica of a shard puts on its node; 1 if it is empty and idle.
  double weight(ShardMap.Shard shard) {
    return 1
        + of(shard)
            .map(
                report ->
                    Math.floor(
                        report.bytes().total() / BYTES_PER_WEIGHT
                            + report.load().total() / LOAD_PER_WEIGHT))
            .orElse(0.0);
  }

  /// Merges two sets of reports. For each shard, the report with the higher ballot wins.
  public ClusterMeasurements and(ClusterMeasurements other) {
    return merged(List.of(this, other));
  }

  static ClusterMeasurements merged(List<ClusterMeasurements> reports) {
    SortedMap<ShardId, Shard> all = new TreeMap<>();
    SortedMap<NodeId, SortedMap<NodeId, Long>> micros = new TreeMap<>();
    SortedMap<NodeId, Long> spare = new TreeMap<>();
    for (ClusterMeasurements each : reports) {
      each.shards.forEach(
          (id, report) ->
              all.merge(
                  id, report, (one, next) -> one.ballot().isAbove(next.ballot()) ? one : next));
      micros.putAll(each.distances.roundTripMicros());
      spare.putAll(each.spareBytes);
    }
    return new ClusterMeasurements(all, new RoundTripMatrix(micros), spare);
  }
}
