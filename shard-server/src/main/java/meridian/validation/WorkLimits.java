package meridian.validation;

/// Bounds on a participant's work and memory. The simulator shrinks them, so that short runs reach
/// them.
///
/// @param scanKeysMax the maximum number of keys that one read request or validation step visits,
///   so that it does not stall the node (rules S11, S12)
/// @param horizonSamplesMax the maximum number of sampled slots that the horizon can advance to
///   (rule G5)
/// @param contendedKeysMax how many keys may have concurrent writers among a leaderless shard's
///   last 64 writes before the shard becomes leader-based (rule O15)
/// @param indexPositionsMin how many changes a watch's index may hold even without free memory. A
///   lagging watch then receives at most this many per round trip (rule W11)
public record WorkLimits(
    int scanKeysMax, int horizonSamplesMax, int contendedKeysMax, int indexPositionsMin) {
  private static final int INDEX_POSITIONS_MIN = 8;
  private static final int CONTENDED_KEYS_MAX = 6;

  /// Thinning keeps the two oldest samples and the newest.
  private static final int HORIZON_SAMPLES_MIN = 3;

  public static final WorkLimits DEFAULT = new WorkLimits(ScanBudget.KEYS_MAX, 600);

  public WorkLimits {
    if (horizonSamplesMax < HORIZON_SAMPLES_MIN) {
      throw new IllegalArgumentException(
          "horizonSamplesMax is " + horizonSamplesMax + ": use at least " + HORIZON_SAMPLES_MIN);
    }
  }

  /// Creates budgets with the defaults for leaderless shards and watches.
  public WorkLimits(int scanKeysMax, int horizonSamplesMax) {
    this(scanKeysMax, horizonSamplesMax, CONTENDED_KEYS_MAX, INDEX_POSITIONS_MIN);
  }
}
