package meridian.federation.entry;

import java.util.List;
import meridian.entry.Decision;
import meridian.federation.membership.CodecSupport;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;

/// A shard's vote in the form that is sent to the other participants. It is a Merkle leaf of its
/// own, so that the vote can be proven without sending the shard's whole part of the transaction.
///
/// @param plan the hash of the participants and programs, which keeps shards from committing
///   different transactions under one id (rule Z2); zero for a NO
/// @param vote `Commit` means YES, with this shard's timestamp and inputs
public record Receipt(TxnId txn, List<ShardId> participants, Hash plan, Decision vote) {
  /// The first byte of an encoded receipt. No entry begins with it.
  private static final int TAG = 0;

  public static Hash planOf(TxnPart part) {
    var out = new Encoder();
    TxnFormats.writeShards(part.participants(), out);
    return Hash.of(out.list(part.programs(), TxnFormats::writeProgram).toBytes());
  }

  public static boolean isReceipt(Value leaf) {
    return leaf.size() > 0 && leaf.unsafeBytes()[0] == TAG;
  }

  public static Receipt read(Decoder in) {
    CodecSupport.require(in.u8() == TAG, "a leaf is not a receipt");
    return new Receipt(
        in.txn(), TxnFormats.readShards(in), Hash.read(in), TxnFormats.readVerdict(in));
  }

  public Value encode() {
    var out = new Encoder().u8(TAG).txn(txn);
    TxnFormats.writeShards(participants, out);
    TxnFormats.writeVerdict(vote, out.hash(plan));
    return Value.wrap(out.toBytes());
  }
}
