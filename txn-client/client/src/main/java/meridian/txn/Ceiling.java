package meridian.txn;

import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.Timestamp;

/// A timestamp that the leaders of some keys have reported. If it is proven, no commit of those
/// keys that was acknowledged before the request has a later timestamp (rule S19).
///
/// @param isProven false if a shard is leaderless, is part of a federation, runs release 0.5.0, or
///   has a writer that stays undecided
/// @param clock the coordinator's time
/// @param shards the shards of `ranges`. The ceiling also holds for their other keys
/// @param mapEpoch the epoch of the map that says which keys those are, if it is known
/// @param isDistant whether the request has waited for another region
record Ceiling(
    Timestamp at,
    boolean isProven,
    Timestamp clock,
    List<KeyRange> ranges,
    Set<ShardId> shards,
    OptionalLong mapEpoch,
    boolean isDistant) {
  /// Returns the ceiling of leaders that have not answered.
  static Ceiling unknown(List<KeyRange> ranges, Timestamp clock) {
    return new Ceiling(
        Timestamp.ZERO,
        false,
        clock,
        ranges,
        Collections.emptySortedSet(),
        OptionalLong.empty(),
        false);
  }

  /// Returns a proven ceiling of the keys that were asked for. A demanded proof says nothing about
  /// the other keys of a leaderless or federated shard (rule S24).
  Ceiling provenAt(Timestamp other) {
    return new Ceiling(other, true, clock, ranges, shards, OptionalLong.empty(), isDistant);
  }

  /// Whether the ceiling is about the keys of a page. Under another map, they may have migrated to
  /// the page's shard from one that was not asked.
  ///
  /// @param routedBy the epoch of the map that has routed the page's read
  boolean concerns(Reading.Page page, OptionalLong routedBy) {
    return (mapEpoch.isPresent() && mapEpoch.equals(routedBy) && shards.contains(page.shard()))
        || Loops.any(ranges, range -> range.covers(page.covered()));
  }

  /// Whether asking again for a page's shard would prove no more than this answer does.
  boolean answersFor(Reading.Page page, OptionalLong routedBy) {
    boolean provesNoShard = !isProven || mapEpoch.isEmpty();
    return concerns(page, routedBy) || (provesNoShard && shards.contains(page.shard()));
  }

  /// Whether the ceiling is about all keys that another one was asked for.
  boolean includes(Ceiling other) {
    return mapEpoch.isPresent()
        && mapEpoch.equals(other.mapEpoch)
        && shards.containsAll(other.shards);
  }
}
