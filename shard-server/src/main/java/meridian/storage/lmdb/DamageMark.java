package meridian.storage.lmdb;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.storage.StoreUnusable;

/// A file beside an environment that says why a process has given it up. A start does not read all
/// records, so without the file it would not find the damage, and the process would stop again.
final class DamageMark {
  private static final System.Logger LOG = System.getLogger("meridian.storage");

  private final Path file;

  DamageMark(Path folder) {
    this.file = folder.resolve("DAMAGED");
  }

  /// Not synced: if the file is lost, the next process meets the damage and writes it again.
  void write(String fault) {
    try {
      Files.writeString(file, fault + "\n");
    } catch (IOException failure) {
      LOG.log(Level.WARNING, "Cannot write {0}: {1}", file, failure.getMessage());
    }
  }

  /// @throws StoreUnusable if the environment was given up
  void check() throws IOException {
    if (Files.exists(file)) {
      String fault = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
      throw StoreUnusable.damaged(fault + " (recorded in " + file + ")");
    }
  }
}
