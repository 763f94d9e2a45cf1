package meridian.server.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import meridian.base.Sha256;

/// Generates and hashes random secrets: tokens and generated passwords.
public final class Secrets {
  private static final int BYTES = 24;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Secrets() {}

  /// Generates a secret that needs no quoting in a URI or a shell.
  public static String generate() {
    byte[] secret = new byte[BYTES];
    RANDOM.nextBytes(secret);
    return HexFormat.of().formatHex(secret);
  }

  /// Returns the hash to store for a secret. The secret is too long to guess, so a fast hash
  /// suffices.
  public static String hash(String secret) {
    MessageDigest digest = Sha256.start();
    return HexFormat.of().formatHex(digest.digest(secret.getBytes(StandardCharsets.UTF_8)));
  }
}
