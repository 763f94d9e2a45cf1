package meridian.ledger.format;

import java.util.HexFormat;
import meridian.model.Value;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/// An Ed25519 public key. All signatures are checked here, since libraries disagree on edge cases.
/// The ledger format specifies the verdicts (rule T30).
public record PublicKey(Value bytes) {
  public PublicKey {
    InvalidChain.require(
        bytes.size() == Ed25519.PUBLIC_KEY_SIZE, "a public key must have 32 bytes");
  }

  public boolean hasSigned(byte[] message, Value signature) {
    return signature.size() == Ed25519.SIGNATURE_SIZE
        && Ed25519.verify(
            signature.unsafeBytes(), 0, bytes.unsafeBytes(), 0, message, 0, message.length);
  }

  public static PublicKey read(Decoder in) {
    return new PublicKey(Value.wrap(in.raw(Ed25519.PUBLIC_KEY_SIZE)));
  }

  public void write(Encoder out) {
    out.raw(bytes.unsafeBytes());
  }

  @Override
  public String toString() {
    return "ed25519:" + HexFormat.of().formatHex(bytes.unsafeBytes());
  }
}
