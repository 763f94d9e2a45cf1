package meridian.audit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.function.Function;
import meridian.chain.Heads;
import meridian.chain.InvalidChain;
import meridian.chain.Proof;
import meridian.exit.ExitCode;

/// Reads untrusted files within a size limit, and writes files atomically and durably.
public final class AuditFiles {
  private AuditFiles() {}

  public static Heads readHeads(Path file) throws IOException {
    return read(file, Heads.BYTES_MAX, Heads::decode);
  }

  public static Proof readProof(Path file) throws IOException {
    return read(file, Proof.BYTES_MAX, Proof::decode);
  }

  /// @throws InvalidChain naming the file
  static <T> T read(Path file, int bytesMax, Function<byte[], T> decoder) throws IOException {
    // Opening a named pipe would block.
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new InvalidChain(file + ": not a regular file");
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new InvalidChain("the file exceeds the limit of " + bytesMax + " bytes");
      }
      return decoder.apply(bytes);
    } catch (InvalidChain malformed) {
      throw new InvalidChain(file + ": " + malformed.getMessage());
    }
  }

  public static void write(Path file, byte[] bytes) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new AuditException(ExitCode.CANNOT_CREATE, file + " is not a regular file");
    }
    Path partial = file.resolveSibling("." + file.getFileName() + ".partial");
    Files.deleteIfExists(partial);
    Files.write(partial, bytes, StandardOpenOption.CREATE_NEW);
    sync(partial);
    Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    sync(parent(file));
  }

  /// Only the owner may enter a new directory, since an export has all data of the cluster.
  static void createDirectory(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectory(parent(directory));
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      sync(parent(directory));
    }
  }

  static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static Path parent(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }
}
