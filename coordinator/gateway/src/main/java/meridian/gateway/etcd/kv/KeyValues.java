package meridian.gateway.etcd.kv;

import com.google.protobuf.UnsafeByteOperations;
import dev.meridian.etcd.KeyValue;
import meridian.model.EtcdSpace;
import meridian.model.EtcdValue;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;

/// Converts stored rows to etcd's messages, which share their bytes.
public final class KeyValues {
  private KeyValues() {}

  public static KeyValue of(Key stored, Value row, Timestamp committed) {
    return of(stored, EtcdValue.decode(row).committedAt(committed));
  }

  /// If the running transaction has written the row, its revision appears as 0.
  public static KeyValue of(Entry row) {
    return of(row.key(), valueOf(row));
  }

  static EtcdValue valueOf(Entry row) {
    EtcdValue value = EtcdValue.decode(row.value());
    return row.version().map(value::committedAt).orElse(value);
  }

  static boolean isPending(KeyValue kv) {
    return kv.getModRevision() == 0;
  }

  /// Fills in the revision of the transaction that has written a key.
  static KeyValue committedAt(KeyValue kv, long revision) {
    if (!isPending(kv)) {
      return kv;
    }
    long created = kv.getCreateRevision() == 0 ? revision : kv.getCreateRevision();
    return kv.toBuilder().setModRevision(revision).setCreateRevision(created).build();
  }

  private static KeyValue of(Key stored, EtcdValue value) {
    int prefix = EtcdSpace.KEYS.size();
    return KeyValue.newBuilder()
        .setKey(
            UnsafeByteOperations.unsafeWrap(stored.unsafeBytes(), prefix, stored.size() - prefix))
        .setCreateRevision(value.createRevision())
        .setModRevision(value.modRevision())
        .setVersion(value.version())
        .setLease(value.lease())
        .setValue(UnsafeByteOperations.unsafeWrap(value.data()))
        .build();
  }
}
