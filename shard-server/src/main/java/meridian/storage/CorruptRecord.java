package meridian.storage;

import java.util.Optional;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// A stored record is not what was written. Never answered from; to be repaired from a peer.
public final class CorruptRecord extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient ShardId shard;
  private final transient Optional<Key> key;
  private final transient Optional<TxnId> txn;
  private final transient Optional<Timestamp> version;

  private CorruptRecord(
      ShardId shard,
      Optional<Key> key,
      Optional<Timestamp> version,
      Optional<TxnId> txn,
      String where,
      String what) {
    super("corrupt record in " + shard + where + ": " + what);
    this.shard = shard;
    this.key = key;
    this.txn = txn;
    this.version = version;
  }

  /// Neither a key nor a transaction can be told.
  public CorruptRecord(ShardId shard, String what) {
    this(shard, Optional.empty(), Optional.empty(), Optional.empty(), "", what);
  }

  /// A version.
  public CorruptRecord(ShardId shard, Key key, Timestamp version, String what) {
    this(shard, Optional.of(key), Optional.of(version), Optional.empty(), " at key " + key, what);
  }

  /// An outcome.
  public CorruptRecord(ShardId shard, TxnId txn, String what) {
    this(shard, Optional.empty(), Optional.empty(), Optional.of(txn), " about " + txn, what);
  }

  public ShardId shard() {
    return shard;
  }

  /// Whether it is the shard's tables, the only record without a key or a transaction.
  public boolean isOfTables() {
    return key.isEmpty() && txn.isEmpty();
  }

  /// The key whose version it is, where a key can be told.
  public Optional<Key> key() {
    return key;
  }

  /// The timestamp of the damaged version, if it is one.
  public Optional<Timestamp> version() {
    return version;
  }

  /// The transaction whose outcome it is, where one can be told.
  public Optional<TxnId> txn() {
    return txn;
  }
}
