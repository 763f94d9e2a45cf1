package meridian.harness.torture;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import meridian.client.Options;

/// A cluster that is up, and what can be done to it.
interface Target extends AutoCloseable {
  /// What it is, in a few words.
  String about();

  /// Where its coordinators listen, as a client is told; a different one first for each client.
  String endpoints(int client);

  /// The options with which clients connect to it.
  default Options clientOptions(Options usual) {
    return usual;
  }

  /// The gateways in front of it, if any.
  default Optional<Gateways> gateways() {
    return Optional.empty();
  }

  /// The maintenance that it undergoes during the run, if any.
  default Optional<Script> script() {
    return Optional.empty();
  }

  /// Planned maintenance. The run lasts until it ends, and no client operation may fail.
  interface Script {
    /// @param time how long to pause between the steps, in total
    /// @param step is told each step as it begins
    void run(Duration time, Consumer<String> step) throws IOException, InterruptedException;
  }

  /// Breaks it, until the fault ends. One fault at a time.
  ///
  /// @throws IllegalArgumentException if this is none of its nemeses
  Fault strike(Nemesis nemesis, Random random) throws IOException, InterruptedException;

  /// Changes it, and returns when the change is complete. Faults strike meanwhile, and one change
  /// of shards may run beside one change of servers.
  ///
  /// @param step is told what the change is waiting for
  /// @return what was done; nothing if the cluster has no room for such a change now
  /// @throws IllegalArgumentException if it cannot be changed
  default Optional<String> change(Change change, Random random, Consumer<String> step)
      throws IOException, InterruptedException {
    throw new IllegalArgumentException(about() + " does not support " + change.label());
  }

  /// Runs its own checks, if it has any, after the last fault of a round.
  default Optional<Result.Done> audit() throws InterruptedException {
    return Optional.empty();
  }

  /// Nodes that have ended by themselves, with their last words.
  List<String> casualties();

  @Override
  void close();

  /// Something broken.
  ///
  /// @param what what was done to whom
  /// @param end mends it
  record Fault(String what, End end) {
    /// Mends what was broken.
    interface End {
      void mend() throws IOException, InterruptedException;
    }
  }
}
