package meridian.bench.suite;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import meridian.bench.BenchmarkException;

/// Threads that all do the same work on a cluster.
public final class WorkerThreads {
  private final List<CompletableFuture<Void>> threads;

  /// Starts `count` threads that each run `work`.
  public WorkerThreads(int count, Runnable work) {
    threads =
        Stream.generate(() -> CompletableFuture.runAsync(work, Thread::startVirtualThread))
            .limit(count)
            .toList();
  }

  public void await() throws BenchmarkException, InterruptedException {
    await(threads);
  }

  /// Throws if a thread has failed, without waiting for the others.
  void checkFailures() throws BenchmarkException, InterruptedException {
    await(threads.stream().filter(CompletableFuture::isDone).toList());
  }

  private static void await(List<CompletableFuture<Void>> threads)
      throws BenchmarkException, InterruptedException {
    try {
      for (CompletableFuture<Void> thread : threads) {
        thread.get();
      }
    } catch (ExecutionException failed) {
      throw new BenchmarkException("a commit failed: " + failed.getCause(), failed);
    }
  }
}
