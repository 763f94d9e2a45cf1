package meridian.storage.tables;

import java.util.List;

/// The directory of a store's tables. A file is written once, and its number is never reused.
///
/// Writes throw `LogStore.NoSpace` if the disk is full, and `UncheckedIOException` for any other
/// failure.

public interface TableFiles extends AutoCloseable {
  /// Thrown if a file is missing, is too short, or cannot be read.
  final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Unreadable(String cause) {
      super(cause);
    }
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

  /// Reads part of a file. Thread-safe.
  ///
  /// @throws Unreadable if the bytes are not available
  byte[] read(long file, long position, int length);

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
