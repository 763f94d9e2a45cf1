package meridian.server.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import meridian.rights.User;

/// A token, or the stand-in for a password, with an expiry. It is encrypted so that only servers
/// can read it (rule K29). A mere signature would let the reader of a server's disk log in.
///
/// The cipher's key also depends on the user's password hash, so a new password ends all tickets.
public record Ticket(String secret, long endMillis) {
  /// The start of every sealed ticket.
  public static final String PREFIX = "ticket.";

  private static final String MAC = "HmacSHA256";
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /// Secrets are padded to a multiple of this, which hides their lengths.
  private static final int BLOCK_BYTES = 64;

  /// Returns the same text for the same ticket, so that its holders share a gateway's connection.
  public String seal(User user, String key) {
    String material = material(user, key);
    byte[] text = secret.getBytes(StandardCharsets.UTF_8);
    int padded = Math.ceilDiv(text.length, BLOCK_BYTES) * BLOCK_BYTES;
    byte[] plain =
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES + padded)
            .putLong(endMillis)
            .putInt(text.length)
            .put(text)
            .array();
    try {
      byte[] nonce = Arrays.copyOf(derive(material, "nonce", plain), NONCE_BYTES);
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, material, nonce).doFinal(plain);
      byte[] both = ByteBuffer.allocate(NONCE_BYTES + sealed.length).put(nonce).put(sealed).array();
      return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(both);
    } catch (GeneralSecurityException everyJdkHasIt) {
      throw new IllegalStateException(everyJdkHasIt);
    }
  }

  /// Returns empty unless the text was sealed under this key, for this user and its current
  /// password.
  static Optional<Ticket> open(User user, String key, String text) {
    if (!text.startsWith(PREFIX)) {
      return Optional.empty();
    }
    try {
      byte[] both = Base64.getUrlDecoder().decode(text.substring(PREFIX.length()));
      if (both.length < NONCE_BYTES + TAG_BYTES) {
        return Optional.empty();
      }
      ByteBuffer plain =
          ByteBuffer.wrap(
              cipher(Cipher.DECRYPT_MODE, material(user, key), Arrays.copyOf(both, NONCE_BYTES))
                  .doFinal(both, NONCE_BYTES, both.length - NONCE_BYTES));
      long endMillis = plain.getLong();
      int length = plain.getInt();
      String secret = new String(plain.array(), plain.position(), length, StandardCharsets.UTF_8);
      return Optional.of(new Ticket(secret, endMillis));
    } catch (IllegalArgumentException | AEADBadTagException foreign) {
      return Optional.empty();
    } catch (GeneralSecurityException everyJdkHasIt) {
      throw new IllegalStateException(everyJdkHasIt);
    }
  }

  private static String material(User user, String key) {
    return key + ":" + user.name() + ":" + user.password();
  }

  private static Cipher cipher(int mode, String material, byte[] nonce)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    var key = new SecretKeySpec(derive(material, "key", new byte[0]), "AES");
    cipher.init(mode, key, new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce));
    return cipher;
  }

  private static byte[] derive(String material, String purpose, byte[] data)
      throws GeneralSecurityException {
    Mac mac = Mac.getInstance(MAC);
    mac.init(new SecretKeySpec(material.getBytes(StandardCharsets.UTF_8), MAC));
    mac.update(purpose.getBytes(StandardCharsets.UTF_8));
    return mac.doFinal(data);
  }

  @Override
  public String toString() {
    return "a ticket";
  }
}
