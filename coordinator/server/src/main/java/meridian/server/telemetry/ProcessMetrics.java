package meridian.server.telemetry;

import com.sun.management.ThreadMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Resource usage of the process, under the names that Prometheus client libraries use.
public final class ProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String RESIDENT = "VmRSS:";
  private static final int KIB = 1024;

  private static final AtomicLong DROPPED_LOG_LINES = new AtomicLong();

  private ProcessMetrics() {}

  public static void countDroppedLogLine() {
    DROPPED_LOG_LINES.incrementAndGet();
  }

  /// Omits metrics that the operating system does not provide.
  public static void addTo(Scrape scrape) {
    resident().ifPresent(bytes -> scrape.add(MetricCatalog.RESIDENT_MEMORY, bytes));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      scrape.add(MetricCatalog.OPEN_FILES, unix.getOpenFileDescriptorCount());
      scrape.add(MetricCatalog.MAX_FILES, unix.getMaxFileDescriptorCount());
    }
    scrape.add(MetricCatalog.THREADS, ManagementFactory.getThreadMXBean().getThreadCount());
    if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
      scrape.add(MetricCatalog.HEAP_ALLOCATED, threads.getTotalThreadAllocatedBytes());
    }
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    scrape.add(MetricCatalog.HEAP_USED, heap.getUsed(), "heap");
    scrape.add(MetricCatalog.HEAP_MAX, heap.getMax(), "heap");
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      // Usage after the last collection approximates the live data.
      MemoryUsage left = pool.getCollectionUsage();
      if (pool.getType() == MemoryType.HEAP && left != null) {
        scrape.add(MetricCatalog.HEAP_LIVE, left.getUsed(), pool.getName());
      }
    }
    for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      scrape.add(MetricCatalog.BUFFERS, pool.getMemoryUsed(), pool.getName());
    }
    addPauses(scrape);
    scrape.add(MetricCatalog.LOG_LINES_DROPPED, DROPPED_LOG_LINES.get());
  }

  private static void addPauses(Scrape scrape) {
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      // ZGC and Shenandoah report their concurrent work as "Cycles".
      if (!collector.getName().endsWith("Cycles")) {
        scrape.add(MetricCatalog.GC_PAUSES, collector.getCollectionCount(), collector.getName());
        scrape.add(
            MetricCatalog.GC_PAUSE_TIME, collector.getCollectionTime() / 1e3, collector.getName());
      }
    }
  }

  static Optional<Long> resident() {
    try {
      return Files.readAllLines(STATUS).stream()
          .filter(line -> line.startsWith(RESIDENT))
          .map(line -> KIB * Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }
}
