package meridian.storage.tables;

import java.util.List;

/// The directory of a store's tables. A file is written once, and its number is never reused.
///
/// Writes throw `LogStore.NoSpace` if the disk is full, and `UncheckedIOException` for any other
/// failure.
public interface TableFiles extends AutoCloseable {
  /// Thrown if a file is missing, is too short, or has failed all attempts to read it.
  final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Unreadable(String cause) {
      super(cause);
    }
  }

  /// Thrown if the operating system reports an error, which another attempt may not meet.
  final class ReadError extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ReadError(String cause) {
      super(cause);
    }
  }

  /// A way to read the files, which fails as [TableFiles#read] does.
  interface Source {
    byte[] read(long file, long position, int length);
  }

  /// A file that is being written.
  interface Output extends AutoCloseable {
    /// Appends the start of an array.
    void append(byte[] bytes, int length);

    /// Makes the file and its name durable.
    void finish();

    @Override
    void close();
  }

  List<Long> list();

  Output create(long file);

  /// Creates a file even with the last of the spare ones, which flushes leave (rule M34).
  default Output createForMerge(long file) {
    return create(file);
  }

  /// Reads part of a file. Thread-safe.
  ///
  /// @throws Unreadable if the bytes do not exist
  /// @throws ReadError if this attempt has failed
  byte[] read(long file, long position, int length);

  /// Returns a source that bypasses the page cache, for one thread and one pass over the files.
  Source device();

  /// Pauses after a [ReadError], for longer if no file at all can be read. Thread-safe.
  void awaitRetry();

  void delete(long file);

  long reserveBytes();

  /// Enlarges the reserve, which only occupies space, if twice the added size is free.
  void growReserve(long bytes);

  /// Returns what the reserve has beyond a size to the file system.
  void shrinkReserve(long bytes);

  /// Names a file in error messages.
  String describe(long file);

  @Override
  void close();
}
