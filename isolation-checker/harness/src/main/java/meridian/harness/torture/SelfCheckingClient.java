package meridian.harness.torture;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import meridian.harness.etcd.EtcdWorkload;
import meridian.harness.workload.ClientOutcome;

/// A workload client for a feature that transaction histories cannot express, such as watches or
/// locks. It checks its own results.
interface SelfCheckingClient {
  List<String> NAMES =
      List.of(
          WatchClient.NAME,
          LockClient.NAME,
          RequestIdClient.NAME,
          LargeTransactionClient.NAME,
          EtcdWorkload.NAME);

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

  /// Repeats [#step] until one commits on the settled cluster, which also resolves any work that
  /// the last fault interrupted.
  ///
  /// @param isSettled whether the last fault and the last reconfiguration have ended
  /// @param timeout how long to continue once the cluster is settled
  default void awaitRecovery(
      TortureResult.WorkloadResult workload, BooleanSupplier isSettled, Duration timeout) {
    // Steps continue meanwhile, since an unread watch would fall behind the retention.
    while (!isSettled.getAsBoolean()) {
      workload.tally().count(tryStep());
    }
    long end = System.nanoTime() + timeout.toNanos();
    do {
      ClientOutcome<?> ended = tryStep();
      workload.tally().count(ended);
      if (ended.isCommitted()) {
        return;
      }
    } while (System.nanoTime() < end);
    workload.findings().unknown("a client committed nothing after the last fault");
  }

  /// Runs the client's final checks after its last step.
  default void finish() {}
}
