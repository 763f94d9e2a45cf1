package meridian.server.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.Invariant;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/// Hashes and verifies passwords with Argon2id, in the standard PHC string format. Each guess
/// against a stolen hash costs 19 MiB and about 50 ms.
final class Passwords {
  /// The cost parameters that OWASP recommends.
  private static final int MEMORY_KIB = 19_456;

  private static final int ITERATIONS = 2;
  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;
  private static final Pattern FORM =
      Pattern.compile(
          "\\$argon2id\\$v=19\\$m=(?<memory>\\d+),t=(?<iterations>\\d+),p=1"
              + "\\$(?<salt>[^$]+)\\$(?<hash>[^$]+)");

  private static final SecureRandom RANDOM = new SecureRandom();

  /// A hash that matches no password. Checking it for an unknown user takes as long as a real
  /// check.
  static final String DUMMY_HASH = text(new byte[SALT_BYTES], new byte[HASH_BYTES]);

  private Passwords() {}

  /// Returns a salted hash of the password, for storage.
  static String hash(String password) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return text(salt, hash(password, salt, MEMORY_KIB, ITERATIONS));
  }

  /// Returns a secret that only the password yields, and from which guessing it is as costly as
  /// from its hash.
  static String derive(String password, String salt) {
    byte[] bytes = salt.getBytes(StandardCharsets.UTF_8);
    return Base64.getEncoder().encodeToString(hash(password, bytes, MEMORY_KIB, ITERATIONS));
  }

  private static String text(byte[] salt, byte[] hash) {
    Base64.Encoder text = Base64.getEncoder().withoutPadding();
    return "$argon2id$v=19$m=%d,t=%d,p=1$%s$%s"
        .formatted(MEMORY_KIB, ITERATIONS, text.encodeToString(salt), text.encodeToString(hash));
  }

  /// Whether the password matches a stored hash, using the cost parameters in that hash.
  static boolean verify(String password, String kept) {
    Matcher parts = FORM.matcher(kept);
    Invariant.check(parts.matches(), "a password is not kept as %s", FORM);
    Base64.Decoder text = Base64.getDecoder();
    byte[] salt = text.decode(parts.group("salt"));
    int memory = Integer.parseInt(parts.group("memory"));
    int iterations = Integer.parseInt(parts.group("iterations"));
    return MessageDigest.isEqual(
        text.decode(parts.group("hash")), hash(password, salt, memory, iterations));
  }

  private static byte[] hash(String password, byte[] salt, int memoryKib, int iterations) {
    var argon2 = new Argon2BytesGenerator();
    argon2.init(
        new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
            .withVersion(Argon2Parameters.ARGON2_VERSION_13)
            .withMemoryAsKB(memoryKib)
            .withIterations(iterations)
            .withParallelism(1)
            .withSalt(salt)
            .build());
    byte[] hash = new byte[HASH_BYTES];
    argon2.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
    return hash;
  }
}
