package meridian.federation.server;

import java.util.Optional;
import meridian.federation.config.FederatedConfig;
import meridian.federation.membership.Configuration;
import meridian.net.HostPort;

/// Estimates the heap that a server needs when all faulty members fill their memory budgets, which
/// exist to keep them from exhausting it (rule J8).
public record HeapEstimate(int faultyMembers, int shards) {
  private static final long MIB = 1024 * 1024;
  private static final long BASE_MIB = 512;
  private static final long MEMBER_MIB = 500;

  /// Returns a warning if the heap is smaller than the estimate.
  public Optional<String> warning(long heapBytes) {
    long neededMib = neededMib();
    if (heapBytes / MIB >= neededMib) {
      return Optional.empty();
    }
    return Optional.of(
        "faulty members could exhaust this heap of %d MiB: set MERIDIAN_JAVA_HEAP to at least %dm"
            .formatted(heapBytes / MIB, neededMib));
  }

  /// Returns why a server may not start with this heap. Under the released rules it only gets a
  /// warning, so that an upgraded server starts. So it does on loopback, where one operator runs
  /// all members.
  Optional<String> refusal(int rulesVersion, HostPort peerListen, long heapBytes) {
    // Some collectors omit a survivor space from the size that they report.
    boolean isTooSmall = heapBytes / MIB < neededMib() * 7 / 8;
    return isTooSmall && rulesVersion > Configuration.RULES_FIRST && !peerListen.isLoopback()
        ? warning(heapBytes)
        : Optional.empty();
  }

  /// Returns why this process could not start the server under a configuration.
  public static Optional<String> refusal(Configuration configuration, FederatedServer server) {
    return new HeapEstimate(configuration.faultsMax(), server.identity().shards().size())
        .refusal(
            configuration.rulesVersion(),
            FederatedConfig.of(server.config()).peerListen(),
            Runtime.getRuntime().maxMemory());
  }

  private long neededMib() {
    return BASE_MIB + 2L * shards + faultyMembers * (MEMBER_MIB + shards);
  }
}
