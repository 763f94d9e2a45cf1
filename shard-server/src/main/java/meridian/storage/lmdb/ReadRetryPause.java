package meridian.storage.lmdb;

import java.lang.System.Logger.Level;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Decides how long a failed read waits for its next attempt (rule M35). While no file can be read,
/// the cause is an outage of the disk or a lack of resources, which is worth waiting for. Otherwise
/// it is probably a bad sector, and waiting for each one would stall the node. Thread-safe.
final class ReadRetryPause {
  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final long PAUSE_MILLIS = 250;

  /// An outage that lasts longer than this counts as damage.
  private static final long OUTAGE_MILLIS_MAX = 60_000;

  /// Errors of single files cause at most this many pauses in each period.
  private static final int PAUSES_PER_PERIOD = 4;

  private static final long PERIOD_MILLIS = 60_000;

  interface Sleep {
    void forMillis(long millis) throws InterruptedException;
  }

  private final String location;
  private final BooleanSupplier isDiskReadable;
  private final LongSupplier clockMillis;
  private final Sleep sleep;
  private long periodEndMillis = Long.MIN_VALUE;
  private int pauses;

  /// Whether an outage has exceeded its limit, and no read has succeeded since.
  private volatile boolean hasGivenUp;

  ReadRetryPause(
      String location, BooleanSupplier isDiskReadable, LongSupplier clockMillis, Sleep sleep) {
    this.location = location;
    this.isDiskReadable = isDiskReadable;
    this.clockMillis = clockMillis;
    this.sleep = sleep;
  }

  /// Waits until the next attempt is due. Other failed reads queue behind the one that waits. An
  /// interrupt is postponed, since giving up early would report damage.
  synchronized void await() {
    boolean wasInterrupted = Thread.interrupted();
    for (boolean isDone = hasGivenUp; !isDone; ) {
      try {
        pause();
        isDone = true;
      } catch (InterruptedException later) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void pause() throws InterruptedException {
    long nowMillis = clockMillis.getAsLong();
    if (!isDiskReadable.getAsBoolean()) {
      awaitEndOfOutage(nowMillis + OUTAGE_MILLIS_MAX);
      return;
    }
    if (nowMillis >= periodEndMillis) {
      periodEndMillis = nowMillis + PERIOD_MILLIS;
      pauses = 0;
    }
    if (pauses < PAUSES_PER_PERIOD) {
      pauses++;
      sleep.forMillis(PAUSE_MILLIS);
    }
  }

  private void awaitEndOfOutage(long deadlineMillis) throws InterruptedException {
    LOG.log(Level.WARNING, "No table in {0} can be read. Reads wait for the disk.", location);
    while (clockMillis.getAsLong() < deadlineMillis) {
      sleep.forMillis(PAUSE_MILLIS);
      if (isDiskReadable.getAsBoolean()) {
        LOG.log(Level.INFO, "The tables in {0} can be read again.", location);
        return;
      }
    }
    hasGivenUp = true;
  }

  /// Records a successful read, after which another outage is waited for again.
  void succeeded() {
    if (hasGivenUp) {
      hasGivenUp = false;
    }
  }
}
