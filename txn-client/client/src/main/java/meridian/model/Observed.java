package meridian.model;

/// Internal: a key interval that a transaction read, as of a slot in its shard's log. The read is
/// valid while no later entry has written in the interval, so that no update or new key is missed
/// (rule S1). A point read is an interval of one key.
public record Observed(KeyRange range, long slot) {
  /// A special slot value, which asks the shard to perform the read when it votes, as of the log
  /// slot of that vote. The vote keeps the keys from changing, so a read of several shards sees a
  /// single point in time (rule S7).
  public static final long AT_VOTE = Long.MAX_VALUE;

  public boolean isAtVote() {
    return slot == AT_VOTE;
  }
}
