package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Makes LMDB's commits atomic and durable on macOS (rule M25). LMDB 0.9.33 calls `fsync`, which
/// there leaves writes in the drive's cache, so a header can reach the disk before its pages.
/// `FileChannel.force` flushes that cache, but cannot run between the two writes. The previous
/// headers are therefore saved until the commit is flushed. A commit never overwrites their pages.
///
/// They are saved in the file of the [UncleanExitCounter].
final class CommitBarrier {
  private static final int RECORD_BYTES = LmdbFile.HEADERS_BYTES + Integer.BYTES;

  private final Path folder;
  private final Path saved;
  private final LmdbFile file;
  private boolean isNameDurable;

  CommitBarrier(Path folder) {
    this.folder = folder;
    this.saved = folder.resolve(UncleanExitCounter.FILE);
    this.file = new LmdbFile(folder);
  }

  /// Saves the headers before a commit.
  void begin() throws IOException {
    ByteBuffer record = record(file.headers());
    try (var out = FileChannel.open(saved, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      while (record.hasRemaining()) {
        out.write(record);
      }
      out.force(true);
    }
    if (!isNameDurable) {
      DataDirectory.sync(folder);
      isNameDurable = true;
    }
  }

  /// Flushes the store, and then discards the saved headers.
  void end() throws IOException {
    file.sync();
    try (var out = FileChannel.open(saved, StandardOpenOption.WRITE)) {
      // The count of exits is lost, so any unclean one leads to a check of all pages.
      out.truncate(UncleanExitCounter.MANY).force(true);
    }
  }

  /// Undoes a commit that began and did not end. A torn record means that LMDB had not started it.
  void recover() throws IOException {
    byte[] found = Files.exists(saved) ? Files.readAllBytes(saved) : new byte[0];
    byte[] headers = Arrays.copyOf(found, LmdbFile.HEADERS_BYTES);
    if (found.length >= RECORD_BYTES
        && record(headers).equals(ByteBuffer.wrap(found, 0, RECORD_BYTES))) {
      file.restoreHeaders(headers);
      end();
    }
  }

  private static ByteBuffer record(byte[] headers) {
    var crc = new CRC32C();
    crc.update(headers);
    return ByteBuffer.allocate(RECORD_BYTES).put(headers).putInt((int) crc.getValue()).flip();
  }
}
