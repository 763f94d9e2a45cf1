package meridian.federation.transfer;

import java.util.Optional;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// Names a piece of state that has the same bytes on all honest replicas.
public sealed interface Query {
  /// A piece of the checkpoint that the asking server has requested.
  sealed interface OfCheckpoint extends Query {
    /// Returns the checkpoint's id; for a logged checkpoint, the time at which it was requested.
    Timestamp checkpoint();
  }

  /// Requests the encoded manifest, starting at `offset`.
  record ManifestBytes(Timestamp checkpoint, int offset) implements OfCheckpoint {}

  /// Requests the versions of the keys starting at `from`. For `from` itself, only versions at or
  /// before `atMost` are included.
  record VersionRows(Timestamp checkpoint, Key from, Timestamp atMost) implements OfCheckpoint {}

  record OutcomeRows(Timestamp checkpoint, Optional<TxnId> after) implements OfCheckpoint {}

  record IndexRows(Timestamp checkpoint, Key from) implements OfCheckpoint {}

  /// Requests the newest version of a key with a timestamp up to `atMost` and a slot up to `slot`.
  record OneVersion(Key key, Timestamp atMost, long slot) implements Query {}

  /// Requests a transaction's outcome from a replica that has applied `slot`.
  record OneOutcome(TxnId txn, long slot) implements Query {}

  /// Asks a server to confirm that it has applied no block of this configuration or a later one
  /// (rule D14).
  ///
  /// @param piece names the piece that awaits the answer, so that no earlier answer counts for it
  record StillBefore(int configuration, Hash piece) implements Query {}

  static Query read(Decoder in) {
    return switch (in.u8()) {
      case 1 -> new ManifestBytes(in.timestamp(), in.count(Integer.MAX_VALUE));
      case 2 ->
          new VersionRows(in.timestamp(), readKey(in, Limits.KEY_BYTES_MAX + 1), in.timestamp());
      case 3 -> new OutcomeRows(in.timestamp(), in.optional(Decoder::txn));
      case 4 -> new IndexRows(in.timestamp(), readKey(in, 2 * Hash.BYTES));
      case 5 -> new OneVersion(readKey(in, Limits.KEY_BYTES_MAX), in.timestamp(), in.u63());
      case 6 -> new OneOutcome(in.txn(), in.u63());
      case 40 -> new StillBefore(in.i32(), Hash.read(in));
      default -> throw new InvalidChain("unknown type of state query");
    };
  }

  private static Key readKey(Decoder in, int bytesMax) {
    return Key.wrap(in.bytes(bytesMax));
  }

  default void write(Encoder out) {
    switch (this) {
      case ManifestBytes query -> out.u8(1).timestamp(query.checkpoint).i32(query.offset);
      case VersionRows query ->
          out.u8(2).timestamp(query.checkpoint).key(query.from).timestamp(query.atMost);
      case OutcomeRows query ->
          out.u8(3).timestamp(query.checkpoint).optional(query.after, (txn, to) -> to.txn(txn));
      case IndexRows query -> out.u8(4).timestamp(query.checkpoint).key(query.from);
      case OneVersion query -> out.u8(5).key(query.key).timestamp(query.atMost).i64(query.slot);
      case StillBefore query -> out.u8(40).i32(query.configuration).hash(query.piece);
      case OneOutcome query -> out.u8(6).txn(query.txn).i64(query.slot);
    }
  }
}
