package meridian.client;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.function.LongUnaryOperator;
import meridian.base.Sha256;

/// Gives each transaction of a connection its own unguessable incarnation (rule L19). The ledger
/// publishes the ids of ended transactions, which must reveal neither the ids of later ones nor the
/// number of the connection's stream.
///
/// A keyed hash lets the session recognize its own ids without remembering them.
final class SecretIncarnations implements LongUnaryOperator {
  private static final int SECRET_BYTES = 16;

  private final byte[] secret = new byte[SECRET_BYTES];
  private final MessageDigest digest = Sha256.start();

  SecretIncarnations(SecureRandom random) {
    random.nextBytes(secret);
  }

  @Override
  public synchronized long applyAsLong(long sequence) {
    digest.update(secret);
    digest.update(ByteBuffer.allocate(Long.BYTES).putLong(0, sequence));
    return ByteBuffer.wrap(digest.digest()).getLong();
  }
}
