package meridian.harness.torture;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Random;

/// What a faulty disk or file system does to a file.
enum FileDamage {
  FLIPPED_BIT,
  ZEROED_SECTOR,
  TRUNCATION,

  /// A block is also written over another one.
  MISDIRECTED_BLOCK,

  DELETION;

  private static final int SECTOR_BYTES = 512;
  private static final int BLOCK_BYTES = 4096;

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Damages a file at a random place.
  ///
  /// @return false if the file is still empty or already gone, as those of a running server can be
  boolean apply(Path path, Random random) throws IOException {
    try (var file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long size = file.size();
      if (size < 2) {
        return false;
      }
      long at = random.nextLong(size);
      switch (this) {
        case FLIPPED_BIT -> {
          ByteBuffer one = read(file, at, 1);
          write(file, at, one.put(0, (byte) (one.get(0) ^ (1 << random.nextInt(Byte.SIZE)))));
        }
        case ZEROED_SECTOR -> {
          long start = at - at % SECTOR_BYTES;
          write(file, start, ByteBuffer.allocate((int) Math.min(SECTOR_BYTES, size - start)));
        }
        case TRUNCATION -> file.truncate(at);
        case MISDIRECTED_BLOCK -> {
          int length = (int) Math.min(BLOCK_BYTES, size / 2);
          long blocks = size / length;
          long from = random.nextLong(blocks);
          long to = (from + random.nextLong(1, blocks)) % blocks;
          write(file, to * length, read(file, from * length, length));
        }
        case DELETION -> Files.delete(path);
      }
      return true;
    } catch (NoSuchFileException merged) {
      return false;
    }
  }

  private static ByteBuffer read(FileChannel file, long at, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining() && file.read(bytes, at + bytes.position()) >= 0) {
      // A read may return less than was asked for.
    }
    return bytes.clear();
  }

  private static void write(FileChannel file, long at, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      file.write(bytes, at + bytes.position());
    }
  }
}
