package meridian.backup.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;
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

  private final Storage.Journal file;
  private final Thread renewer;

  private OwnerLease(Storage.Journal file, Duration interval) {
    this.file = file;
    this.renewer =
        Thread.ofPlatform()
            .daemon()
            .name("meridian-backup-owner")
            .start(
                () -> {
                  try {
                    while (true) {
                      Ticker.SYSTEM.pause(interval);
                      renew(file);
                    }
                  } catch (IOException | BackupException lost) {
                    // The end of this thread ends the lease.
                  }
                });
  }

  /// Waits until this instance is the owner.
  static OwnerLease acquire(Storage storage, Duration interval, Runnable onWait)
      throws IOException {
    byte[] seen = {};
    int missed = 0;
    while (true) {
      try {
        Storage.Journal file = storage.journal(NAME);
        if (storage instanceof LocalStorage) {
          return new OwnerLease(file, interval);
        }
        missed = Arrays.equals(seen, file.read()) ? missed + 1 : 0;
        seen = file.read();
        if (seen.length == 0 || missed >= MISSED_RENEWALS_MAX) {
          renew(file);
          return new OwnerLease(file, interval);
        }
        file.close();
      } catch (BackupException failure) {
        if (failure.exitCode() != ExitCode.CANNOT_CREATE) {
          throw failure;
        }
      }
      onWait.run();
      Ticker.SYSTEM.pause(interval);
    }
  }

  private static void renew(Storage.Journal file) throws IOException {
    file.write(0, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
  }

  boolean isHeld() {
    return renewer.isAlive();
  }

  @Override
  public void close() throws IOException {
    renewer.interrupt();
    file.close();
  }
}
