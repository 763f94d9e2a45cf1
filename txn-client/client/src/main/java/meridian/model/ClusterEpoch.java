package meridian.model;

/// Identifies a period in which a cluster keeps all acknowledged commits. A disaster recovery ends
/// it, and so does a new cluster at the same addresses.
///
/// @param cluster the cluster's identity, or 0 if it has none yet or its release does not report it
/// @param number counts the recoveries that the surviving servers know of
/// @param id a random number that distinguishes recoveries that did not know of each other, or 0
///   before the first
public record ClusterEpoch(long cluster, int number, long id) {
  /// The epoch of a server that reports none.
  public static final ClusterEpoch UNKNOWN = new ClusterEpoch(0, 0, 0);

  /// Returns whether the cluster may have lost commits that were acknowledged in an earlier epoch.
  public boolean mayHaveLostCommitsOf(ClusterEpoch earlier) {
    return number != earlier.number
        || id != earlier.id
        || (cluster != 0 && earlier.cluster != 0 && cluster != earlier.cluster);
  }
}
