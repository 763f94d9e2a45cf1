package meridian.http;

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

/// Resource usage of the process, under the names that Prometheus client libraries use.
final class ProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String RESIDENT = "VmRSS:";
  private static final int KIB = 1024;

  private ProcessMetrics() {}

  /// Omits metrics that the operating system does not provide.
  static String toText() {
    StringBuilder text = new StringBuilder();
    resident().ifPresent(bytes -> text.append(MetricCatalog.RESIDENT_MEMORY.sample(bytes)));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      text.append(MetricCatalog.OPEN_FILES.sample(unix.getOpenFileDescriptorCount()));
      text.append(MetricCatalog.MAX_FILES.sample(unix.getMaxFileDescriptorCount()));
    }
    text.append(MetricCatalog.THREADS.sample(ManagementFactory.getThreadMXBean().getThreadCount()));
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    text.append(MetricCatalog.HEAP_USED.sample("heap", heap.getUsed()));
    text.append(MetricCatalog.HEAP_MAX.sample("heap", heap.getMax()));
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      // Usage after the last collection approximates the live data.
      MemoryUsage left = pool.getCollectionUsage();
      if (pool.getType() == MemoryType.HEAP && left != null) {
        text.append(MetricCatalog.HEAP_LIVE.sample(pool.getName(), left.getUsed()));
      }
    }
    for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      text.append(MetricCatalog.BUFFERS.sample(pool.getName(), pool.getMemoryUsed()));
    }
    return text.toString();
  }

  private static Optional<Long> resident() {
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
