package meridian.backup.store;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.exit.ExitCode;

/// Authenticated encryption with Tink's AES-GCM-HKDF streaming format. The name of a file is its
/// associated data.
public final class Encryption {
  private static final int KEY_BYTES = 32;
  private static final int KEY_FILE_BYTES_MAX = 1024;
  private static final int SEGMENT_BYTES = 4096;

  /// The start of the JSON wrapper of an encrypted manifest line. The wrapper makes a reader
  /// without encryption report an unknown format.
  private static final String LINE_START = "{\"meridian-backup\":3,\"encrypted\":\"";

  private static final String LINE_END = "\"}\n";
  private static final String LINE_CONTEXT = "manifest.jsonl";

  private final StreamingAead cipher;

  private Encryption(StreamingAead cipher) {
    this.cipher = cipher;
  }

  public static Encryption withKeyIn(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String digits = ascii(in.readNBytes(KEY_FILE_BYTES_MAX)).strip();
      if (!digits.matches("\\p{XDigit}{64}")) {
        throw new BackupException(
            ExitCode.USAGE,
            file + " is not a key: expected 64 hexadecimal digits, as from `openssl rand -hex 32`");
      }
      return new Encryption(
          new AesGcmHkdfStreaming(
              HexFormat.of().parseHex(digits), "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0));
    } catch (IOException | GeneralSecurityException unusable) {
      throw new BackupException(
          ExitCode.USAGE, "cannot read the key file '%s': %s".formatted(file, unusable));
    }
  }

  public OutputStream encrypt(String name, OutputStream to) throws IOException {
    try {
      return cipher.newEncryptingStream(to, name.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException unsupported) {
      throw new IOException(unsupported);
    }
  }

  byte[] encrypt(String name, byte[] content) throws IOException {
    var encrypted = new ByteArrayOutputStream();
    try (OutputStream out = encrypt(name, encrypted)) {
      out.write(content);
    }
    return encrypted.toByteArray();
  }

  /// Returns a decrypting stream, which throws an `IOException` rather than return a byte that was
  /// tampered with.
  InputStream decrypt(String name, InputStream from) throws IOException {
    try {
      return cipher.newDecryptingStream(from, name.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException unsupported) {
      throw new IOException(unsupported);
    }
  }

  public static boolean isEncrypted(byte[] manifest) {
    return ascii(manifest).startsWith(LINE_START);
  }

  /// Encrypts one line of a manifest. Lines are encrypted separately so that more can be appended;
  /// the manifest's final checksum protects their order.
  public byte[] encryptLine(byte[] line) throws IOException {
    return (LINE_START + Base64.getEncoder().encodeToString(encrypt(LINE_CONTEXT, line)) + LINE_END)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /// Decrypts the complete lines of a manifest; empty if the key is wrong or a line is damaged.
  public Optional<byte[]> decryptLines(byte[] manifest) {
    var plain = new ByteArrayOutputStream();
    try {
      for (String line : ascii(manifest).split("(?<=\n)", -1)) {
        if (line.startsWith(LINE_START) && line.endsWith(LINE_END)) {
          String base64 = line.substring(LINE_START.length(), line.length() - LINE_END.length());
          decrypt(LINE_CONTEXT, new ByteArrayInputStream(Base64.getDecoder().decode(base64)))
              .transferTo(plain);
        } else if (line.endsWith("\n")) {
          return Optional.empty();
        }
      }
      return Optional.of(plain.toByteArray());
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException damaged) {
      return Optional.empty();
    }
  }

  private static String ascii(byte[] bytes) {
    return new String(bytes, StandardCharsets.US_ASCII);
  }
}
