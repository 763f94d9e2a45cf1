package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.storage.StoreUnusable;

/// A file next to an LMDB environment that records why it is unusable. Startup does not read all
/// records, so without the file it would miss the damage, and the process would later stop again.
final class DamageMark {

  private final Path file;

  DamageMark(Path folder) {
    this.file = folder.resolve("DAMAGED");
  }

  /// Checks that no damage has been recorded.
  ///
  /// @throws StoreUnusable if the environment is marked as damaged
  void check() throws IOException {
    if (Files.exists(file)) {
      String fault = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
      throw StoreUnusable.damaged(fault + " (recorded in " + file + ")");
    }
  }

  void remove() throws IOException {
    Files.deleteIfExists(file);
  }
}
