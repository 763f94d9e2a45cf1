package meridian.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.NavigableSet;
import meridian.backup.BackupException;
import meridian.exit.ExitCode;

/// A directory or an S3 prefix. Its `toString` is the location as users write it.
public sealed interface Storage permits LocalStorage, S3Storage {
  /// A file that is being written.
  interface Upload extends Closeable {
    /// Returns a stream that writes to the file. Closing the stream has no effect.
    OutputStream out();

    /// Makes the file durable.
    void commit() throws IOException;
  }

  /// A file with a single writer, which changes only its end.
  interface Journal extends Closeable {
    byte[] read() throws IOException;

    /// Durably replaces everything from an offset on.
    ///
    /// @throws BackupException if another command has written to the file
    void write(int offset, byte[] bytes) throws IOException;
  }

  /// The names of the files and subdirectories; none if the location does not exist.
  NavigableSet<String> list() throws IOException;

  boolean exists(String name) throws IOException;

  /// @throws java.nio.file.NoSuchFileException if the file does not exist
  InputStream read(String name) throws IOException;

  /// Creates or replaces a file.
  Upload write(String name) throws IOException;

  /// Creates a private file atomically and durably.
  ///
  /// @throws BackupException if it exists
  void create(String name, byte[] content) throws IOException;

  void delete(String name) throws IOException;

  /// Opens or creates a journal.
  ///
  /// @throws BackupException if another command has locked it
  Journal journal(String name) throws IOException;

  /// @throws BackupException if concurrent commands could overwrite each other's files
  void requireExclusiveWrites() throws IOException;

  /// Turns a name into one that no concurrent command writes to, by prepending digits if necessary.
  String exclusiveName(String name);

  Storage resolve(String relativePath);

  /// Returns the path of `other` relative to this location; [#resolve] is the inverse.
  ///
  /// @throws BackupException if there is none
  String pathTo(Storage other);

  default BackupException inUse() {
    return new BackupException(
        ExitCode.CANNOT_CREATE,
        "another backup is writing to " + this + ": name another directory");
  }

  default BackupException noPathTo(Storage other) {
    return new BackupException(
        ExitCode.USAGE,
        "%s cannot be based on %s: keep a chain of backups in one bucket, or in directories only"
            .formatted(this, other));
  }
}
