package meridian.federation.entry;

import java.util.List;
import meridian.federation.block.CommitProof;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.TxnId;

/// An item that a leader may include in a block. Each carries its own signature or proof, so any
/// replica can forward it.
public sealed interface Submission
    permits SignedRequest,
        PeerSubmission,
        Announcement,
        ConfigurationChange,
        Submission.Decide,
        Submission.Fence,
        Submission.Settled {
  /// The size limit, which accommodates the largest part with its signature.
  int BYTES_MAX = (12 * 1024 + 64) * 1024;

  /// Decides a transaction with the certified YES of every other participant, or with one receipt
  /// that aborts it. A leader thus cannot invent a decision (rule Z1).
  record Decide(TxnId txn, List<ProvenReceipt> votes) implements Submission {}

  /// Forces this shard to vote NO on a transaction that another participant has prepared, and that
  /// has waited too long for this shard's vote. `cause` is that participant's certified YES.
  /// Requiring it keeps a leader from aborting arbitrary transactions (rule Z4).
  record Fence(ProvenReceipt cause) implements Submission {}

  /// A certified header that shows up to which time another shard has decided all its transactions.
  /// This shard keeps each [Receipt] until such headers show that no other shard needs it (rule
  /// Z5). Shard 0 logs such headers to know that a shard has not halted (rule D21).
  record Settled(CommitProof proof) implements Submission {}

  /// Returns the deduplication id: a chain includes at most one submission with this id.
  default Hash id() {
    return switch (this) {
      case SignedRequest signed -> signed.request().id(signed.server());
      case Decide decide -> Hash.of(new Encoder().u8('D').txn(decide.txn).toBytes());
      case Fence fence -> Hash.of(new Encoder().u8('F').txn(fence.cause.receipt().txn()).toBytes());
      case Settled settled -> settled.proof.header().hash();
      case ProvenConfiguration proven -> proven.proof().header().hash();
      case Arrival arrival ->
          Hash.of(
              new Encoder()
                  .u8('A')
                  .hash(arrival.source())
                  .value(arrival.announcement().leaf())
                  .i32(arrival.messages().size())
                  .i32(arrival.acknowledged().size())
                  .toBytes());
      case PeerConfiguration peer ->
          Hash.of(new Encoder().u8('G').hash(peer.next().proof().header().hash()).toBytes());
      case Approval _, Rekey _, Announcement _ -> Hash.of(Encoder.encode(this::write));
    };
  }

  static Submission read(Decoder in) {
    return switch (in.u8()) {
      case 1 -> SignedRequest.readFields(in);
      case 2 -> new Decide(in.txn(), in.list(TxnFormats.PARTICIPANTS_MAX, ProvenReceipt::read));
      case 3 -> new Fence(ProvenReceipt.read(in));
      case 4 -> new Settled(CommitProof.read(in));
      case 5 -> Approval.readFields(in);
      case 6 -> Rekey.readFields(in);
      case 7 -> ProvenConfiguration.readFields(in);
      case Announcement.TAG -> Announcement.readFields(in);
      case 21 -> Arrival.readFields(in);
      case 22 -> PeerConfiguration.readFields(in);
      default -> throw new InvalidChain("unknown type of entry");
    };
  }

  default void write(Encoder out) {
    switch (this) {
      case SignedRequest signed -> signed.writeFields(out.u8(1));
      case Decide decide -> out.u8(2).txn(decide.txn).list(decide.votes, ProvenReceipt::write);
      case Fence fence -> fence.cause.write(out.u8(3));
      case Settled settled -> settled.proof.write(out.u8(4));
      case Approval approval -> approval.writeFields(out.u8(5));
      case Rekey rekey -> rekey.writeFields(out.u8(6));
      case ProvenConfiguration proven -> proven.writeFields(out.u8(7));
      case Announcement announcement -> announcement.writeFields(out.u8(Announcement.TAG));
      case Arrival arrival -> arrival.writeFields(out.u8(21));
      case PeerConfiguration peer -> peer.writeFields(out.u8(22));
    }
  }
}
