package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Counts consecutive process exits that did not close an LMDB environment, in a file with one byte
/// per exit. An unreadable page can kill the process inside LMDB and leave no other trace. The
/// count is only a hint: it is not synced, and write failures are ignored. [CommitBarrier] shares
/// the file.
final class UncleanExitCounter {
  /// The count that suggests damage. A single unclean exit is normal after a kill or a power
  /// failure.
  static final int MANY = 2;

  static final String FILE = "UNCLEAN";

  private final Path file;

  UncleanExitCounter(Path folder) {
    this.file = folder.resolve(FILE);
  }

  boolean suggestsDamage() {
    try {
      return Files.exists(file) && Files.size(file) >= MANY;
    } catch (IOException unknown) {
      return false;
    }
  }

  /// Counts this process as an unclean exit until it closes the environment.
  void begin() {
    add(1);
  }

  /// Records a read failure, so that the next start verifies all pages.
  void recordReadFailure() {
    add(MANY);
  }

  void reset() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException harmless) {
      // At worst, a later start verifies all pages needlessly.
    }
  }

  private void add(int ends) {
    try {
      Files.write(file, new byte[ends], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException harmless) {
      // Usually a full disk. The count is only a hint.
    }
  }
}
