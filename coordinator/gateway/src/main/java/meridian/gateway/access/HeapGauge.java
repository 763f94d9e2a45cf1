package meridian.gateway.access;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.OptionalDouble;

/// Tells which share of the heap is in use.
interface HeapGauge {
  /// Returns the share of the objects that have survived a garbage collection. It is cheap, and
  /// includes the garbage in the old generation.
  double survivingShare();

  /// Returns the share of the live objects, unless that has been measured too recently.
  OptionalDouble liveShare();

  /// The heap of this process.
  final class Own implements HeapGauge {
    /// The wait after a forced garbage collection, as a multiple of its duration. This limits such
    /// collections to a fifth of the time.
    private static final int PAUSE_FACTOR = 4;

    private long nextCollectionNanos = System.nanoTime();

    @Override
    public double survivingShare() {
      long bytes =
          ManagementFactory.getMemoryPoolMXBeans().stream()
              .filter(pool -> pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
              .mapToLong(pool -> pool.getUsage().getUsed())
              .sum();
      return (double) bytes / Runtime.getRuntime().maxMemory();
    }

    @Override
    public OptionalDouble liveShare() {
      long start = System.nanoTime();
      if (start - nextCollectionNanos < 0) {
        return OptionalDouble.empty();
      }
      System.gc();
      long end = System.nanoTime();
      nextCollectionNanos = end + PAUSE_FACTOR * (end - start);
      return OptionalDouble.of(survivingShare());
    }
  }
}
