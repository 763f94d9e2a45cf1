package meridian.backup.etcd;

/// Decides which revisions are so late that they share a transaction. Commits are sequential, so
/// across regions a few writes per second would otherwise outrun them.
final class Backlog {
  private static final long REVISIONS_MAX = 1_000;
  private static final long DELAY_NANOS_MAX = 2_000_000_000L;

  /// The revisions before this one are late.
  private long due;

  private long sample;
  private long sampleNanos;

  /// Records etcd's current revision.
  void observe(long revision, long nowNanos) {
    if (sample == 0 || nowNanos - sampleNanos >= DELAY_NANOS_MAX) {
      due = Math.max(due, sample);
      sample = revision;
      sampleNanos = nowNanos;
    }
    due = Math.max(due, revision - REVISIONS_MAX);
  }

  boolean isLate(long revision) {
    return revision < due;
  }
}
