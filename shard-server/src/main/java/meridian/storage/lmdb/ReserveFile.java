package meridian.storage.lmdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.SplittableRandom;

/// A file that only occupies space, so that a full disk can be freed (rule M34). Its content is
/// never read, and a failure to resize it is no failure of the store. Thread-safe.
final class ReserveFile {
  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final int STEP_BYTES = 1 << 20;

  private final Path folder;
  private final Path file;

  ReserveFile(Path folder) {
    this.folder = folder;
    this.file = folder.resolve("RESERVE");
  }

  long sizeBytes() {
    return file.toFile().length();
  }

  /// Appends whole steps, each synced by itself so that the log's syncs do not queue behind all.
  synchronized void grow(long bytes) {
    long missing = bytes - file.toFile().length();
    if (missing < STEP_BYTES || folder.toFile().getUsableSpace() < 2 * missing) {
      return;
    }
    byte[] step = new byte[STEP_BYTES];
    var random = new SplittableRandom(); // A file system may compress or deduplicate.
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(out.length());
      for (; missing >= STEP_BYTES; missing -= STEP_BYTES) {
        random.nextBytes(step);
        out.write(step);
        out.getFD().sync();
      }
    } catch (IOException failure) {
      LOG.log(Level.WARNING, "Cannot enlarge {0} ({1}).", file, failure);
    }
  }

  synchronized void shrink(long bytes) {
    if (file.toFile().length() > bytes) {
      try (var out = new RandomAccessFile(file.toFile(), "rw")) {
        out.setLength(bytes);
      } catch (IOException failure) {
        LOG.log(Level.WARNING, "Cannot shrink {0} ({1}).", file, failure);
      }
    }
  }
}
