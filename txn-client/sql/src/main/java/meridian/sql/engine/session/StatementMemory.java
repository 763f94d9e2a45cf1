package meridian.sql.engine.session;

import java.nio.file.Path;
import java.util.function.Supplier;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.spill.EncryptedFiles;
import meridian.sql.engine.spill.TemporaryFiles;

/// The memory and the temporary files that the statements of this process get.
public final class StatementMemory {
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /// What one statement may need that cannot spill, such as an array that it builds.
  private static final long HELD_BYTES_MAX = HEAP_BYTES / 4;

  /// The rows that all statements together keep in memory before they spill.
  private static final Memory.Pool ROWS = new Memory.Pool(HEAP_BYTES / 4);

  /// The rows that one statement keeps in memory before it spills.
  private static final long BORROWED_BYTES_MAX = HEAP_BYTES / 16;

  private static final Path DIRECTORY = Path.of(System.getProperty("java.io.tmpdir"));

  /// The other half of the free space is left to a server that may share the disk.
  private static final EncryptedFiles FILES =
      new EncryptedFiles(DIRECTORY, DIRECTORY.toFile().getUsableSpace() / 2);

  private StatementMemory() {}

  public static Supplier<Memory> standard() {
    return () -> new Memory(HELD_BYTES_MAX, BORROWED_BYTES_MAX, ROWS, FILES);
  }

  /// The temporary files of the process, which share one limit.
  public static TemporaryFiles files() {
    return FILES;
  }
}
