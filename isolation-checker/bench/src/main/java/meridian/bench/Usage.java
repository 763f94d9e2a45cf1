package meridian.bench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.runtime.Meters;

/// What has been used by one moment.
///
/// @param meters of each node; empty where they cannot be seen
/// @param servers processor time of a store's processes, all together; nothing if it has none
/// @param clients processor time of the process that asks
record Usage(List<Meters.Snapshot> meters, Optional<Duration> servers, Duration clients) {
  Usage {
    meters = List.copyOf(meters);
  }

  static Usage at(
      List<Meters.Snapshot> meters, List<ProcessHandle> servers, ProcessHandle clients) {
    Optional<Duration> all = servers.stream().map(Usage::used).reduce(Duration::plus);
    return new Usage(meters, all, used(clients));
  }

  private static Duration used(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
