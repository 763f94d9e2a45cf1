package meridian.storage.upgrade;

import java.util.Optional;
import java.util.function.Function;
import meridian.storage.cells.Cells;

/// The folder of a store that may still be a single LMDB file, as its conversion sees it. An I/O
/// error is thrown as an unchecked exception.
public interface SourceFolder {
  /// Names the folder in messages.
  String location();

  boolean hasLmdbFile();

  /// Returns the size of the data in the LMDB file.
  long lmdbBytes();

  /// Returns the number of the last commit in the LMDB file.
  long lmdbCommit();

  /// Opens the LMDB file after verifying all of its pages.
  Cells openLmdbFile();

  /// Reads the LMDB file, and closes it again.
  ///
  /// @throws meridian.storage.StoreUnusable if a read fails; it tells whether the file is damaged
  <T> T readLmdbFile(Function<Cells, T> reader);

  /// Returns the text of a small file, or empty if it is missing or unreadable.
  Optional<String> read(String name);

  /// Creates a small file, and syncs its content.
  void create(String name, String text);

  /// Deletes a file or a folder, if it exists.
  void delete(String name);

  /// Makes earlier deletions durable.
  void sync();

  long freeBytes();

  /// Whether a full disk has caused a failure.
  boolean isOutOfSpace(RuntimeException failure);

  /// Tells the operator of a step of the conversion.
  void inform(String message);

  /// Tells the operator of damage that the conversion has found.
  void warn(String message);

  /// Counts converted bytes, and tells the operator their total from time to time.
  void countProgress(long bytes);
}
