package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.zip.CRC32C;
import meridian.storage.StoreUnusable;
import meridian.storage.upgrade.TextFileUpgrade;

/// Reads and writes the text files of a data directory, whose last line is a checksum (rule M26). A
/// [TextFileUpgrade] adds that line to the files of a directory that lacks it.
public final class TextFiles {
  static final String FORMAT_FILE = "FORMAT";
  static final String IDENTITY_FILE = "IDENTITY";
  static final String UNFINISHED = ".new";

  /// `PROGRESS` has a checksum in its own format.
  private static final List<String> CHECKED =
      List.of(
          FORMAT_FILE,
          "JOINED",
          "MAP",
          "ROSTER",
          "REVOKED",
          "LEDGER_KEY",
          "PASSWORD_RESET",
          DataKey.FILE,
          IDENTITY_FILE);

  private static final String LABEL = "\nchecksum ";
  private static final int CHECKSUM_CHARS = withChecksum("").length();

  /// Keeps [#addChecksums] from undoing another thread's change. Changes share the lock.
  private static final ReadWriteLock CONVERSION = new ReentrantReadWriteLock();

  private TextFiles() {}

  /// Returns a file's text without its checksum.
  ///
  /// @throws StoreUnusable if the checksum is wrong, or is required and missing
  public static String read(Path folder, String name) throws IOException {
    boolean isRequired = CHECKED.contains(name) && !upgrade(folder).mayLackChecksum(name);
    String stored = readUnchecked(folder, name);
    if (TextFileUpgrade.isBareKey(name, stored)) {
      return stored;
    }
    String text = withoutChecksum(stored);
    if ((isRequired || hasChecksum(stored)) && !stored.equals(withChecksum(text))) {
      throw damaged(folder, name, "its checksum is wrong or missing");
    }
    return text;
  }

  /// Returns a file's text with any checksum.
  ///
  /// @throws StoreUnusable if it is not text, as after a zeroed sector
  static String readUnchecked(Path folder, String name) throws IOException {
    try {
      return Optional.of(Files.readString(folder.resolve(name)))
          .filter(stored -> stored.isEmpty() || stored.charAt(0) != 0)
          .orElseThrow(() -> damaged(folder, name, "it has been zeroed"));
    } catch (CharacterCodingException malformed) {
      throw damaged(folder, name, "it is not UTF-8");
    }
  }

  static StoreUnusable damaged(Path folder, String name, String fault) {
    return new StoreUnusable(
        "%s is damaged: %s. Check its disk, and %s"
            .formatted(folder.resolve(name), fault, remedy(name)));
  }

  private static String remedy(String name) {
    return switch (name) {
      case "LEDGER_KEY" -> "restore the file, or delete it to give this server a new key.";
      case DataKey.FILE -> "restore the file, or replace the server.";
      case "REVOKED" -> "delete the file if the revocation list is complete.";
      case "PASSWORD_RESET" -> "repeat the reset.";
      default -> "replace the server.";
    };
  }

  /// Writes a file atomically and durably.
  public static void write(Path folder, String name, String text) throws IOException {
    CONVERSION.readLock().lock();
    try {
      boolean isChecked = CHECKED.contains(name) && !upgrade(folder).omitsChecksum(name);
      ByteBuffer bytes = StandardCharsets.UTF_8.encode(isChecked ? withChecksum(text) : text);
      Path unfinished = folder.resolve(name + UNFINISHED);
      try (var file =
          FileChannel.open(
              unfinished,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        while (bytes.hasRemaining()) {
          file.write(bytes);
        }
        file.force(true); // On macOS, O_SYNC would not flush the drive's cache.
      }
      Files.move(unfinished, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      DataDirectory.sync(folder);
    } finally {
      CONVERSION.readLock().unlock();
    }
  }

  /// Deletes a file durably.
  static void delete(Path folder, String name) throws IOException {
    CONVERSION.readLock().lock();
    try {
      Files.deleteIfExists(folder.resolve(name));
      DataDirectory.sync(folder);
    } finally {
      CONVERSION.readLock().unlock();
    }
  }

  /// Runs the [TextFileUpgrade], if it is due.
  static void addChecksums(Path folder) throws IOException {
    if (!upgrade(folder).isDue()) {
      return;
    }
    CONVERSION.writeLock().lock();
    try {
      upgrade(folder).run();
    } finally {
      CONVERSION.writeLock().unlock();
    }
  }

  private static void keepPermissions(Path folder, String name) throws IOException {
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      var permissions = new HashSet<>(Files.getPosixFilePermissions(folder.resolve(name)));
      permissions.add(PosixFilePermission.OWNER_WRITE);
      Path unfinished = folder.resolve(name + UNFINISHED);
      Files.deleteIfExists(unfinished);
      Files.createFile(unfinished, PosixFilePermissions.asFileAttribute(permissions));
    }
  }

  private static TextFileUpgrade<IOException> upgrade(Path folder) {
    return new TextFileUpgrade<>(new DiskFolder(folder));
  }

  private record DiskFolder(Path path) implements TextFileUpgrade.Folder<IOException> {
    @Override
    public boolean exists(String name) {
      return Files.exists(path.resolve(name));
    }

    @Override
    public String stored(String name) throws IOException {
      return exists(name) ? Files.readString(path.resolve(name), StandardCharsets.ISO_8859_1) : "";
    }

    @Override
    public boolean hasChecksum(String name) throws IOException {
      return TextFiles.hasChecksum(stored(name));
    }

    @Override
    public void rewrite(String name) throws IOException {
      keepPermissions(path, name);
      write(path, name, read(path, name));
    }
  }

  private static boolean hasChecksum(String stored) {
    return stored.startsWith(LABEL, stored.length() - CHECKSUM_CHARS);
  }

  private static String withoutChecksum(String stored) {
    return hasChecksum(stored) ? stored.substring(0, stored.length() - CHECKSUM_CHARS) : stored;
  }

  private static String withChecksum(String text) {
    var crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return text + LABEL + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
  }
}
