package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;

/// Empty files that become tables once the volume has no free inodes (rule M34). They are renamed,
/// so that no other program can take their inodes in between. Thread-safe.
final class SpareFiles {
  static final int COUNT = 64;

  /// Flushes leave this many, because only a merge can free the files of deleted keys.
  static final int FOR_MERGES = 16;

  private final Path folder;
  private final Deque<Path> present = new ArrayDeque<>();
  private final Deque<Path> missing = new ArrayDeque<>();

  SpareFiles(Path folder) {
    this.folder = folder;
  }

  /// Begins to keep the files. Until then, there are none, and none is missing.
  synchronized void start() {
    for (int number = 0; number < COUNT; number++) {
      missing.add(folder.resolve(String.valueOf(number)));
    }
    var _ = replenish();
  }

  /// Creates the missing files, and returns false if the volume has no room for them. Any other
  /// failure is left for the next write of a table to report.
  synchronized boolean replenish() {
    try {
      while (!missing.isEmpty()) {
        create(missing.getFirst());
        present.add(missing.removeFirst());
      }
      return true;
    } catch (IOException failure) {
      return !DiskLogFiles.isOutOfSpace(Objects.requireNonNull(folder.getParent()), failure);
    }
  }

  private void create(Path file) throws IOException {
    Files.createDirectories(folder);
    // If a crash has interrupted its renaming, this may be a second name of a table.
    if (file.toFile().length() > 0) {
      Files.delete(file);
    }
    try {
      Files.createFile(file, DiskTableFiles.OWNER_ONLY);
    } catch (FileAlreadyExistsException kept) {
      // An earlier process has created it.
    }
  }

  /// Gives a spare file a new name, unless only `keep` are left. Returns whether it has.
  synchronized boolean moveTo(Path target, int keep) throws IOException {
    while (present.size() > keep) {
      Path spare = present.getLast();
      boolean exists = Files.exists(spare); // An operator who needs inodes may have removed it.
      if (exists) {
        Files.move(spare, target);
      }
      missing.add(present.removeLast());
      if (exists) {
        return true;
      }
    }
    return false;
  }
}
