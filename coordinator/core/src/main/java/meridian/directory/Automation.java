package meridian.directory;

import java.time.Duration;

/// What a cluster does by itself to its shards and their replicas. Zero stands for never.
///
/// @param replaceAfter for how long a node is silent before others get its replicas
/// @param balances whether replicas move to nodes that have less to hold and to do
/// @param splitBytes a shard with more bytes of keys and values is split
/// @param splitLoad a shard whose leader gets more requests a second is split
/// @param mergeAfter for how long the halves of such a split are small and idle before they merge
public record Automation(
    Duration replaceAfter, boolean balances, long splitBytes, long splitLoad, Duration mergeAfter) {
  /// Of a cluster that an earlier release created, until somebody wants more.
  public static final Automation NONE = new Automation(Duration.ZERO, false);

  /// Of a new cluster.
  public static final Automation USUAL =
      new Automation(Duration.ofMinutes(10), true, 512L << 20, 0, Duration.ofMinutes(10));

  /// Without splits and merges.
  public Automation(Duration replaceAfter, boolean balances) {
    this(replaceAfter, balances, 0, 0, Duration.ZERO);
  }

  /// Whether it asks for something that the release before could not do.
  public boolean cuts() {
    return splitBytes > 0 || splitLoad > 0 || !mergeAfter.isZero();
  }

  public boolean isTooLarge(long bytes) {
    return splitBytes > 0 && bytes > splitBytes;
  }

  boolean isTooBusy(long load) {
    return splitLoad > 0 && load > splitLoad;
  }
}
