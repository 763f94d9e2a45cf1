package meridian.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/// Syncs directories, so that new file and folder names survive a power loss.
public final class DirectorySync {
  private DirectorySync() {}

  public static void syncParent(Path file) throws IOException {
    sync(parent(file));
  }

  public static void sync(Path folder) throws IOException {
    try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
      names.force(true);
    }
  }

  private static Path parent(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }
}
