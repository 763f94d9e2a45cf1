package meridian.federation.entry;

import java.util.List;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.BatchedProgram;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;

/// A member's request to a shard.
public sealed interface Request {
  /// A request that the shard answers with its one vote on a transaction.
  sealed interface OfTxn extends Request {
    TxnId txn();

    List<ShardId> participants();
  }

  /// Asks a shard to vote on its part of a transaction.
  record Vote(TxnPart part) implements OfTxn {
    @Override
    public TxnId txn() {
      return part.txn();
    }

    @Override
    public List<ShardId> participants() {
      return part.participants();
    }
  }

  /// Asks a shard to vote NO on a transaction, unless it has already voted.
  record Cancel(TxnId txn, List<ShardId> participants) implements OfTxn {}

  /// Records that a file with this hash exists.
  record Note(Hash hash) implements Request {}

  /// Keeps the state as of `from` readable for a limited time. It replaces the server's previous
  /// `Retain` request.
  ///
  /// @param from the oldest timestamp to retain; zero suspends all garbage collection
  /// @param checkpoint whether replicas also offer the state after this block for transfer (rule
  ///   D3)
  record Retain(Timestamp issued, Timestamp from, boolean checkpoint) implements Request {
    static final int TAG = 4;
  }

  /// Consents to deleting the blocks below a height. It replaces the member's previous consent
  /// (rule T32).
  record Prune(Timestamp issued, long below) implements Request {}

  /// Returns the latest timestamp in the request. Replicas use it to keep requests from the future
  /// out of blocks (rule J5).
  default Timestamp time() {
    return switch (this) {
      case Vote(TxnPart part) -> {
        Timestamp time =
            Timestamp.max(timeOf(part.txn()), Timestamp.max(part.ts(), part.snapshot()));
        for (BatchedProgram program : part.programs()) {
          time = Timestamp.max(time, timeOf(program.txn()));
        }
        yield time;
      }
      case Cancel cancel -> timeOf(cancel.txn);
      case Note _ -> Timestamp.ZERO;
      case Retain retain -> retain.issued;
      case Prune prune -> prune.issued;
    };
  }

  /// Returns a transaction's begin time for the check against future timestamps. The begin time
  /// comes from a client's clock, so an allowance for skew is subtracted. It cannot be exempt from
  /// the check, because the record of an id from the far future would never be garbage-collected.
  private static Timestamp timeOf(TxnId txn) {
    return txn.begin().minusMillis(Limits.TXN_MILLIS_MAX);
  }

  /// Returns the deduplication id: a chain includes at most one request with this id.
  default Hash id(NodeId server) {
    var out = new Encoder();
    switch (this) {
      case Vote vote -> out.u8('V').txn(vote.txn());
      case Cancel cancel -> out.u8('C').txn(cancel.txn);
      case Prune prune -> out.u8('P').i64(server.number()).timestamp(prune.issued);
      case Note note -> out.u8('N').hash(note.hash);
      case Retain retain -> out.u8('R').i64(server.number()).timestamp(retain.issued);
    }
    return Hash.of(out.toBytes());
  }

  static Request read(Decoder in) {
    return switch (in.u8()) {
      case 1 -> new Vote(TxnFormats.readPart(in));
      case 2 -> new Cancel(TxnFormats.readTxn(in), TxnFormats.readShards(in));
      case 3 -> new Note(Hash.read(in));
      case Retain.TAG -> new Retain(in.timestamp(), in.timestamp(), in.flag());
      case 40 -> new Prune(in.timestamp(), in.u63());
      default -> throw new InvalidChain("unknown type of request");
    };
  }

  default void write(Encoder out) {
    switch (this) {
      case Vote vote -> TxnFormats.writePart(vote.part, out.u8(1));
      case Cancel cancel -> TxnFormats.writeShards(cancel.participants, out.u8(2).txn(cancel.txn));
      case Note note -> out.u8(3).hash(note.hash);
      case Retain retain ->
          out.u8(Retain.TAG)
              .timestamp(retain.issued)
              .timestamp(retain.from)
              .flag(retain.checkpoint);
      case Prune prune -> out.u8(40).timestamp(prune.issued).i64(prune.below);
    }
  }
}
