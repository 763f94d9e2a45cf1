package meridian.federation.entry;

import java.util.Optional;
import meridian.entry.Decision;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.model.Value;

/// A leaf of a block: a submission and its result. A vote on a transaction of several shards is
/// followed by its [Receipt].
///
/// @param verdict a vote, where `Commit` means YES, or a decision; empty if the entry changes the
///   status of no transaction
public record Entry(Submission submission, Optional<Decision> verdict) {
  /// Decodes a leaf of a valid block alone. If the entry only cites its proofs, a decision then has
  /// no votes, and a request no valid signature; [BlockProofs] supplies them.
  public static Entry decode(Value leaf) {
    if (BlockProofs.isCiting(leaf)) {
      return BlockProofs.decodeCiting(leaf, Optional.empty());
    }
    return Decoder.decode(
        leaf.unsafeBytes(),
        in -> new Entry(Submission.read(in), in.optional(TxnFormats::readVerdict)));
  }

  /// Returns false only if a leaf is no [Request.Retain], which spares decoding all others. Both
  /// forms of a signed request begin with their type, the request's length and the request.
  public static boolean mayBeRetain(Value leaf) {
    int at = 1 + Integer.BYTES;
    return !Receipt.isReceipt(leaf)
        && leaf.size() > at
        && leaf.unsafeBytes()[at] == Request.Retain.TAG;
  }

  public Value encode() {
    var out = new Encoder();
    submission.write(out);
    return Value.wrap(out.optional(verdict, TxnFormats::writeVerdict).toBytes());
  }
}
