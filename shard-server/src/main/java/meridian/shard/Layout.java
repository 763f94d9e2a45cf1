package meridian.shard;

import java.util.List;
import meridian.commit.Participants;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.paxos.Distances;

/// Which shards there are when a cluster first starts, and who keeps the directory.
public record Layout(ShardMap map, List<NodeId> directory) {
  /// A round trip between nodes of which nobody knows how far they are from each other.
  private static final long FAR_MICROS = 200_000;

  public Layout {
    directory = List.copyOf(directory);
  }

  /// The directory as a shard. It has a key space of its own, which is reached by its number and
  /// never by a key: whatever a user writes lies in the shards of the map.
  public ShardMap.Shard directoryShard() {
    return new ShardMap.Shard(ShardId.DIRECTORY, KeyRange.from(Key.EMPTY), 0, directory);
  }

  /// The shortest time that any vote takes from one replica to another region's, whoever leads.
  public long nearestVoteMicros(Distances distances) {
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

  /// The longest time that anything which the leader of a shard proposes takes to be known as
  /// chosen to all of its replicas, whoever of them leads.
  public long knownEverywhereMicros(Distances distances) {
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
          // With the leader, the nearest half of the others is a majority; where that is one, each
          // knows for itself (rule P6).
          long chosen = roundTrips.length > 2 ? roundTrips[(roundTrips.length - 1) / 2] : 0;
          longest = Math.max(longest, chosen + roundTrips[roundTrips.length - 1] / 2);
        }
      }
    }
    return longest;
  }

  /// What tells one division of a transaction from another (rule H8), if this is the layout that
  /// the cluster began with.
  public Participants division(List<ShardId> participants) {
    boolean areFirst =
        participants.stream()
            .allMatch(id -> id.equals(ShardId.DIRECTORY) || map.find(id).isPresent());
    return new Participants(participants, areFirst);
  }

  /// What this layout and one from the directory know together.
  public Layout and(ShardMap other, List<NodeId> otherDirectory) {
    return new Layout(map.and(other), other.epoch() >= map.epoch() ? otherDirectory : directory);
  }

  /// Who has a replica of a shard; nobody if there is no such shard.
  public List<NodeId> replicas(ShardId shard) {
    return shard.equals(ShardId.DIRECTORY)
        ? directory
        : map.find(shard).map(ShardMap.Shard::replicas).orElse(List.of());
  }

  /// How many nodes have a replica of something.
  int servers() {
    return (int) shards().stream().flatMap(s -> s.replicas().stream()).distinct().count();
  }

  /// The directory and every shard of the map.
  public List<ShardMap.Shard> shards() {
    return java.util.stream.Stream.concat(
            java.util.stream.Stream.of(directoryShard()), map.all().stream())
        .toList();
  }
}
