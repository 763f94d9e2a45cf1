package meridian.entry;

/// Identifies a period in which a shard is leaderless, by the log entry that began it (rule O10).
///
/// @param configuration the number of the configuration that votes in the period. The slot alone is
///   ambiguous, because a rebuilt group may reuse it
public record Period(int configuration, long slot) {
  /// Returns whether a group of this size can be leaderless. With more than five replicas, the
  /// reports of a majority cannot show which of two conflicting transactions has won its vote (rule
  /// O9).
  public static boolean isPossibleWith(int replicas) {
    return replicas == 3 || replicas == 5;
  }

  /// Returns whether a ballot that finds this period open belongs to a rebuilt shard. Nothing else
  /// changes the members within a period (rule O13).
  public boolean isInterruptedBy(Ballot ballot) {
    return configuration < ballot.configuration();
  }
}
