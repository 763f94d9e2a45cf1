package meridian.backup.etcd.source;

import dev.meridian.etcd.KeyValue;
import java.util.Optional;
import meridian.backup.Row;
import meridian.model.Key;
import meridian.model.Value;

/// A version of a key in etcd.
///
/// @param value empty for a deletion
/// @param revision the revision that wrote this version
/// @param lease the lease's ID, or 0
public record EtcdEntry(
    Key key, Optional<Value> value, long revision, long createRevision, long version, long lease) {
  static EtcdEntry of(KeyValue stored, boolean isDeleted) {
    return new EtcdEntry(
        Key.wrap(stored.getKey().toByteArray()),
        isDeleted ? Optional.empty() : Optional.of(Value.wrap(stored.getValue().toByteArray())),
        stored.getModRevision(),
        stored.getCreateRevision(),
        stored.getVersion(),
        stored.getLease());
  }

  public boolean isLeased() {
    return lease != 0;
  }

  /// Returns the key and value, without a lifetime.
  public Row row() {
    return new Row(key, value);
  }
}
