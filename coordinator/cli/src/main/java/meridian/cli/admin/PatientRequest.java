package meridian.cli.admin;

import java.time.Duration;
import meridian.admin.AdminException;
import meridian.model.ErrorReason;
import picocli.CommandLine.Model.CommandSpec;

/// Repeats an idempotent request while the cluster is not ready for it, and reports why it waits.
record PatientRequest(CommandSpec spec, Duration timeout) {
  private static final Duration PAUSE = Duration.ofMillis(250);

  interface Attempt<T> {
    T run() throws AdminException, InterruptedException;
  }

  <T> T send(Attempt<T> attempt) throws AdminException, InterruptedException {
    long began = System.nanoTime();
    String reported = "";
    while (true) {
      try {
        return attempt.run();
      } catch (AdminException failure) {
        boolean mayPass =
            failure.reason() == ErrorReason.UNAVAILABLE
                || failure.reason() == ErrorReason.OUTCOME_UNKNOWN;
        if (!mayPass || Duration.ofNanos(System.nanoTime() - began).compareTo(timeout) >= 0) {
          throw failure;
        }
        if (!reported.equals(failure.getMessage())) {
          reported = failure.getMessage();
          spec.commandLine().getErr().println("waiting: " + reported);
        }
        Thread.sleep(PAUSE);
      }
    }
  }
}
