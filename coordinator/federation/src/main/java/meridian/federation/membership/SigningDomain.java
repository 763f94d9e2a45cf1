package meridian.federation.membership;

import meridian.chain.Encoder;
import meridian.chain.Hash;
import meridian.chain.PublicKey;
import meridian.chain.Signer;
import meridian.model.Value;

/// Binds every signature to one federation and one purpose, so that it cannot be reused elsewhere
/// (rule A6).
///
/// @param federation the hash of the federation's first configuration
public record SigningDomain(Hash federation, SignatureScheme scheme) {
  private static final byte[] PREFIX = Formats.utf8("meridian-federation-1");

  /// Signs a statement.
  ///
  /// @param purpose names the kind of statement, such as `request`
  public Value sign(Signer signer, String purpose, byte[] statement) {
    return signer.sign(message(purpose, statement));
  }

  public boolean verifies(PublicKey key, String purpose, byte[] statement, Value signature) {
    return scheme.verifies(key, message(purpose, statement), signature);
  }

  private byte[] message(String purpose, byte[] statement) {
    var out = new Encoder().raw(PREFIX).hash(federation);
    return out.bytes(Formats.utf8(purpose)).hash(Hash.of(statement)).toBytes();
  }
}
