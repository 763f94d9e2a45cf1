package meridian.storage.tables;

/// The sizes of a store's blocks and tables, before compression.
///
/// @param garbageShare runs are collected once this share of them is estimated to be garbage. For
///   overwrites, a third is reached when the upper runs have half the size of the largest
public record TableOptions(int blockBytes, long tableBytes, double garbageShare) {
  public static final TableOptions DEFAULT = new TableOptions(4096, 32L << 20, 1.0 / 3);

  /// A smaller table is not compressed, and merges rewrite it instead of moving it.
  long smallBytes() {
    return tableBytes / 4;
  }

  /// A shard is compacted if a [GarbageSurvey] measures this share. A sixth keeps the size below
  /// 1.3 times the live data, with a margin of more than three standard errors.
  double lastingGarbageShare() {
    return garbageShare / 2;
  }
}
