package meridian.federation.membership;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.PublicKey;
import meridian.model.Value;

/// Caches the signatures that a server has recently made or verified. One shard's commit votes
/// recur in the receipts for the server's other shards, and its own requests recur in blocks. The
/// signature of a round recurs with each of its statements.
public final class SignatureCache {
  static final int ENTRIES_MAX = 4_096;

  private final SequencedSet<Hash> valid = new LinkedHashSet<>();

  private final MerkleNodeCache nodes = new MerkleNodeCache();

  SignatureCache() {}

  MerkleNodeCache nodes() {
    return nodes;
  }

  boolean verifies(SignatureScheme scheme, PublicKey key, byte[] message, Value signature) {
    Hash name = nameOf(key, message, signature);
    if (!valid.contains(name) && !scheme.verifies(key, message, signature)) {
      return false;
    }
    add(name);
    return true;
  }

  void add(PublicKey key, byte[] message, Value signature) {
    add(nameOf(key, message, signature));
  }

  private void add(Hash name) {
    valid.addLast(name);
    if (valid.size() > ENTRIES_MAX) {
      valid.removeFirst();
    }
  }

  private static Hash nameOf(PublicKey key, byte[] message, Value signature) {
    return Hash.of(new Encoder().value(key.bytes()).value(signature).toBytes(), message);
  }
}
