package meridian.txn;

/// Estimates how long commits spend in queues. It compares the fastest commit of each interval with
/// the fastest under light load. Distant shards and lock waits slow down only some commits, while a
/// standing queue slows down all (Nichols and Jacobson, "Controlling Queue Delay", ACM Queue 2012).
public final class QueueingDelay {
  private static final long INTERVAL_MICROS_MIN = 50_000;

  /// An interval whose fastest commit is this close to the baseline had no queue.
  private static final long UNQUEUED_MICROS = 5_000;

  private boolean hasBegun;
  private long beganMicros;
  private long fastestMicros = Long.MAX_VALUE;
  private long samples;
  private long previousMicros;
  private boolean wasAlwaysLight = true;
  private long baseMicros = Long.MAX_VALUE;
  private long totalMicros;

  /// The mean latencies of the last two intervals without a queue. If most shards are distant, an
  /// interval without a nearby commit is that slow too. Only the lower one counts, since a queue
  /// may have drained during the other.
  private long unqueuedMeanMicros;

  private long earlierUnqueuedMeanMicros;
  private long delayMicros;
  private double perMicro;

  /// Records a finished commit, and returns whether the estimates have changed.
  ///
  /// @param isLoadLight whether so few commits are in flight that their latency is the baseline
  public boolean add(long latencyMicros, boolean isLoadLight, long nowMicros) {
    if (!hasBegun) {
      hasBegun = true;
      beganMicros = nowMicros;
    }
    fastestMicros = Math.min(fastestMicros, latencyMicros);
    samples++;
    totalMicros += latencyMicros;
    wasAlwaysLight &= isLoadLight;
    long elapsedMicros = nowMicros - beganMicros;
    if (elapsedMicros < Math.max(INTERVAL_MICROS_MIN, fastestMicros)) {
      return false;
    }
    // Lowering the baseline takes two intervals, so that a rare commit at a nearby shard does not.
    baseMicros =
        wasAlwaysLight
            ? fastestMicros
            : Math.min(baseMicros, Math.max(fastestMicros, previousMicros));
    previousMicros = fastestMicros;
    if (fastestMicros <= baseMicros + UNQUEUED_MICROS) {
      earlierUnqueuedMeanMicros = unqueuedMeanMicros;
      unqueuedMeanMicros = totalMicros / samples;
    }
    delayMicros = Math.max(0, fastestMicros - unqueuedMicros());
    perMicro = (double) samples / elapsedMicros;
    beganMicros = nowMicros;
    fastestMicros = Long.MAX_VALUE;
    samples = 0;
    totalMicros = 0;
    wasAlwaysLight = true;
    return true;
  }

  /// Returns the latency of the last interval's fastest commit.
  long latencyMicros() {
    return previousMicros;
  }

  public long micros() {
    return delayMicros;
  }

  /// Returns how many commits can be in flight, at the recent throughput, before each is queued for
  /// the given time (Little's law).
  public long capacity(long queuedMicros) {
    return (long) (perMicro * ((double) unqueuedMicros() + queuedMicros));
  }

  private long unqueuedMicros() {
    return Math.max(baseMicros, Math.min(unqueuedMeanMicros, earlierUnqueuedMeanMicros));
  }
}
