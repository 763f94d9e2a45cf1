package meridian.conformance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.launch.ChildProcess;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// Runs the parts of a test concurrently.
final class Tasks {
  /// The limit of any wait. No check depends on it, so it allows for a heavily loaded machine.
  static final Duration PATIENCE = Duration.ofMinutes(4);

  private Tasks() {}

  static CompletableFuture<Void> start(Object name, Executable task) {
    var done = new CompletableFuture<Void>();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                task.execute();
                done.complete(null);
              } catch (Throwable failure) {
                done.completeExceptionally(new AssertionError(name + ": " + failure, failure));
              }
            });
    return done;
  }

  static <T> void each(List<T> all, ThrowingConsumer<T> task) {
    CompletableFuture.allOf(
            all.stream()
                .map(one -> start(one, () -> task.accept(one)))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  static void await(String goal, ChildProcess.Condition condition)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.holds()) {
      assertTrue(System.nanoTime() < deadline, "timed out waiting for " + goal);
      Thread.sleep(100);
    }
  }
}
