package meridian.federation.server.peerport;

import java.security.SecureRandom;
import meridian.federation.membership.Configuration;

/// The bytes that a connecting server must sign: random ones, and then the latest version of the
/// validation rules that the listener has. A challenge without the version stands for `rules: 1`.
final class Challenge {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int RANDOM_BYTES = 32;

  private Challenge() {}

  static byte[] create() {
    byte[] challenge = new byte[RANDOM_BYTES + 1];
    RANDOM.nextBytes(challenge);
    challenge[RANDOM_BYTES] = Configuration.RULES_LATEST;
    return challenge;
  }

  static int rulesIn(byte[] challenge) {
    return challenge.length > RANDOM_BYTES
        ? Byte.toUnsignedInt(challenge[RANDOM_BYTES])
        : Configuration.RULES_FIRST;
  }
}
