package meridian.model;

/// The identifier of a shard and of its replication group. Shard 0 is the directory.
public record ShardId(int number) implements Comparable<ShardId> {
  /// The shard that stores the shard map and the cluster's internal keys.
  public static final ShardId DIRECTORY = new ShardId(0);

  @Override
  public int compareTo(ShardId other) {
    return Integer.compare(number, other.number);
  }

  @Override
  public String toString() {
    return "s" + number;
  }
}
