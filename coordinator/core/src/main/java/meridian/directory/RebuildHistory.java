package meridian.directory;

import static meridian.directory.RisingSettings.number;
import static meridian.directory.RisingSettings.raised;

import java.util.List;
import java.util.Map;
import meridian.identity.Epoch;
import meridian.model.ClusterEpoch;
import meridian.model.KeyRange;
import meridian.model.RequestResults;
import meridian.model.ShardId;
import meridian.model.SqlSpace;
import meridian.model.Timestamp;

/// What the cluster map records of the rebuilds of data shards, so that coordinators can protect
/// their clients (rules N33 to N36).
///
/// @param serial counts the stored rebuilds that began no epoch. Every new rebuild begins one, but
///   the count remains part of the epoch that clients know
/// @param random drawn by the last recovery. All other values only rise
/// @param invalidated the last serial for which the caches of SQL connections were invalidated
/// @param doubtsUntilMillis see [#doubtsRequests]
public record RebuildHistory(
    int serial,
    long random,
    int invalidated,
    long lastMillis,
    long doubtsUntilMillis,
    boolean mayHaveLostSqlKeys) {
  private static final int SERIALS_PER_GENERATION = 1 << 16;

  private static final String SERIAL = "rebuild.serial";
  private static final String RANDOM = "rebuild.random";
  private static final String INVALIDATED = "rebuild.invalidated";
  private static final String LAST = "rebuild.last";
  private static final String RECEIPTS_LOST = "rebuild.receipts-lost";
  private static final String SQL_LOST = "rebuild.sql-lost";
  private static final String REPEATS_ACCEPTED = "rebuild.repeats-accepted";

  public static RebuildHistory of(ClusterMap map) {
    long lost = number(map, RECEIPTS_LOST);
    return new RebuildHistory(
        RisingSettings.count(map, SERIAL),
        number(map, RANDOM),
        RisingSettings.count(map, INVALIDATED),
        number(map, LAST),
        lost > number(map, REPEATS_ACCEPTED) ? lost + RequestResults.LIFETIME_MILLIS : 0,
        number(map, SQL_LOST) > 0);
  }

  /// The epoch that clients are told.
  ///
  /// @param reported the highest serial that this node has heard of
  public ClusterEpoch clientEpoch(long cluster, Epoch epoch, int reported) {
    int latest = Math.max(serial, reported);
    return new ClusterEpoch(
        cluster, epoch.number() + latest % SERIALS_PER_GENERATION, epochId(reported));
  }

  /// The serial changes the id even if the directory has lost that rebuild's random number.
  public long epochId(int reported) {
    return random + Math.max(serial, reported);
  }

  static ClusterMap withRandom(ClusterMap map, long random) {
    return map.with(map.wishes().with(Map.of(RANDOM, String.valueOf(random))));
  }

  /// Returns the map with the time of a shard's rebuild.
  public static ClusterMap rebuilt(ClusterMap map, ShardId id, Timestamp now) {
    return withTime(
        map, now, mayLoseOnlyReceipts(map, id), mayHold(map, id, KeyRange.prefix(SqlSpace.ROOT)));
  }

  /// Returns the map with rebuilds of which only the serial has survived.
  public static ClusterMap presumed(ClusterMap map, int serial, Timestamp now) {
    return serial > number(map, SERIAL)
        ? raised(withTime(map, now, true, true), SERIAL, serial)
        : map;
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

  static boolean mayHold(ClusterMap map, ShardId id, KeyRange keys) {
    boolean mayHaveReceived =
        map.cuts()
            .migrations()
            .plan()
            .filter(plan -> plan.target().equals(id) && plan.keys().overlaps(keys))
            .isPresent();
    return mayHaveReceived || map.shard(id).orElseThrow().shard().range().overlaps(keys);
  }

  /// Whether the last rebuild is later than a timestamp.
  public boolean isAfter(Timestamp time) {
    return time.millis() < lastMillis;
  }

  /// Whether a request at this time may repeat one whose receipt is lost, unless an operator has
  /// accepted that.
  public boolean doubtsRequests(Timestamp time) {
    return time.millis() < doubtsUntilMillis;
  }

  public static ClusterMap acceptingRepeats(ClusterMap map) {
    return raised(map, REPEATS_ACCEPTED, number(map, RECEIPTS_LOST));
  }

  /// Whether a rebuild without an epoch is unfinished, as far as this map shows (rule N33).
  ///
  /// @param reported the highest serial that this node has heard of
  public boolean isUnfinished(int reported) {
    return invalidated < Math.max(serial, reported);
  }

  public static ClusterMap invalidated(ClusterMap map, int serial) {
    return raised(map, INVALIDATED, serial);
  }

  /// Restores what a rebuild of the directory has lost, except for the random number, which could
  /// revive an epoch that has ended.
  static ClusterMap merged(ClusterMap map, ClusterMap earlier) {
    ClusterMap all = map;
    for (String name : List.of(SERIAL, LAST, RECEIPTS_LOST, SQL_LOST, REPEATS_ACCEPTED)) {
      all = raised(all, name, number(earlier, name));
    }
    return all;
  }
}
