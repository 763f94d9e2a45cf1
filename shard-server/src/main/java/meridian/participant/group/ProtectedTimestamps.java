package meridian.participant.group;

import java.util.List;
import java.util.Optional;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardMap;
import meridian.model.Timestamp;

/// The history that change feeds need, according to one snapshot of the directory (rule W13).
///
/// @param asOf the timestamp of that snapshot. A feed that is not in the snapshot starts after this
///   timestamp
/// @param isMerging whether a merge was under way after the snapshot was read (rule W14)
public record ProtectedTimestamps(Timestamp asOf, List<ChangeFeed> feeds, boolean isMerging) {
  /// Protects no history. Used in a cluster that has never had a change feed.
  public static final ProtectedTimestamps NONE =
      new ProtectedTimestamps(Timestamp.MAX, List.of(), false);

  /// Protects all history. Used until a server has read the change feeds.
  public static final ProtectedTimestamps UNKNOWN =
      new ProtectedTimestamps(Timestamp.ZERO, List.of(), false);

  /// How far a feed may be behind before it counts as lagging. A reader that keeps up confirms its
  /// position more often.
  private static final long LAG_MILLIS = 60_000;

  /// Drops the feeds that had expired at `asOf`. The current time is not used, because a reader may
  /// have advanced its feed since the snapshot.
  public ProtectedTimestamps {
    feeds = feeds.stream().filter(feed -> !feed.isExpiredAt(asOf)).toList();
  }

  /// Returns the timestamp that a shard's horizon must not pass.
  ///
  /// @param keys the shard's key range. If it is empty, all feeds count, because the shard may be
  ///   about to receive any keys
  public Timestamp oldest(KeyRange keys, Timestamp clock) {
    Timestamp oldest =
        feeds.stream()
            .filter(feed -> isMerging || keys.isEmpty() || feed.keys().overlaps(keys))
            .map(ChangeFeed::position)
            .reduce(asOf, Timestamp::min);
    return Timestamp.max(oldest, clock.minusMillis(ChangeFeed.KEEP_MILLIS_MAX));
  }

  /// Returns whether a feed on some of the keys has a backlog (rule W19).
  public boolean hasLaggingFeed(KeyRange keys) {
    return feeds.stream()
        .filter(feed -> feed.keys().overlaps(keys))
        .anyMatch(feed -> feed.position().isBefore(asOf.minusMillis(LAG_MILLIS)));
  }

  /// Returns a change feed that prevents merging the two shards at a boundary, because it covers
  /// only one of them. The merged shard would take the later of their horizons, and could lose
  /// history that the feed needs (rule W14).
  public Optional<ChangeFeed> againstMergeAt(Key boundary, ShardMap map) {
    KeyRange right = map.owner(boundary).range();
    return map.shards().stream()
        .map(ShardMap.Shard::range)
        .filter(left -> left.end().equals(Optional.of(boundary)))
        .flatMap(
            left ->
                feeds.stream()
                    .filter(feed -> feed.keys().overlaps(left) != feed.keys().overlaps(right)))
        .findFirst();
  }
}
