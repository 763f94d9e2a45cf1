package meridian.federation.membership;

import java.util.Arrays;
import meridian.ledger.format.Ed25519Signer;
import meridian.ledger.format.Hash;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.Value;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/// The signature schemes that need no native code.
enum PortableScheme implements SignatureScheme {
  ED25519,

  SIMULATED;

  private record SimulatedSigner(PublicKey publicKey) implements Signer {
    @Override
    public Value sign(byte[] message) {
      Hash hash = Hash.of(publicKey.bytes().unsafeBytes(), message);
      return Value.wrap(Arrays.copyOf(hash.bytes(), Ed25519.SIGNATURE_SIZE));
    }
  }

  @Override
  public Signer signer(byte[] secret) {
    return switch (this) {
      case ED25519 -> new Ed25519Signer(secret);
      case SIMULATED -> new SimulatedSigner(new PublicKey(Value.wrap(Hash.of(secret).bytes())));
    };
  }

  @Override
  public boolean verifies(PublicKey key, byte[] message, Value signature) {
    return switch (this) {
      case ED25519 -> key.hasSigned(message, signature);
      case SIMULATED -> new SimulatedSigner(key).sign(message).equals(signature);
    };
  }

  @Override
  public boolean isWeak(PublicKey key) {
    return this == ED25519 && !Ed25519.validatePublicKeyFull(key.bytes().unsafeBytes(), 0);
  }
}
