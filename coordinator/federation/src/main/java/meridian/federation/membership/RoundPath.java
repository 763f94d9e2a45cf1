package meridian.federation.membership;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.MerkleTree;
import meridian.model.Value;

/// The place of a statement in the Merkle tree that a server has signed in one round (rule A7).
///
/// @param salt keeps the statement unprovable until its own message is sent. Otherwise a request
///   would reveal the signature of a vote that is still waiting for the disk (rule A8)
public record RoundPath(Value salt, int index, int size, List<Hash> siblings) {
  private static final int DEPTH_MAX = 6;
  private static final int SALT_BYTES = 16;
  public static final int STATEMENTS_MAX = 1 << DEPTH_MAX;
  public static final int ENCODED_BYTES_MAX =
      SALT_BYTES + 2 + Integer.BYTES + DEPTH_MAX * Hash.BYTES;
  static final String PURPOSE = "round";

  public RoundPath {
    siblings = List.copyOf(siblings);
    CodecSupport.require(
        0 <= index && index < size && 2 <= size && size <= STATEMENTS_MAX,
        "a shared signature must cover one of 2 to 64 statements");
  }

  static Value newSalt(RandomGenerator random) {
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    return Value.wrap(salt);
  }

  static Hash leaf(Value salt, byte[] message) {
    return MerkleTree.leaf(new Encoder().raw(salt.unsafeBytes()).raw(message).toBytes());
  }

  static byte[] statement(int size, Hash root) {
    return new Encoder().u8(size).hash(root).toBytes();
  }

  /// Returns what the server must have signed, or empty if the path has the wrong length.
  Optional<byte[]> statementAbove(byte[] message, SigningDomain domain) {
    return MerkleTree.climb(leaf(salt, message), index, size, siblings, domain.nodes())
        .map(root -> statement(size, root));
  }

  static RoundPath read(Decoder in) {
    return new RoundPath(
        Value.wrap(in.raw(SALT_BYTES)), in.u8(), in.u8(), in.list(DEPTH_MAX, Hash::read));
  }

  void write(Encoder out) {
    out.raw(salt.unsafeBytes()).u8(index).u8(size).list(siblings, Hash::write);
  }
}
