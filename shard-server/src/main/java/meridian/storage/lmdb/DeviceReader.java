package meridian.storage.lmdb;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongFunction;
import meridian.storage.tables.TableFiles;

/// Reads tables with direct I/O, since the page cache would hide what the disk has lost (rule M27).
/// It reads ahead, as the kernel no longer does. Not thread-safe.
final class DeviceReader implements TableFiles.Source {
  private static final OpenOption DIRECT = directOption();
  private static final int WINDOW_BYTES = 128 << 10;

  /// A scan has a few places in each run at which it reads.
  private static final int WINDOWS_MAX = 32;

  private record Window(long file, long position) {}

  private final LongFunction<Path> paths;
  private final int alignment;
  private final SequencedMap<Window, byte[]> windows =
      new LinkedHashMap<>(2 * WINDOWS_MAX, 0.75f, true);

  /// @param alignment the result of [#alignmentIn]
  DeviceReader(LongFunction<Path> paths, int alignment) {
    this.paths = paths;
    this.alignment = alignment;
  }

  /// The compiler warns of any direct use of this class, and the warning cannot be suppressed.
  private static OpenOption directOption() {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException absent) {
      throw new IllegalStateException("This Java runtime lacks jdk.unsupported.", absent);
    }
  }

  /// Returns the unit of direct reads in a folder.
  static int alignmentIn(Path folder) throws IOException {
    return Math.toIntExact(Files.getFileStore(folder).getBlockSize());
  }

  @Override
  public byte[] read(long file, long position, int length) {
    var window = new Window(file, position - position % WINDOW_BYTES);
    int offset = (int) (position - window.position);
    if (offset + length > WINDOW_BYTES) {
      return readExactly(file, position, length);
    }
    byte[] bytes = windows.computeIfAbsent(window, this::readAhead);
    if (windows.size() > WINDOWS_MAX) {
      windows.pollFirstEntry();
    }
    if (offset + length > bytes.length) {
      return readExactly(file, position, length);
    }
    byte[] block = new byte[length];
    System.arraycopy(bytes, offset, block, 0, length);
    return block;
  }

  /// A window that cannot be read is empty, so that a bad sector fails only its own blocks.
  private byte[] readAhead(Window window) {
    try {
      return readUpTo(window.file, window.position, WINDOW_BYTES);
    } catch (IOException failure) {
      return new byte[0];
    }
  }

  /// Reads part of a file without reading ahead.
  byte[] readExactly(long file, long position, int length) {
    try {
      byte[] bytes = readUpTo(file, position, length);
      if (bytes.length < length) {
        throw new TableFiles.Unreadable("the file is truncated");
      }
      return bytes;
    } catch (NoSuchFileException missing) {
      throw new TableFiles.Unreadable("the file is missing");
    } catch (IOException failure) {
      throw new TableFiles.ReadError(failure.toString());
    }
  }

  /// Reads part of a file, or as much of it as exists.
  private byte[] readUpTo(long file, long position, int length) throws IOException {
    int skipped = (int) (position % alignment);
    try (FileChannel channel = open(paths.apply(file));
        Arena arena = Arena.ofConfined()) {
      int existing = Math.clamp(channel.size() - position, 0, length);
      long alignedBytes = Math.ceilDiv(skipped + existing, alignment) * (long) alignment;
      ByteBuffer buffer = arena.allocate(alignedBytes, alignment).asByteBuffer();
      while (existing > 0 && buffer.position() < skipped + existing) {
        if (channel.read(buffer, position - skipped + buffer.position()) < 0) {
          return new byte[0];
        }
      }
      byte[] bytes = new byte[existing];
      buffer.get(skipped, bytes);
      return bytes;
    }
  }

  private static FileChannel open(Path file) throws IOException {
    try {
      return FileChannel.open(file, StandardOpenOption.READ, DIRECT);
    } catch (IOException | UnsupportedOperationException refused) {
      // Some file systems have no direct I/O, which is not damage. Any other error recurs here.
      return FileChannel.open(file);
    }
  }
}
