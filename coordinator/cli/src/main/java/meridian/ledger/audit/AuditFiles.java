package meridian.ledger.audit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Sha256;
import meridian.exit.ExitCode;
import meridian.federation.audit.CertifiedHeads;
import meridian.federation.audit.ConfigurationHistory;
import meridian.federation.audit.FileKind;
import meridian.files.PrivateFiles;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Heads;
import meridian.ledger.format.InvalidChain;
import meridian.ledger.format.Proof;

/// Reads untrusted files within a size limit, and writes files atomically and durably.
public final class AuditFiles {
  private AuditFiles() {}

  public static Heads readHeads(Path file) throws IOException {
    return read(file, Heads.BYTES_MAX, bytes -> Heads.decode(ordinary(bytes)));
  }

  public static Proof decodeProof(byte[] bytes) {
    if (ordinary(bytes).length > Proof.BYTES_MAX) {
      throw new InvalidChain("the proof exceeds the limit of " + Proof.BYTES_MAX + " bytes");
    }
    return Proof.decode(bytes);
  }

  public static CertifiedHeads readHeads(Path file, ConfigurationHistory trusted)
      throws IOException {
    return read(
        file, ConfigurationHistory.FILE_BYTES_MAX, bytes -> CertifiedHeads.decode(bytes, trusted));
  }

  private static byte[] ordinary(byte[] file) {
    if (Stream.of(FileKind.values()).anyMatch(kind -> kind.matches(file))) {
      throw new IllegalArgumentException(
          "this is a federation's ledger: export, verify, history, prove, check, prune and learner require --cluster, and other commands are not supported");
    }
    return file;
  }

  /// Reads and decodes a file of at most `bytesMax` bytes.
  ///
  /// @throws InvalidChain if the file is invalid; the message names the file
  public static <T> T read(Path file, int bytesMax, Function<byte[], T> decoder)
      throws IOException {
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

  public static Hash sha256(Path file) throws IOException {
    try (var sink = new DigestOutputStream(OutputStream.nullOutputStream(), Sha256.start())) {
      Files.copy(file, sink);
      return Decoder.decode(sink.getMessageDigest().digest(), Hash::read);
    }
  }

  public static void write(Path file, byte[] bytes) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new AuditException(ExitCode.CANNOT_CREATE, file + " is not a regular file");
    }
    PrivateFiles.DATA.replace(file, bytes);
  }
}
