package meridian.server.telemetry;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.admin.NodeReport;

/// Measures the disk, processor and memory use of this process. Thread-safe.
public final class ResourceGauge {
  public static final ResourceGauge OF_PROCESS = new ResourceGauge();

  /// Processor time advances in ticks, so a shorter period would give noise.
  private static final long PERIOD_MILLIS_MIN = 1_500;

  private long lastUptimeMillis;
  private long lastCpuMillis;
  private long cpuPercent;

  private ResourceGauge() {}

  /// @param data the data directory, if the node has one
  public NodeReport.Resources read(Optional<Path> data) {
    int cores = Runtime.getRuntime().availableProcessors();
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    Optional<File> disk = data.map(Path::toFile);
    return new NodeReport.Resources(
        disk.map(File::getUsableSpace),
        disk.map(File::getTotalSpace),
        cpuPercent(cores),
        cores,
        ProcessMetrics.resident(),
        heap.getUsed(),
        heap.getMax());
  }

  /// The average since the previous measurement.
  private synchronized long cpuPercent(int cores) {
    long uptimeMillis = ManagementFactory.getRuntimeMXBean().getUptime();
    if (uptimeMillis - lastUptimeMillis >= PERIOD_MILLIS_MIN) {
      long cpuMillis =
          ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
      cpuPercent =
          Math.min(
              100, 100 * (cpuMillis - lastCpuMillis) / (cores * (uptimeMillis - lastUptimeMillis)));
      lastCpuMillis = cpuMillis;
      lastUptimeMillis = uptimeMillis;
    }
    return cpuPercent;
  }
}
