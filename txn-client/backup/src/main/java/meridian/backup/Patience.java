package meridian.backup;

import meridian.client.RetriableException;

/// Repeats a request for two minutes while the cluster does not answer.
final class Patience {
  private static final long PATIENCE_NANOS = 120_000_000_000L;
  private static final long PAUSE_MILLIS = 500;

  /// A request that may be repeated.
  interface Request<T> {
    T send() throws InterruptedException;
  }

  private Patience() {}

  static <T> T retry(Request<T> request) {
    long begun = System.nanoTime();
    try {
      while (true) {
        try {
          return request.send();
        } catch (RetriableException notNow) {
          if (System.nanoTime() - begun > PATIENCE_NANOS) {
            throw notNow;
          }
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(Exit.UNAVAILABLE, "interrupted");
    }
  }
}
