package meridian.server.host;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The idle CPU time of this machine or container. The JVM reports the CPU load since the previous
/// query by any thread, so nodes that sampled separately would shorten each other's intervals. All
/// nodes of a process therefore share one sample.
final class IdleCpu {
  private static final long SAMPLE_NANOS = 900_000_000;

  private static long dueNanos = System.nanoTime();
  private static volatile int percent;

  private IdleCpu() {}

  /// The latest sample, in percent of one core. Sampling reads files, and so runs on another
  /// thread.
  static synchronized int percent() {
    if (System.nanoTime() - dueNanos >= 0) {
      dueNanos = System.nanoTime() + SAMPLE_NANOS;
      Thread.startVirtualThread(IdleCpu::sample);
    }
    return percent;
  }

  /// Measures the idle CPU. If the JVM cannot report the load, the machine counts as fully idle.
  /// Only event loop utilization then limits how many leaders are co-located on this server.
  private static void sample() {
    double load =
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            ? system.getCpuLoad()
            : 0;
    percent =
        (int) (100 * Runtime.getRuntime().availableProcessors() * (1 - Math.clamp(load, 0, 1)));
  }
}
