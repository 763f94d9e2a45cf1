package meridian.server.federation;

import java.util.Optional;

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

  /// Like [#warning], but tolerates the survivor space, which some collectors omit from the heap
  /// size that they report. Otherwise the suggested setting itself would be refused.
  public Optional<String> refusal(long heapBytes) {
    return warning(heapBytes).filter(_ -> heapBytes / MIB < neededMib() * 7 / 8);
  }

  private long neededMib() {
    return BASE_MIB + 2L * shards + faultyMembers * (MEMBER_MIB + shards);
  }
}
