package meridian.federation.membership;

import java.util.Optional;
import java.util.function.BinaryOperator;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.ledger.format.PublicKey;
import meridian.ledger.format.Signer;
import meridian.model.Value;

/// Binds every signature to one federation and one purpose, so that it cannot be reused elsewhere
/// (rule A6).
///
/// @param federation the hash of the federation's first configuration
public record SigningDomain(
    Hash federation, SignatureScheme scheme, Optional<SignatureCache> cache) {
  private static final byte[] PREFIX = CodecSupport.utf8("meridian-federation-1");

  public SigningDomain(Hash federation, SignatureScheme scheme) {
    this(federation, scheme, Optional.empty());
  }

  /// Returns a copy of this domain that caches valid signatures. The copy is not thread-safe.
  public SigningDomain withCache() {
    return new SigningDomain(federation, scheme, Optional.of(new SignatureCache()));
  }

  /// Signs a statement.
  ///
  /// @param purpose names the kind of statement, such as `request`
  public Value sign(Signer signer, String purpose, byte[] statement) {
    byte[] message = message(purpose, statement);
    Value signature = signer.sign(message);
    cache.ifPresent(known -> known.add(signer.publicKey(), message, signature));
    return signature;
  }

  public boolean verifies(PublicKey key, String purpose, byte[] statement, Value signature) {
    byte[] message = message(purpose, statement);
    return cache.isPresent()
        ? cache.get().verifies(scheme, key, message, signature)
        : scheme.verifies(key, message, signature);
  }

  /// Returns [MerkleTree#node], with this domain's cache if it has one.
  public BinaryOperator<Hash> nodes() {
    return cache.isPresent() ? cache.get().nodes() : MerkleTree::node;
  }

  byte[] message(String purpose, byte[] statement) {
    var out = new Encoder().raw(PREFIX).hash(federation);
    return out.bytes(CodecSupport.utf8(purpose)).hash(Hash.of(statement)).toBytes();
  }
}
