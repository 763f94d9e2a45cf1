package meridian.directory;

import java.util.List;
import java.util.Map;
import meridian.identity.Epoch;
import meridian.model.KeyRange;
import meridian.model.RequestResults;
import meridian.model.ShardId;
import meridian.model.SqlSpace;
import meridian.model.Timestamp;

/// What the cluster map records of the rebuilds of data shards, so that coordinators can protect
/// their clients (rules N33 to N35). Every value only rises.
public final class RebuildHistory {
  private static final String COUNT = "rebuild.count";
  private static final String INVALIDATED = "rebuild.invalidated";
  private static final String LAST = "rebuild.last";
  private static final String RECEIPTS_LOST = "rebuild.receipts-lost";
  private static final String SQL_LOST = "rebuild.sql-lost";
  private static final String REPEATS_ACCEPTED = "rebuild.repeats-accepted";

  private RebuildHistory() {}

  /// How many data shards were rebuilt outside a recovery.
  public static int count(ClusterMap map) {
    return Math.toIntExact(number(map, COUNT));
  }

  /// The epoch number that clients are told.
  public static int clientEpoch(ClusterMap map, Epoch epoch) {
    return epoch.number() + count(map);
  }

  public static ClusterMap counted(ClusterMap map, int count) {
    return raised(map, COUNT, count);
  }

  /// Returns the map with the time of a shard's rebuild.
  public static ClusterMap rebuilt(ClusterMap map, ShardId id, Timestamp now) {
    return withTime(
        map, now, mayLoseOnlyReceipts(map, id), mayHold(map, id, KeyRange.prefix(SqlSpace.ROOT)));
  }

  /// Returns the map with rebuilds of which only the count has survived.
  public static ClusterMap presumed(ClusterMap map, int count, Timestamp now) {
    return count > count(map) ? counted(withTime(map, now, true, true), count) : map;
  }

  private static ClusterMap withTime(
      ClusterMap map, Timestamp now, boolean losesReceipts, boolean losesSql) {
    ClusterMap next = raised(map, LAST, now.millis());
    next = raised(next, RECEIPTS_LOST, losesReceipts ? now.millis() : 0);
    return raised(next, SQL_LOST, losesSql ? now.millis() : 0);
  }

  /// Whether a shard may hold the receipts of writes that another shard keeps.
  private static boolean mayLoseOnlyReceipts(ClusterMap map, ShardId id) {
    boolean wasAlwaysAlone =
        map.shardMap().all().size() == 1 && map.cuts().migrations().count() == 0;
    return !wasAlwaysAlone && mayHold(map, id, RequestResults.ALL);
  }

  private static boolean mayHold(ClusterMap map, ShardId id, KeyRange keys) {
    boolean mayHaveReceived =
        map.cuts()
            .migrations()
            .plan()
            .filter(plan -> plan.target().equals(id) && plan.keys().overlaps(keys))
            .isPresent();
    return mayHaveReceived || map.shard(id).orElseThrow().shard().range().overlaps(keys);
  }

  public static boolean mayHaveLostSqlKeys(ClusterMap map) {
    return number(map, SQL_LOST) > 0;
  }

  /// Whether a timestamp precedes the last rebuild.
  public static boolean precedes(Timestamp time, ClusterMap map) {
    return time.millis() < number(map, LAST);
  }

  /// Whether a request at this time may repeat one whose receipt is lost, unless an operator has
  /// accepted that.
  public static boolean doubtsRequests(Timestamp time, ClusterMap map) {
    long lost = number(map, RECEIPTS_LOST);
    return lost > number(map, REPEATS_ACCEPTED)
        && time.millis() < lost + RequestResults.LIFETIME_MILLIS;
  }

  public static ClusterMap acceptingRepeats(ClusterMap map) {
    return raised(map, REPEATS_ACCEPTED, number(map, RECEIPTS_LOST));
  }

  /// Whether SQL connections may still use what they cached before a rebuild.
  public static boolean awaitsInvalidation(ClusterMap map) {
    return number(map, INVALIDATED) < count(map);
  }

  public static ClusterMap invalidated(ClusterMap map, int count) {
    return raised(map, INVALIDATED, count);
  }

  /// Restores what a rebuild of the directory has lost.
  static ClusterMap merged(ClusterMap map, ClusterMap earlier) {
    ClusterMap all = map;
    for (String name : List.of(COUNT, LAST, RECEIPTS_LOST, SQL_LOST, REPEATS_ACCEPTED)) {
      all = raised(all, name, number(earlier, name));
    }
    return all;
  }

  private static long number(ClusterMap map, String name) {
    return Long.parseLong(map.wishes().settings().getOrDefault(name, "0"));
  }

  private static ClusterMap raised(ClusterMap map, String name, long value) {
    return value > number(map, name)
        ? map.with(map.wishes().with(Map.of(name, String.valueOf(value))))
        : map;
  }
}
