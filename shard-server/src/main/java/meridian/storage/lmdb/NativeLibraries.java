package meridian.storage.lmdb;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import meridian.storage.StoreUnusable;
import org.lmdbjava.Meta;

/// Loads the native libraries of LMDB and Zstandard. Their bindings extract them to the temporary
/// directory, which may not permit that, and a killed process can leave a copy there. This class
/// extracts them to a folder that only the owner can write, and deletes that once they are loaded.
final class NativeLibraries {
  private static final String UNPACKED_TO = "lmdbjava.extract.dir";
  private static final String NOT_UNPACKED = "lmdbjava.native.lib";
  private static final String ZSTD_UNPACKED_TO = "ZstdTempFolder";
  private static final String PREFIX = "meridian-lmdb-";

  /// The free space required for extraction, about three times the libraries' size.
  private static final long BYTES = 4 * 1024 * 1024;

  private static final FileAttribute<?> PROGRAM =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private static boolean isLoaded;

  private NativeLibraries() {}

  /// Loads the libraries, unless they are already loaded.
  ///
  /// @param store the fallback folder, since the temporary directory may be full or mounted
  ///   `noexec`
  static synchronized void load(Path store) {
    if (!isLoaded
        && System.getProperty(UNPACKED_TO) == null
        && System.getProperty(NOT_UNPACKED) == null) {
      loadWithoutTrace(store);
    }
    isLoaded = true;
  }

  private static void loadWithoutTrace(Path store) {
    try {
      Path folder = folder(Path.of(System.getProperty("java.io.tmpdir")), store);
      System.setProperty(UNPACKED_TO, folder.toString());
      System.setProperty(ZSTD_UNPACKED_TO, folder.toString());
      try {
        var _ = Meta.version();
        Native.load();
      } finally {
        System.clearProperty(UNPACKED_TO);
        System.clearProperty(ZSTD_UNPACKED_TO);
        remove(folder);
      }
    } catch (IOException | LinkageError refused) {
      throw new StoreUnusable(
          "Cannot load LMDB or Zstandard ("
              + refused
              + "). It is unpacked into "
              + System.getProperty("java.io.tmpdir")
              + " temporarily, or else into the data directory. Name a directory that has free space and from"
              + " which programs may be run: MERIDIAN_JAVA_OPTS=-Djava.io.tmpdir=DIR",
          refused);
    }
  }

  static Path folder(Path temporary, Path store) throws IOException {
    Path usual;
    try {
      usual = Files.createTempDirectory(temporary, PREFIX);
    } catch (IOException readOnlyOrMissing) {
      return Files.createTempDirectory(store, PREFIX);
    }
    boolean mayRun = Files.isExecutable(Files.createFile(usual.resolve("program"), PROGRAM));
    if (mayRun && Files.getFileStore(usual).getUsableSpace() > BYTES) {
      return usual;
    }
    remove(usual);
    return Files.createTempDirectory(store, PREFIX);
  }

  private static void remove(Path folder) throws IOException {
    List<Path> files;
    try (Stream<Path> listed = Files.list(folder)) {
      files = listed.toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
    Files.delete(folder);
  }
}
