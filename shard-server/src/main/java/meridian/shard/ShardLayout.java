package meridian.shard;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.commit.Participants;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.paxos.RoundTripMatrix;

/// A cluster's shard map and the replicas of its directory, initially or as later learned.
public record ShardLayout(ShardMap map, List<NodeId> directory) {
  /// The round-trip time assumed between nodes whose distance is unknown.
  private static final long FAR_MICROS = 200_000;

  public ShardLayout {
    directory = List.copyOf(directory);
  }

  /// Returns the directory as a shard. It has its own key space and is addressed by number, never
  /// by key: all user data is in the shards of the map.
  public ShardMap.Shard directoryShard() {
    return new ShardMap.Shard(ShardId.DIRECTORY, KeyRange.from(Key.EMPTY), 0, directory);
  }

  /// Returns the shortest one-way latency of a vote between any two replicas of a shard.
  public long nearestVoteMicros(RoundTripMatrix distances) {
    return shards().stream()
            .flatMap(
                shard ->
                    shard.replicas().stream()
                        .flatMap(
                            leader ->
                                shard.replicas().stream()
                                    .filter(node -> !node.equals(leader))
                                    .map(node -> distances.from(leader).getOrDefault(node, 0L))))
            .mapToLong(Long::longValue)
            .min()
            .orElse(0)
        / 2;
  }

  /// Returns the longest time from a proposal until all replicas know that it is chosen, over all
  /// shards and possible leaders.
  public long knownEverywhereMicros(RoundTripMatrix distances) {
    long longest = 0;
    for (ShardMap.Shard shard : shards()) {
      for (NodeId leader : shard.replicas()) {
        long[] roundTrips =
            shard.replicas().stream()
                .filter(node -> !node.equals(leader))
                .mapToLong(node -> distances.from(leader).getOrDefault(node, FAR_MICROS))
                .sorted()
                .toArray();
        if (roundTrips.length > 0) {
          // The leader and the nearest half of its followers form a majority. If the leader plus
          // one follower is a majority, a follower knows that an entry is chosen as soon as it
          // accepts the entry, so no round trip is added (rule P6).
          long chosen = roundTrips.length > 2 ? roundTrips[(roundTrips.length - 1) / 2] : 0;
          longest = Math.max(longest, chosen + roundTrips[roundTrips.length - 1] / 2);
        }
      }
    }
    return longest;
  }

  /// Returns a transaction's participants in the form that votes report, so that votes under
  /// different shard maps are not combined (rule H8). Call it only on the cluster's initial layout.
  public Participants division(List<ShardId> participants) {
    boolean areFirst =
        participants.stream()
            .allMatch(id -> id.equals(ShardId.DIRECTORY) || map.find(id).isPresent());
    return new Participants(participants, areFirst);
  }

  /// Returns this layout merged with one that was read from the directory.
  public ShardLayout mergedWith(ShardMap other, List<NodeId> otherDirectory) {
    return new ShardLayout(
        map.and(other), other.epoch() >= map.epoch() ? otherDirectory : directory);
  }

  /// Returns the nodes that hold a replica of a shard; empty if the shard does not exist.
  public List<NodeId> replicas(ShardId shard) {
    return shard.equals(ShardId.DIRECTORY)
        ? directory
        : map.find(shard).map(ShardMap.Shard::replicas).orElse(List.of());
  }

  /// Returns the number of replicas on each node that has any.
  public SortedMap<NodeId, Integer> replicaCounts() {
    SortedMap<NodeId, Integer> counts = new TreeMap<>();
    shards()
        .forEach(shard -> shard.replicas().forEach(node -> counts.merge(node, 1, Integer::sum)));
    return counts;
  }

  /// The directory and every shard of the map.
  public List<ShardMap.Shard> shards() {
    return java.util.stream.Stream.concat(
            java.util.stream.Stream.of(directoryShard()), map.all().stream())
        .toList();
  }
}
