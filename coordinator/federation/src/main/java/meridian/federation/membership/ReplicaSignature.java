package meridian.federation.membership;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Signer;
import meridian.model.NodeId;
import meridian.model.Value;

/// A replica's signature of one [Statement].
///
/// @param path leads to the signed root, if the statement shares the signature with others (rule
///   A7)
public record ReplicaSignature(NodeId server, Value bytes, Optional<RoundPath> path) {
  private static final int BYTES = 64;
  public static final int ENCODED_BYTES_MAX = Long.BYTES + BYTES + RoundPath.ENCODED_BYTES_MAX;

  /// Marks the server's number if a path follows. Such a number is valid only under `rules: 2`.
  private static final long HAS_PATH = Long.MIN_VALUE;

  public ReplicaSignature {
    CodecSupport.require(bytes.size() == BYTES, "a signature must have 64 bytes");
  }

  public ReplicaSignature(NodeId server, Value bytes) {
    this(server, bytes, Optional.empty());
  }

  /// Signs from 1 to [RoundPath#STATEMENTS_MAX] statements with one signature, and returns its form
  /// for each of them.
  ///
  /// @param salts must be unpredictable to other members (rule A8)
  public static List<ReplicaSignature> signTogether(
      List<Statement> statements, NodeId server, Signer signer, RandomGenerator salts) {
    int size = statements.size();
    if (size == 1) {
      return List.of(statements.getFirst().signAlone(server, signer));
    }
    List<Value> drawn = statements.stream().map(_ -> RoundPath.newSalt(salts)).toList();
    var tree =
        new CachedMerkleTree(
            IntStream.range(0, size)
                .mapToObj(i -> RoundPath.leaf(drawn.get(i), statements.get(i).message()))
                .toList());
    SigningDomain domain = statements.getFirst().committee().domain();
    Value bytes =
        domain.sign(signer, RoundPath.PURPOSE, RoundPath.statement(size, tree.root(0, size)));
    return IntStream.range(0, size)
        .mapToObj(i -> new RoundPath(drawn.get(i), i, size, tree.inclusionProof(i, size)))
        .map(path -> new ReplicaSignature(server, bytes, Optional.of(path)))
        .toList();
  }

  public boolean isShared() {
    return path.isPresent();
  }

  public static ReplicaSignature read(Decoder in) {
    long marked = in.i64();
    return new ReplicaSignature(
        new NodeId(marked & ~HAS_PATH),
        Value.wrap(in.raw(BYTES)),
        (marked & HAS_PATH) == 0 ? Optional.empty() : Optional.of(RoundPath.read(in)));
  }

  public void write(Encoder out) {
    out.i64(server.number() | (isShared() ? HAS_PATH : 0)).raw(bytes.unsafeBytes());
    path.ifPresent(present -> present.write(out));
  }
}
