package meridian.backup.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.backup.BackupException;
import meridian.backup.Ticker;
import meridian.backup.store.LocalStorage;
import meridian.backup.store.Storage;
import meridian.exit.ExitCode;

/// Makes one instance of the service the writer of a location. In a directory, that is a file lock.
/// In S3, the owner keeps rewriting an object, and another instance takes over once that stops.
///
/// An owner may learn late that it was replaced. That cannot damage a backup, since manifests and
/// log files are written conditionally.
final class OwnerLease implements AutoCloseable {
  private static final String NAME = "owner";
  private static final int MISSED_RENEWALS_MAX = 6;

  private static final Duration PERIOD_MAX = Duration.ofSeconds(10);
  private static final Pattern CONTENT = Pattern.compile("\\S+ (\\d{1,5})");

  private final Storage storage;
  private final Storage.Journal file;
  private final Duration period;

  private OwnerLease(Storage storage, Storage.Journal file, Duration period) {
    this.storage = storage;
    this.file = file;
    this.period = period;
  }

  /// Waits until this instance is the owner.
  static OwnerLease acquire(Storage storage, Duration interval, Runnable onWait)
      throws IOException {
    Duration period = interval.compareTo(PERIOD_MAX) < 0 ? interval : PERIOD_MAX;
    String seen = "";
    int missed = 0;
    while (true) {
      try {
        Storage.Journal file = storage.journal(NAME);
        String content = new String(file.read(), StandardCharsets.UTF_8);
        missed = content.equals(seen) ? missed + 1 : 0;
        seen = content;
        if (storage instanceof LocalStorage || seen.isEmpty() || missed >= MISSED_RENEWALS_MAX) {
          var lease = new OwnerLease(storage, file, period);
          lease.write();
          return lease;
        }
        file.close();
      } catch (BackupException failure) {
        if (failure.exitCode() != ExitCode.CANNOT_CREATE) {
          throw failure;
        }
      }
      onWait.run();
      Matcher owner = CONTENT.matcher(seen);
      Ticker.SYSTEM.pause(
          owner.matches() ? Duration.ofMillis(Long.parseLong(owner.group(1))) : period);
    }
  }

  /// A file lock needs no write, so a full disk does not keep the owner from pruning.
  private synchronized void write() throws IOException {
    if (!(storage instanceof LocalStorage)) {
      file.write(0, (UUID.randomUUID() + " " + period.toMillis()).getBytes(StandardCharsets.UTF_8));
    }
  }

  /// @throws IOException if this instance may no longer be the owner
  void renew() throws IOException {
    try {
      write();
    } catch (BackupException refused) {
      throw new IOException(
          refused.exitCode() == ExitCode.CANNOT_CREATE
              ? "another instance has taken over " + storage
              : refused.getMessage(),
          refused);
    }
  }

  /// Renews the lease until that fails.
  void keep() throws IOException {
    while (true) {
      Ticker.SYSTEM.pause(period);
      renew();
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
