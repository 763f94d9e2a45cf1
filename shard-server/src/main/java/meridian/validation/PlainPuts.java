package meridian.validation;

import java.nio.ByteBuffer;
import java.util.Optional;
import meridian.model.AbortReason;
import meridian.model.EtcdValue;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.model.Write;
import meridian.storage.Version;

/// Completes the puts of etcd's API that have not read their keys (rule K40). The leader logs an
/// ordinary put, so followers, watches and backups know nothing of them.
public final class PlainPuts {
  public static final AbortReason NEEDS_READ =
      AbortReason.of(
          AbortReason.Kind.INVALID, "its key has a lease or a malformed value: read the key first");

  private PlainPuts() {}

  /// Returns a plain put as the successor of the newest version in the log. Returns empty if that
  /// has a lease, whose index would keep the key (rule X33), or is malformed.
  ///
  /// @throws meridian.storage.CorruptRecord if that version is damaged
  public static Optional<TxnPart> complete(TxnPart part, LogTail tail) {
    var put = (Write.Put) part.writes().getFirst();
    ByteBuffer data = EtcdValue.decode(put.value()).data();
    Optional<Version> newest = tail.latest(put.key());
    Optional<Value> old = newest.flatMap(Version::value);
    if (old.isEmpty()) {
      return Optional.of(part.completedWith(EtcdValue.created(0, data)));
    }
    return old.filter(row -> EtcdValue.hasLease(row, 0))
        .map(row -> EtcdValue.decode(row).committedAt(newest.orElseThrow().ts()))
        .map(previous -> part.completedWith(previous.replacedBy(0, data)));
  }
}
