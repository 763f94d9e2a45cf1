package meridian.federation.transfer;

import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.Value;

/// A peer's answer to a [Query].
///
/// @param body the piece itself, which only one peer sends. It is not decoded until f + 1 peers
///   have reported its hash
public record PieceReply(Query query, Hash hash, Optional<Value> body) {
  private static final int BODY_BYTES_MAX = 8 * 1024 * 1024;

  /// Returns the reply of a peer that lacks the checkpoint, and does not expect the chain to log
  /// it.
  static PieceReply refusal(Query query) {
    return new PieceReply(query, Hash.ZERO, Optional.empty());
  }

  public static PieceReply answer(Query.StillBefore query, boolean confirms) {
    return confirms ? new PieceReply(query, query.piece(), Optional.empty()) : refusal(query);
  }

  public boolean isRefusal() {
    return hash.equals(Hash.ZERO);
  }

  public static PieceReply read(Decoder in) {
    return new PieceReply(
        Query.read(in), Hash.read(in), in.optional(from -> Value.wrap(from.bytes(BODY_BYTES_MAX))));
  }

  public void write(Encoder out) {
    query.write(out);
    out.hash(hash).optional(body, (bytes, to) -> to.value(bytes));
  }
}
