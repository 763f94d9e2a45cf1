package meridian.sql.engine.spill;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.KeyGenerator;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Temporary files in a directory, which any number of statements can share.
///
/// Each file is encrypted with ChaCha20-Poly1305, under its own key that exists only in memory. The
/// operating system deletes it when it is closed or the process ends, even by a crash.
public final class EncryptedFiles implements TemporaryFiles {
  private static final int KEY_BITS = 256;
  private static final int TAG_BITS = 128;
  private static final int NONCE_BYTES = 12;

  private final Path directory;
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  /// @param bytesMax the limit for all open files together
  public EncryptedFiles(Path directory, long bytesMax) {
    this.directory = directory;
    this.bytesMax = bytesMax;
  }

  /// The size of all open files.
  public long bytes() {
    return bytes.get();
  }

  @Override
  public File create() {
    try {
      return new Encrypted();
    } catch (IOException | GeneralSecurityException failed) {
      throw failure("create", failed);
    }
  }

  private SqlError failure(String action, Exception cause) {
    return SqlState.IO_ERROR.error(
        "could not %s a temporary file in %s: %s", action, directory, cause);
  }

  private final class Encrypted implements File {
    /// The JDK's AES-GCM is very slow without the optimizing compiler, which short commands lack.
    private final Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");

    private final SecretKey key;
    private final FileChannel channel;

    /// The position of each block, and then the size of the file.
    private long[] positions = new long[16];

    private int count;

    Encrypted() throws IOException, GeneralSecurityException {
      KeyGenerator keys = KeyGenerator.getInstance("ChaCha20");
      keys.init(KEY_BITS);
      this.key = keys.generateKey();
      this.channel =
          FileChannel.open(
              directory.resolve("meridian-sql-" + UUID.randomUUID() + ".tmp"),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }

    @Override
    public void append(byte[] block) {
      if (count + 1 == positions.length) {
        positions = Arrays.copyOf(positions, 2 * positions.length);
      }
      // The block's number is used up even if the write fails, so that no nonce is used twice.
      int index = count++;
      int size = block.length + TAG_BITS / Byte.SIZE;
      positions[count] = positions[index] + size;
      if (bytes.addAndGet(size) > bytesMax) {
        throw SqlState.CONFIGURATION_LIMIT_EXCEEDED.error(
            "temporary files exceed their limit of %d bytes: select fewer rows or columns",
            bytesMax);
      }
      try {
        ByteBuffer out = ByteBuffer.wrap(transform(Cipher.ENCRYPT_MODE, index, block));
        while (out.hasRemaining()) {
          channel.write(out, positions[index] + out.position());
        }
      } catch (IOException | GeneralSecurityException failed) {
        throw failure("write", failed);
      }
    }

    @Override
    public byte[] read(int index) {
      ByteBuffer in = ByteBuffer.allocate((int) (positions[index + 1] - positions[index]));
      try {
        // A file that ends early fails the authentication.
        for (int read = 0; read >= 0 && in.hasRemaining(); ) {
          read = channel.read(in, positions[index] + in.position());
        }
        return transform(Cipher.DECRYPT_MODE, index, in.array());
      } catch (IOException | GeneralSecurityException failed) {
        throw failure("read", failed);
      }
    }

    private byte[] transform(int mode, int index, byte[] block) throws GeneralSecurityException {
      byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putInt(index).array();
      cipher.init(mode, key, new IvParameterSpec(nonce));
      return cipher.doFinal(block);
    }

    @Override
    public void close() {
      bytes.addAndGet(-positions[count]);
      count = 0;
      try {
        channel.close();
      } catch (IOException failed) {
        throw failure("close", failed);
      }
    }
  }
}
