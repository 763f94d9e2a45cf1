package meridian.vertx;

import io.vertx.core.net.impl.pkcs1.PrivateKeyParser;
import java.security.spec.KeySpec;

/// Parses the private keys that OpenSSL calls traditional, which the JDK cannot read. A malformed
/// key causes an unchecked exception.
public final class OpenSslKeys {
  private OpenSslKeys() {}

  /// Parses the content of an `RSA PRIVATE KEY` block (PKCS #1).
  public static KeySpec rsa(byte[] der) {
    return PrivateKeyParser.getRSAKeySpec(der);
  }

  /// Parses the content of an `EC PRIVATE KEY` block (SEC 1).
  public static KeySpec ellipticCurve(byte[] der) {
    return PrivateKeyParser.getECKeySpec(der);
  }
}
