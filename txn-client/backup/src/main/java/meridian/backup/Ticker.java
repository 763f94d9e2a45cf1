package meridian.backup;

import java.time.Duration;
import meridian.exit.ExitCode;

/// The monotonic clock of a command. The simulator substitutes virtual time.
public interface Ticker {
  Ticker SYSTEM = System::nanoTime;

  long nanos();

  default void sleep(Duration time) throws InterruptedException {
    Thread.sleep(time);
  }

  /// Sleeps, and fails the command if it is interrupted.
  default void pause(Duration time) {
    try {
      sleep(time);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
    }
  }
}
