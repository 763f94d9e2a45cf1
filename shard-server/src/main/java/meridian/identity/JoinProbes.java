package meridian.identity;

/// What a server without a cluster has found at its `--join` addresses (rule I7).
///
/// @param hasSilent whether an address does not answer
/// @param hasCluster whether an address has a server that belongs to a cluster
public record JoinProbes(boolean hasSilent, boolean hasCluster) {
  public static final JoinProbes NONE = new JoinProbes(false, false);

  /// Whether a new cluster might not be the only one.
  boolean forbidInit(boolean ignoresUnreachable) {
    return hasCluster || (hasSilent && !ignoresUnreachable);
  }
}
