package meridian.harness.torture;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import meridian.harness.workload.ClientOutcome;

/// A workload client for a feature that transaction histories cannot express, such as watches or
/// locks. It checks its own results.
interface SelfCheckingClient {
  List<String> NAMES = List.of(WatchClient.NAME, LockClient.NAME, RequestIdClient.NAME);

  /// Runs one iteration of the workload. May throw the client library's retriable and
  /// unknown-outcome exceptions.
  ClientOutcome<?> step();

  /// Takes one step, and returns a retriable error or unknown outcome instead of throwing it.
  default ClientOutcome<?> tryStep() {
    ClientOutcome<ClientOutcome<?>> call = DatabaseStore.ended(this::step);
    return call instanceof ClientOutcome.Committed<ClientOutcome<?>>(ClientOutcome<?> outcome)
        ? outcome
        : call;
  }

  /// Repeats [#step] until one commits, which also resolves any work that the last fault
  /// interrupted.
  ///
  /// @param isSettled whether the last fault and the last reconfiguration have ended
  /// @param timeout how long to continue once the cluster is settled
  default void awaitRecovery(
      TortureResult.WorkloadResult workload, BooleanSupplier isSettled, Duration timeout) {
    // Steps continue meanwhile, since an unread watch would fall behind the retention.
    while (!isSettled.getAsBoolean()) {
      if (commitsStep(workload)) {
        return;
      }
    }
    long end = System.nanoTime() + timeout.toNanos();
    while (System.nanoTime() < end) {
      if (commitsStep(workload)) {
        return;
      }
    }
    workload.findings().unknown("a client committed nothing after the last fault");
  }

  private boolean commitsStep(TortureResult.WorkloadResult workload) {
    ClientOutcome<?> ended = tryStep();
    workload.tally().count(ended);
    return ended.isCommitted();
  }

  /// Runs the client's final checks after its last step.
  default void finish() {}
}
