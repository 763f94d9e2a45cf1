package meridian.ledger.format;

import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;

/// One effect of a shard's log. A transaction is a [Committed] record, followed by its programs,
/// reads, range deletions and writes. These may continue in later blocks.
public sealed interface ChainRecord {
  record Committed(TxnId txn, Timestamp ts) implements ChainRecord {}

  /// An abort on this shard. It implies nothing about other shards: a shard that is not a
  /// participant also aborts a transaction id when queried for it.
  record Aborted(TxnId txn) implements ChainRecord {}

  /// A program of the committed batch.
  ///
  /// @param isCompleted false if it gave up, failed a precondition or had to be resent
  record Ran(TxnId txn, Timestamp ts, boolean isCompleted) implements ChainRecord {}

  /// A key's value just before the batch that committed at `ts`. Recording it lets values be proven
  /// without a Merkle tree over the state (rule T2).
  record Read(Key key, Timestamp ts, Optional<Value> value) implements ChainRecord {}

  /// The user who sent a committed transaction or program. Consecutive records of this type name
  /// the authors of the changes that follow them (rule T28).
  ///
  /// @param user empty if unknown
  record Author(TxnId txn, Timestamp ts, String user) implements ChainRecord {}

  /// A put or, without a value, a deletion.
  record Written(Key key, Timestamp ts, Optional<Value> value) implements ChainRecord {}

  /// An addition to a counter; no value counts as 0. A replica with partial state may not know the
  /// sum.
  record Added(Key key, Timestamp ts, long delta) implements ChainRecord {}

  record RangeDeleted(KeyRange range, Timestamp ts) implements ChainRecord {}

  /// Sets a key outside any transaction: a row of the initial state, a copy of a migrating key, or
  /// the removal of a key that the shard does not own.
  record Row(Key key, Timestamp ts, Optional<Value> value) implements ChainRecord {}

  /// The initial state is complete: replay gives the shard's state as of `ts` or later.
  record BaseComplete(Timestamp ts) implements ChainRecord {}

  /// The keys that the shard owns from here on. This is also the first record of each chain.
  ///
  /// @param ts the earliest timestamp at which the chain can reconstruct the newly owned keys
  record Owns(KeyRange range, Timestamp ts) implements ChainRecord {}

  record SignersChanged(SignerHandover handover) implements ChainRecord {}

  default Value encode() {
    var out = new Encoder();
    switch (this) {
      case Committed r -> out.u8(1).txn(r.txn()).timestamp(r.ts());
      case Aborted r -> out.u8(2).txn(r.txn());
      case Ran r -> out.u8(3).txn(r.txn()).timestamp(r.ts()).flag(r.isCompleted());
      case Read r -> version(out.u8(4), r.key(), r.ts(), r.value());
      case Written r -> version(out.u8(5), r.key(), r.ts(), r.value());
      case Added r -> out.u8(6).key(r.key()).timestamp(r.ts()).i64(r.delta());
      case RangeDeleted r -> out.u8(7).range(r.range()).timestamp(r.ts());
      case Row r -> version(out.u8(8), r.key(), r.ts(), r.value());
      case BaseComplete r -> out.u8(9).timestamp(r.ts());
      case Owns r -> out.u8(10).range(r.range()).timestamp(r.ts());
      case SignersChanged r -> r.handover().write(out.u8(11));
      case Author r -> out.u8(12).txn(r.txn()).timestamp(r.ts()).value(Value.utf8(r.user()));
    }
    return Value.wrap(out.toBytes());
  }

  /// @throws InvalidChain if the record is malformed
  static ChainRecord decode(Value encoded) {
    return Decoder.decode(encoded.unsafeBytes(), ChainRecord::read);
  }

  private static ChainRecord read(Decoder in) {
    int type = in.u8();
    return switch (type) {
      case 1 -> new Committed(in.txn(), in.timestamp());
      case 2 -> new Aborted(in.txn());
      case 3 -> new Ran(in.txn(), in.timestamp(), in.flag());
      case 4 -> new Read(in.key(), in.timestamp(), in.optional(Decoder::storedValue));
      case 5 -> new Written(in.key(), in.timestamp(), in.optional(Decoder::storedValue));
      case 6 -> new Added(in.key(), in.timestamp(), in.i64());
      case 7 -> new RangeDeleted(in.range(), in.timestamp());
      case 8 -> new Row(in.key(), in.timestamp(), in.optional(Decoder::storedValue));
      case 9 -> new BaseComplete(in.timestamp());
      case 10 -> new Owns(in.range(), in.timestamp());
      case 11 -> new SignersChanged(SignerHandover.read(in));
      case 12 -> new Author(in.txn(), in.timestamp(), in.value().toUtf8());
      default -> throw new InvalidChain("unknown record type " + type);
    };
  }

  private static void version(Encoder out, Key key, Timestamp ts, Optional<Value> value) {
    out.key(key).timestamp(ts).optional(value, (present, _) -> out.value(present));
  }
}
