package meridian.federation.membership;

import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.Value;

/// Creates signers and verifies signatures. Every implementation of Ed25519 must give the verdicts
/// of [#ED25519], so that replicas cannot disagree on validity (rule A6).
public interface SignatureScheme {
  SignatureScheme ED25519 = PortableScheme.ED25519;

  /// A hash of public key and message, which is trivial to forge. For simulations only.
  SignatureScheme SIMULATED = PortableScheme.SIMULATED;

  /// The signer for a secret of 32 bytes.
  Signer signer(byte[] secret);

  boolean verifies(PublicKey key, byte[] message, Value signature);

  /// Whether a key lies outside the subgroup of prime order, so that its signatures prove nothing.
  boolean isWeak(PublicKey key);
}
