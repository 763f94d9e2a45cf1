package meridian.jdbc;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Optional;

/// How much of the heap one call may fill. H2 keeps sorts, groups and results in memory and does
/// not count their bytes, so the old generation is watched instead.
final class HeapBudget {
  /// The share of the free space that a call may take.
  private static final double SHARE = 0.7;

  /// Samples before the first look: a call that has computed less cannot have filled the heap.
  private static final int SAMPLES_UNCHECKED = 2;

  private int samples;
  private long usedLeast = Long.MAX_VALUE;

  /// Loaded at first use, which short statements never reach.
  private static final class Old {
    static final Optional<MemoryPoolMXBean> POOL =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .filter(pool -> !pool.getName().contains("Young") && pool.getUsage().getMax() > 0)
            .findFirst();
  }

  /// To be called periodically while the call computes.
  boolean isExceeded() {
    if (++samples <= SAMPLES_UNCHECKED || Old.POOL.isEmpty() || share(Old.POOL.get()) < SHARE) {
      return false;
    }
    System.gc(); // only a collection tells garbage from what the statement holds
    return share(Old.POOL.get()) >= SHARE * 0.9; // with less slack, it would collect again at once
  }

  private double share(MemoryPoolMXBean pool) {
    var usage = pool.getUsage();
    usedLeast = Math.min(usedLeast, usage.getUsed());
    return (double) (usage.getUsed() - usedLeast) / Math.max(1, usage.getMax() - usedLeast);
  }
}
