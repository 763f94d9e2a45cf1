package meridian.directory;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.log.Ballot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.paxos.Distances;

/// What nodes have lately measured. It may be old or missing: only choices depend on it.
///
/// @param shards by their leaders
/// @param distances between nodes
/// @param spareBytes the disk space that each server has beyond its headroom
public record Reports(
    SortedMap<ShardId, Shard> shards, Distances distances, SortedMap<NodeId, Long> spareBytes) {
  public static final Reports NONE =
      new Reports(new TreeMap<>(), Distances.UNKNOWN, new TreeMap<>());

  /// So many bytes, or so many requests a second, weigh as much as one more replica.
  private static final double BYTES_PER_WEIGHT = 256 << 20;

  private static final double LOAD_PER_WEIGHT = 1_000;

  /// How much there is of something in a shard.
  ///
  /// @param middle the key below which half of it lies; nothing where no key divides it
  public record Amount(long total, Optional<Key> middle) {}

  /// @param ballot of the leader that reports
  /// @param bytes of the newest keys and values, when they were last counted
  /// @param uncountedBytes written since
  /// @param load requests a second
  /// @param copies who is to become a member, and how many slots each has to go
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

  /// How much a replica of a shard asks of its node; 1 where it is empty and idle.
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

  /// Both together; of two leaders the later one counts.
  public Reports and(Reports other) {
    SortedMap<ShardId, Shard> all = new TreeMap<>(shards);
    other.shards.forEach(
        (id, report) ->
            all.merge(id, report, (one, next) -> one.ballot().isAbove(next.ballot()) ? one : next));
    SortedMap<NodeId, SortedMap<NodeId, Long>> micros = new TreeMap<>(distances.roundTripMicros());
    micros.putAll(other.distances.roundTripMicros());
    SortedMap<NodeId, Long> spare = new TreeMap<>(spareBytes);
    spare.putAll(other.spareBytes);
    return new Reports(all, new Distances(micros), spare);
  }
}
