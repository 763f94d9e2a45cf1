package meridian.storage.lmdb;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import meridian.storage.cells.StorageCipher;

/// Encrypts each record with AES-256-GCM, as a marker, a salt (16), a counter (4), the ciphertext
/// and a tag (16).
///
/// The key is derived from the salt, and the counter is the nonce. Each instance draws its own
/// salts, so no nonce repeats after a crash or in a copied directory.
final class AesGcmCipher implements StorageCipher {
  static final int KEY_BYTES = 32;

  /// Differs from the first byte of a log batch's header.
  private static final byte MARKER = 3;

  private static final int SALT_BYTES = 16;
  private static final int HEADER_BYTES = 1 + SALT_BYTES + Integer.BYTES;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /// Limits the data under one key to about 64 GiB of blocks.
  private static final int RECORDS_PER_SALT = 1 << 24;

  private static final int CACHED_KEYS = 10_000;
  private static final byte[] PURPOSE = "meridian storage 1".getBytes(StandardCharsets.US_ASCII);
  private static final SecureRandom RANDOM = new SecureRandom();

  private final byte[] secret;
  private final LoadingCache<ByteBuffer, SecretKey> keys =
      Caffeine.newBuilder().maximumSize(CACHED_KEYS).executor(Runnable::run).build(this::derive);

  /// Idle engines, since a new one costs more than a block.
  private final Queue<Cipher> engines = new ConcurrentLinkedQueue<>();

  private final byte[] salt = new byte[SALT_BYTES];
  private int counter;

  AesGcmCipher(byte[] secret) {
    this.secret = secret.clone();
  }

  static byte[] newSecret() {
    byte[] secret = new byte[KEY_BYTES];
    RANDOM.nextBytes(secret);
    return secret;
  }

  private SecretKey derive(ByteBuffer from) throws GeneralSecurityException {
    byte[] bytes = new byte[SALT_BYTES];
    from.get(from.position(), bytes);
    return KDF.getInstance("HKDF-SHA256")
        .deriveKey(
            "AES",
            HKDFParameterSpec.ofExtract()
                .addIKM(secret)
                .addSalt(bytes)
                .thenExpand(PURPOSE, KEY_BYTES));
  }

  private synchronized void writeHeader(byte[] stored) {
    if (counter == 0) {
      RANDOM.nextBytes(salt);
    }
    ByteBuffer.wrap(stored).put(MARKER).put(salt).putInt(counter);
    counter = (counter + 1) % RECORDS_PER_SALT;
  }

  @Override
  public byte[] encrypt(byte[] plain) {
    byte[] stored = new byte[HEADER_BYTES + plain.length + TAG_BYTES];
    writeHeader(stored);
    try {
      Cipher engine = engine(Cipher.ENCRYPT_MODE, stored);
      engine.doFinal(plain, 0, plain.length, stored, HEADER_BYTES);
      engines.add(engine);
      return stored;
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  @Override
  public byte[] decrypt(byte[] stored) {
    if (stored.length < HEADER_BYTES + TAG_BYTES || stored[0] != MARKER) {
      throw new Undecryptable();
    }
    try {
      Cipher engine = engine(Cipher.DECRYPT_MODE, stored);
      byte[] plain = engine.doFinal(stored, HEADER_BYTES, stored.length - HEADER_BYTES);
      engines.add(engine);
      return plain;
    } catch (AEADBadTagException _) {
      throw new Undecryptable();
    } catch (GeneralSecurityException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  private Cipher engine(int mode, byte[] stored) throws GeneralSecurityException {
    Cipher idle = engines.poll();
    Cipher engine = idle == null ? Cipher.getInstance("AES/GCM/NoPadding") : idle;
    engine.init(
        mode,
        keys.get(ByteBuffer.allocate(SALT_BYTES).put(0, stored, 1, SALT_BYTES)),
        new GCMParameterSpec(
            TAG_BYTES * Byte.SIZE, stored, HEADER_BYTES - NONCE_BYTES, NONCE_BYTES));
    return engine;
  }
}
