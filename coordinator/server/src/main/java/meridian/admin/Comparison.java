package meridian.admin;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The result of comparing some consecutive keys of a shard. Keys are hexadecimal.
///
/// @param compared the servers whose replicas were read
/// @param unverified why each of the other members was not
/// @param isStale whether a change of the shard interfered, so that a repetition may do better
/// @param keys how many have a value on any compared replica
/// @param next where to continue, if not at `shardEnd`
/// @param shardEnd the first key of the next shard, if there is one
public record Comparison(
    String shard,
    List<String> compared,
    SortedMap<String, String> unverified,
    boolean isStale,
    long keys,
    List<Difference> differences,
    Optional<String> next,
    Optional<String> shardEnd) {
  /// A key on which replicas disagree.
  ///
  /// @param replicas by server, `absent` or a hash of the value, commit timestamp and lifetime
  public record Difference(String key, SortedMap<String, String> replicas) {}

  /// The applied slot of one replica, and a timestamp that covers it.
  public record Position(long slot, long timestamp) {}

  /// One replica's contribution.
  ///
  /// @param isBehind whether it cannot answer yet; the rest is empty then
  /// @param next the first key that it has not read, if there is one
  public record Hashes(boolean isBehind, List<Chunk> chunks, Optional<String> next) {}

  /// Consecutive keys that have a value.
  public record Chunk(String last, int keys, String hash) {}
}
