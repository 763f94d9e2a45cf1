package meridian.federation.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import meridian.federation.membership.SignatureScheme;
import meridian.files.DirectorySync;
import meridian.files.PrivateFiles;
import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Signer;

/// An Ed25519 private key, as 64 hexadecimal digits in a file that only its owner may read.
public final class KeyFile {
  private KeyFile() {}

  /// @throws java.nio.file.FileAlreadyExistsException if the file exists
  public static Signer create(Path file) throws IOException {
    byte[] secret = new byte[Ed25519Signer.SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    PrivateFiles.SECRETS.create(file);
    Files.writeString(file, HexFormat.of().formatHex(secret) + "\n", StandardOpenOption.SYNC);
    DirectorySync.sync(file.toAbsolutePath().resolveSibling("."));
    return new Ed25519Signer(secret);
  }

  public static Signer read(Path file) throws IOException {
    return read(file, SignatureScheme.ED25519);
  }

  static Signer read(Path file, SignatureScheme scheme) throws IOException {
    String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    if (!text.matches("[0-9a-f]{64}")) {
      throw new IOException(
          file + " is not a key of `meridian federation init`: expected 64 hexadecimal digits");
    }
    return scheme.signer(HexFormat.of().parseHex(text));
  }
}
