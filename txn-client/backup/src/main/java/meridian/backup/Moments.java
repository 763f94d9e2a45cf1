package meridian.backup;

import java.time.DateTimeException;
import java.time.Instant;
import meridian.exit.ExitCode;
import meridian.model.Timestamp;

/// Moments as people write and read them.
final class Moments {
  private Moments() {}

  /// For example `2026-12-22T04:00:00.123Z`.
  static String text(Timestamp moment) {
    return Instant.ofEpochMilli(moment.millis()).toString();
  }

  /// The last timestamp of the millisecond that a text names.
  ///
  /// @throws BackupException if it names none
  static Timestamp parse(String text) {
    try {
      return new Timestamp(Timestamp.ofMillis(Instant.parse(text).toEpochMilli() + 1).packed() - 1);
    } catch (DateTimeException | IllegalArgumentException | ArithmeticException notATime) {
      throw new BackupException(
          ExitCode.USAGE,
          "'%s' is not a time: expected one like 2026-12-22T04:00:00Z".formatted(text));
    }
  }
}
