package meridian.model;

/// Internal: a key interval that a transaction read, as of a slot in its shard's log. The read is
/// valid while no later entry has written in the interval, so that no update or new key is missed
/// (rule S1). A point read is an interval of one key.
public record Observed(KeyRange range, long slot) {
  /// A special slot value, which asks the shard to perform the read when it votes, as of the log
  /// slot of that vote. The vote keeps the keys from changing, so a read of several shards sees a
  /// single point in time (rule S7).
  public static final long AT_VOTE = Long.MAX_VALUE;

  private static final int TIMESTAMP_BITS = 46;
  private static final long UNLOGGED_TAG = 0b10;

  /// Returns the number that stands for the slot of a leaderless commit that has none yet (rule
  /// O20). It keeps the timestamp modulo 12 days, which is far longer than a transaction lives. Its
  /// tag distinguishes it from real slots and from [#AT_VOTE], and lies below the rebuild count.
  public static long unloggedSlot(Timestamp version) {
    return (UNLOGGED_TAG << TIMESTAMP_BITS) | (version.packed() & ((1L << TIMESTAMP_BITS) - 1));
  }

  public boolean isAtVote() {
    return slot == AT_VOTE;
  }

  /// Whether the slot names the version of one key, and so cannot be compared with other slots.
  public boolean isUnlogged() {
    return ((slot >>> TIMESTAMP_BITS) & 0b11) == UNLOGGED_TAG;
  }
}
