package meridian.jdbc;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Optional;

/// Limits the heap that one call may use. H2 keeps sorts, groups and results in memory and does not
/// count their bytes, so the old generation is monitored instead.
final class HeapBudget {
  /// The fraction of the free heap that a call may use.
  private static final double SHARE = 0.7;

  /// The number of initial calls of [#isExceeded] that skip the check. A JDBC call cannot fill the
  /// heap in so short a time.
  private static final int SAMPLES_UNCHECKED = 2;

  private int samples;
  private long usedLeast = Long.MAX_VALUE;

  /// Holds the old generation's memory pool. Loaded lazily, so short statements do not pay for it.
  private static final class OldGeneration {
    static final Optional<MemoryPoolMXBean> POOL =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .filter(pool -> !pool.getName().contains("Young") && pool.getUsage().getMax() > 0)
            .findFirst();
  }

  /// Whether the call has exceeded its heap budget. Must be called periodically while the call
  /// computes.
  boolean isExceeded() {
    if (++samples <= SAMPLES_UNCHECKED
        || OldGeneration.POOL.isEmpty()
        || share(OldGeneration.POOL.get()) < SHARE) {
      return false;
    }
    System.gc(); // only a collection separates garbage from live data
    return share(OldGeneration.POOL.get())
        >= SHARE * 0.9; // the margin avoids back-to-back collections
  }

  private double share(MemoryPoolMXBean pool) {
    var usage = pool.getUsage();
    usedLeast = Math.min(usedLeast, usage.getUsed());
    return (double) (usage.getUsed() - usedLeast) / Math.max(1, usage.getMax() - usedLeast);
  }
}
