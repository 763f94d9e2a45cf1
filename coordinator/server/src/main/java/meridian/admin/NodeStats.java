package meridian.admin;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The statistics of one node. Counts are cumulative: subtract two snapshots with the same
/// `startedMillis` to get rates.
///
/// @param commits transactions and programs that committed for the clients of this node
/// @param shardCommits commits that it coordinated on data shards; a batch of programs counts once
/// @param fastCommits those of `shardCommits` that took the fast path
/// @param reads read requests that it answered
/// @param aborts aborted attempts by reason, such as `read_conflict`
/// @param elections how often one of its replicas became leader
/// @param hotKeys those that the caller may read, hottest first
/// @param lockWaits the longest current waits for keys that the caller may read
/// @param slowTransactions newest first
public record NodeStats(
    String node,
    String region,
    long startedMillis,
    long uptimeMillis,
    long commits,
    long shardCommits,
    long fastCommits,
    long reads,
    SortedMap<String, Long> aborts,
    long unknownOutcomes,
    long elections,
    Histogram commitLatency,
    Histogram readLatency,
    Histogram syncLatency,
    Histogram flushLatency,
    List<Peer> peers,
    List<Shard> shards,
    List<KeyLoad> hotKeys,
    List<LockWait> lockWaits,
    List<SlowTransaction> slowTransactions) {

  /// A distribution of durations.
  ///
  /// @param boundsMicros the inclusive upper bound of each bucket, the same in all histograms
  /// @param counts the number of observations in each bucket (not cumulative), with one extra
  ///   element for the observations above the last bound
  public record Histogram(List<Long> boundsMicros, List<Long> counts, long sumMicros) {}

  /// The link to another server.
  ///
  /// @param clockOffsetMicros how far the peer's clock is ahead of this node's
  public record Peer(
      String node,
      String region,
      boolean connected,
      Optional<Long> roundTripMicros,
      Optional<Long> clockOffsetMicros) {}

  /// A local replica. Shard 0 is the directory.
  ///
  /// @param role `leader` or `follower`
  /// @param lag chosen log entries that it has not applied
  /// @param closedLagMillis the age of its closed timestamp, if it has one
  /// @param bytes its approximate size
  /// @param reads read requests that it received
  /// @param writes vote requests that it received as leader
  public record Shard(
      int shard,
      String role,
      long lag,
      Optional<Long> closedLagMillis,
      long bytes,
      long reads,
      long writes) {}

  /// The estimated recent use of a key by this node's clients. Counts halve every 30 seconds.
  public record KeyLoad(String key, long accesses, long conflicts) {}

  /// A transaction of this node's clients that waits for a locked key.
  ///
  /// @param holder the transaction that has locked it; empty during a change of leader
  public record LockWait(
      String key, String transaction, String user, Optional<String> holder, long waitedMicros) {}

  /// A request that exceeded the slow-request threshold.
  ///
  /// @param id the request's number in this node's log
  /// @param keys the request's first few keys, omitting those that the caller may not read
  public record SlowTransaction(
      String id,
      String kind,
      String outcome,
      long startedMillis,
      long durationMicros,
      List<String> keys,
      List<Step> timeline) {}

  /// An interval of a request's timeline.
  ///
  /// @param node the server that was asked
  /// @param startMicros the time since the request arrived
  public record Step(
      String name, String node, String region, long startMicros, long durationMicros) {}
}
