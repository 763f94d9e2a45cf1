package meridian.gateway.etcd.kv;

import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.PutRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.nio.ByteBuffer;
import java.util.Optional;
import meridian.client.Transaction;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.model.EtcdLeaseRows;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.Value;
import meridian.txn.Entry;

/// Puts and deletes etcd's keys within a transaction, and keeps the index of each lease's keys
/// exact.
public final class Writer {
  /// Leaves room for the prefixes of a key's row, and of its row in a lease's index.
  static final int KEY_BYTES_MAX = 4_000;

  private final Rows rows;

  public Writer(Transaction tx) {
    this(new TransactionRows(tx));
  }

  Writer(Rows rows) {
    this.rows = rows;
  }

  static Key storedKey(PutRequest put) {
    if (put.getKey().size() > KEY_BYTES_MAX) {
      throw new EtcdException(
          GrpcStatus.INVALID_ARGUMENT,
          "the key has %d bytes, the limit is %d: use a shorter key"
              .formatted(put.getKey().size(), KEY_BYTES_MAX));
    }
    return EtcdSpace.stored(put.getKey().toByteArray());
  }

  /// Returns what the put replaces.
  public Optional<KeyValue> put(PutRequest put) {
    Key key = storedKey(put);
    requireLease(put);
    requireKey(put);
    Optional<Entry> row = rows.get(key);
    Optional<EtcdValue> old = row.map(KeyValues::valueOf);
    long oldLease = old.map(EtcdValue::lease).orElse(0L);
    long lease = put.getIgnoreLease() ? oldLease : put.getLease();
    ByteBuffer data =
        put.getIgnoreValue() ? old.orElseThrow().data() : put.getValue().asReadOnlyByteBuffer();
    EtcdValue value =
        old.isPresent() ? old.get().replacedBy(lease, data) : EtcdValue.created(lease, data);
    rows.put(key, value.encode());
    if (lease != oldLease) {
      detach(key, oldLease);
      if (lease != 0) {
        rows.put(EtcdLeaseRows.attached(lease, key), Value.EMPTY);
      }
    }
    return row.map(KeyValues::of);
  }

  /// Returns what is deleted.
  public Optional<KeyValue> delete(Key stored) {
    Optional<KeyValue> old = rows.get(stored).map(KeyValues::of);
    old.ifPresent(kv -> delete(stored, kv.getLease()));
    return old;
  }

  /// Deletes a key that the transaction has read.
  void delete(Key stored, long lease) {
    rows.delete(stored);
    detach(stored, lease);
  }

  /// The read makes the transaction conflict with the lease's revocation, which would otherwise
  /// miss the key.
  void requireLease(PutRequest put) {
    if (put.getLease() != 0 && rows.get(EtcdLeaseRows.state(put.getLease())).isEmpty()) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
  }

  void requireKey(PutRequest put) {
    if ((put.getIgnoreValue() || put.getIgnoreLease()) && rows.get(storedKey(put)).isEmpty()) {
      throw EtcdError.KEY_NOT_FOUND.exception();
    }
  }

  private void detach(Key stored, long lease) {
    if (lease != 0) {
      rows.delete(EtcdLeaseRows.attached(lease, stored));
    }
  }
}
