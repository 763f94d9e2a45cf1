package meridian.harness.torture;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import meridian.client.Options;

/// A running cluster under test, with its fault injection and reconfiguration.
interface ClusterUnderTest extends AutoCloseable {
  /// Returns a short description.
  String description();

  /// Returns a client's connection string. The coordinator that is listed first varies by client.
  String endpoints(int client);

  /// Returns the options for this cluster's clients, given the run's defaults.
  default Options clientOptions(Options usual) {
    return usual;
  }

  /// Returns the cluster's gateways, if any.
  default Optional<Gateways> gateways() {
    return Optional.empty();
  }

  /// Returns the planned maintenance to perform during the run, if any.
  default Optional<Script> script() {
    return Optional.empty();
  }

  /// Planned maintenance. The run lasts until it ends, and no client operation may fail.
  interface Script {
    /// @param time the total pause between the steps
    /// @param step receives each step as it begins
    void run(Duration time, Consumer<String> step) throws IOException, InterruptedException;
  }

  /// Injects a fault, which lasts until it is reverted. Only one may be active at a time.
  ///
  /// @throws IllegalArgumentException if the target does not support the fault
  Fault injectFault(Nemesis nemesis, Random random) throws IOException, InterruptedException;

  /// Reconfigures the cluster and waits for completion. Faults continue meanwhile, and one change
  /// of shards may overlap one change of servers.
  ///
  /// @param step receives what the change is waiting for
  /// @return a description, or empty if such a change is not possible now
  /// @throws IllegalArgumentException if the target does not support changes
  default Optional<String> change(ReconfigurationKind change, Random random, Consumer<String> step)
      throws IOException, InterruptedException {
    throw new IllegalArgumentException(description() + " does not support " + change.label());
  }

  /// Runs any checks specific to this kind of cluster, after the last fault of a round.
  default Optional<TortureResult.WorkloadResult> audit() throws InterruptedException {
    return Optional.empty();
  }

  /// Returns lines to print before the summary of a round.
  default List<String> measurements() {
    return List.of();
  }

  /// Describes the nodes that stopped unexpectedly.
  List<String> unexpectedFailures();

  @Override
  void close();

  /// An active fault.
  ///
  /// @param what the fault and the affected nodes
  /// @param end reverts the fault
  record Fault(String what, End end) {
    /// Reverts a fault.
    interface End {
      void revert() throws IOException, InterruptedException;
    }
  }
}
