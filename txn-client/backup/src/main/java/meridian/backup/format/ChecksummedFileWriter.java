package meridian.backup.format;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import meridian.backup.store.BackupLocation;
import meridian.backup.store.Storage;
import meridian.base.Sha256;

/// Writes a file of a backup, and computes its checksum before any encryption.
final class ChecksummedFileWriter implements Closeable {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final String name;
  private final Storage.Upload upload;
  private final OutputStream out;
  private final MessageDigest digest = Sha256.start();
  private long written;

  ChecksummedFileWriter(BackupLocation folder, String name) throws IOException {
    this.name = name;
    this.upload = folder.storage().write(name);
    var buffered = new BufferedOutputStream(upload.out(), BUFFER_BYTES);
    this.out =
        folder.encryption().isPresent()
            ? folder.encryption().get().encrypt(name, buffered)
            : buffered;
  }

  /// Returns a stream that writes to the file. Closing the stream has no effect.
  OutputStream stream() {
    return new OutputStream() {
      @Override
      public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
        digest.update(bytes, offset, length);
        written += length;
      }
    };
  }

  /// Makes the file durable.
  Manifest.Checksum finish() throws IOException {
    out.close();
    upload.commit();
    return new Manifest.Checksum(name, written, HexFormat.of().formatHex(digest.digest()));
  }

  @Override
  public void close() throws IOException {
    upload.close();
  }
}
