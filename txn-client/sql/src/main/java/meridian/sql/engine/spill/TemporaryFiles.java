package meridian.sql.engine.spill;

import meridian.sql.engine.types.SqlState;

/// Storage that lasts no longer than a statement. Its failures are SQL errors.

public interface TemporaryFiles {
  /// Refuses to create a file, so that a statement fails when its memory is full.
  TemporaryFiles NONE =
      () -> {
        throw SqlState.OUT_OF_MEMORY.error(
            "the statement's memory is full, and it has no temporary files: select fewer rows or columns");
      };

  File create();

  /// A list of blocks, for one thread at a time.
  interface File extends AutoCloseable {
    void append(byte[] block);

    /// Returns a block, given the number of blocks before it.
    byte[] read(int index);

    /// Deletes the file.
    @Override
    void close();
  }
}
