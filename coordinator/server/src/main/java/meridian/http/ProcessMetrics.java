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

/// What this process takes of its machine, as Prometheus reads it, under the names that its client
/// libraries give the same.
final class ProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final String RESIDENT = "VmRSS:";
  private static final int KIB = 1024;

  private ProcessMetrics() {}

  /// A line for each. What this system does not tell is left out.
  static String toText() {
    StringBuilder text = new StringBuilder();
    resident().ifPresent(bytes -> line(text, "process_resident_memory_bytes", bytes));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      line(text, "process_open_fds", unix.getOpenFileDescriptorCount());
      line(text, "process_max_fds", unix.getMaxFileDescriptorCount());
    }
    line(text, "jvm_threads_current", ManagementFactory.getThreadMXBean().getThreadCount());
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    line(text, "jvm_memory_used_bytes{area=\"heap\"}", heap.getUsed());
    line(text, "jvm_memory_max_bytes{area=\"heap\"}", heap.getMax());
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      // What was left when the pool was last collected: near what lives, unlike what is used.
      MemoryUsage left = pool.getCollectionUsage();
      if (pool.getType() == MemoryType.HEAP && left != null) {
        String name = "jvm_memory_pool_collection_used_bytes{pool=\"" + pool.getName() + "\"}";
        line(text, name, left.getUsed());
      }
    }
    for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      String name = "jvm_buffer_pool_used_bytes{pool=\"" + pool.getName() + "\"}";
      line(text, name, pool.getMemoryUsed());
    }
    return text.toString();
  }

  private static void line(StringBuilder text, String name, long value) {
    text.append(name).append(' ').append(value).append('\n');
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
