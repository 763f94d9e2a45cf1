package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import meridian.storage.cells.StorageCipher;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/// The keys of a `storage-key-file`, one per line. The first protects a directory's [DataKey]. The
/// others are accepted once, for a rotation.
public final class StorageKeys {
  public static final String OPTION = "storage-key-file";

  private static final int FILE_BYTES_MAX = 64 * 1024;
  private static final String EXPECTED =
      "expected 64 hexadecimal digits, as from `openssl rand -hex 32`";

  private final Path file;
  private final List<StorageCipher> ciphers;

  private StorageKeys(Path file, List<StorageCipher> ciphers) {
    this.file = file;
    this.ciphers = List.copyOf(ciphers);
  }

  /// Reads a key file. Blank lines and lines that begin with `#` are ignored.
  ///
  /// @throws IllegalArgumentException if it is unreadable or malformed; the message quotes no key
  public static StorageKeys read(Path file) {
    if (file.toString().matches("\\p{XDigit}{64}") && Files.notExists(file)) {
      throw new IllegalArgumentException("expected a file, not a key: write the key into a file");
    }
    List<String> lines = text(file).lines().map(String::strip).toList();
    List<StorageCipher> ciphers = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.matches("\\p{XDigit}{64}")) {
        ciphers.add(new AesGcmCipher(HexFormat.of().parseHex(line)));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        throw new IllegalArgumentException(
            "line %d of %s is not a key: %s".formatted(i + 1, file, EXPECTED));
      }
    }
    if (ciphers.isEmpty()) {
      throw new IllegalArgumentException(file + " has no key: " + EXPECTED);
    }
    return new StorageKeys(file, ciphers);
  }

  private static String text(Path file) {
    // Windows tools begin a file with a byte order mark, and PowerShell writes UTF-16.
    try (BOMInputStream in =
        BOMInputStream.builder()
            .setPath(file)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16BE, ByteOrderMark.UTF_16LE)
            .get()) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new IllegalArgumentException(file + " has over 64 KiB: " + EXPECTED);
      }
      Charset charset =
          in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
      return new String(bytes, charset);
    } catch (IOException failure) {
      String cause =
          switch (failure) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            default -> String.valueOf(failure.getMessage());
          };
      throw new IllegalArgumentException("cannot read " + file + ": " + cause, failure);
    }
  }

  Path file() {
    return file;
  }

  List<StorageCipher> ciphers() {
    return ciphers;
  }
}
