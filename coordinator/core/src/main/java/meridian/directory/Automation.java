package meridian.directory;

import java.time.Duration;

/// The settings for automatic replacement, balancing, splits and merges. Zero disables a setting.
///
/// @param replaceAfter how long a node must be unreachable before its replicas move to others
/// @param balances whether replicas move to nodes with less data and load
/// @param splitBytes a shard with more bytes of keys and values is split
/// @param splitLoad a shard whose leader gets more requests per second is split
/// @param mergeAfter how long the halves of such a split must be small and idle before they merge
public record Automation(
    Duration replaceAfter, boolean balances, long splitBytes, long splitLoad, Duration mergeAfter) {
  /// No automation: the default for a cluster that lacks `Feature.AUTOMATION`.
  public static final Automation NONE = new Automation(Duration.ZERO, false);

  /// The default for a new cluster.
  public static final Automation DEFAULT =
      new Automation(Duration.ofMinutes(10), true, 512L << 20, 0, Duration.ofMinutes(10));

  /// Creates settings without automatic splits and merges.
  public Automation(Duration replaceAfter, boolean balances) {
    this(replaceAfter, balances, 0, 0, Duration.ZERO);
  }

  /// Whether automatic splits or merges are enabled, which releases without migrations do not
  /// support.
  public boolean splitsOrMerges() {
    return splitBytes > 0 || splitLoad > 0 || !mergeAfter.isZero();
  }

  public boolean isTooLarge(long bytes) {
    return splitBytes > 0 && bytes > splitBytes;
  }

  boolean isTooBusy(long load) {
    return splitLoad > 0 && load > splitLoad;
  }
}
