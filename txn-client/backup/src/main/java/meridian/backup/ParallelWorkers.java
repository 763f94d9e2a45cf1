package meridian.backup;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import meridian.exit.ExitCode;

/// Runs tasks on several threads.
public final class ParallelWorkers {
  /// The task that each thread runs.
  public interface Work {
    void run() throws IOException;
  }

  private ParallelWorkers() {}

  public static void run(int threads, Work work) throws IOException {
    run(Collections.nCopies(threads, work));
  }

  /// Returns when all threads have ended. If one fails, the others are interrupted and its
  /// exception is rethrown.
  public static void run(List<Work> tasks) throws IOException {
    int threads = tasks.size();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      var ended = new ExecutorCompletionService<Boolean>(pool);
      for (Work work : tasks) {
        ended.submit(
            () -> {
              work.run();
              return true;
            });
      }
      try {
        for (int i = 0; i < threads; i++) {
          ended.take().get();
        }
      } catch (ExecutionException failed) {
        pool.shutdownNow();
        throw thrown(failed);
      } catch (InterruptedException interrupted) {
        pool.shutdownNow();
        Thread.currentThread().interrupt();
        throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
      }
    }
  }

  /// Unwraps a task's failure: returns the cause if it is an I/O error, and throws it if it is
  /// unchecked.
  public static IOException thrown(ExecutionException failed) {
    return switch (failed.getCause()) {
      case IOException io -> io;
      case RuntimeException other -> throw other;
      case Error other -> throw other;
      case null, default -> throw new IllegalStateException(failed);
    };
  }
}
