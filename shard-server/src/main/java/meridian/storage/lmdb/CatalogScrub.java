package meridian.storage.lmdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;
import meridian.storage.tables.TableFiles;

/// Compares the catalog on the device with its copy in the page cache, and rewrites the pages that
/// the device has lost. Otherwise a server would notice only after its machine has restarted, which
/// a power failure does to all at once (rule M27).
final class CatalogScrub {
  private CatalogScrub() {}

  /// The cached copy must have been verified, and no commit may run meanwhile.
  ///
  /// @param device reads the file past the page cache
  /// @return the number of pages that were rewritten
  static int repair(Path file, LmdbFile.Meta meta, TableFiles.Source device) throws IOException {
    int rewritten = 0;
    byte[] cached = new byte[meta.pageBytes()];
    try (var pages = new RandomAccessFile(file.toFile(), "rw")) {
      for (long at = 0; at <= meta.lastPage() * cached.length; at += cached.length) {
        pages.seek(at);
        pages.readFully(cached);
        if (!isStored(cached, at, device)) {
          pages.seek(at);
          pages.write(cached);
          rewritten++;
        }
      }
      if (rewritten > 0) {
        pages.getChannel().force(false);
      }
    }
    return rewritten;
  }

  private static boolean isStored(byte[] page, long position, TableFiles.Source device) {
    try {
      return Arrays.equals(page, device.read(0, position, page.length));
    } catch (TableFiles.ReadError | TableFiles.Unreadable failure) {
      return false;
    }
  }
}
