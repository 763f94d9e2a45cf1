package meridian.gateway.etcd.kv;

import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.RequestOp;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.gateway.etcd.call.EtcdError;
import meridian.model.Key;

/// The keys that a branch of a transaction may put or delete.
///
/// It accepts exactly what etcd accepts. So a deletion without an end conflicts with no put, and a
/// deletion in a nested transaction does not conflict with a put in an earlier nested one.
final class BranchWrites {
  private final Set<Key> puts = new TreeSet<>();

  /// The ends of disjoint ranges, by their starts.
  private final NavigableMap<Key, Key> deletions = new TreeMap<>();

  private BranchWrites() {}

  /// Throws if the branch puts a key twice, or puts a key that it deletes.
  static BranchWrites of(List<RequestOp> branch) {
    var writes = new BranchWrites();
    for (RequestOp operation : branch) {
      if (operation.hasRequestDeleteRange()) {
        DeleteRangeRequest delete = operation.getRequestDeleteRange();
        Key start = Key.wrap(delete.getKey().toByteArray());
        Key end = Key.wrap(delete.getRangeEnd().toByteArray());
        writes.delete(start, end.isEmpty() ? start.next() : end);
      }
    }
    for (RequestOp operation : branch) {
      if (operation.hasRequestTxn()) {
        writes.addAlternatives(
            of(operation.getRequestTxn().getSuccessList()),
            of(operation.getRequestTxn().getFailureList()));
      }
    }
    for (RequestOp operation : branch) {
      if (operation.hasRequestPut()) {
        writes.put(Key.wrap(operation.getRequestPut().getKey().toByteArray()));
      }
    }
    return writes;
  }

  private void addAlternatives(BranchWrites success, BranchWrites failure) {
    success.puts.addAll(failure.puts);
    success.puts.forEach(this::put);
    success.deletions.forEach(this::delete);
    failure.deletions.forEach(this::delete);
  }

  private void put(Key key) {
    Map.Entry<Key, Key> before = deletions.floorEntry(key);
    boolean isDeleted = before != null && key.compareTo(before.getValue()) < 0;
    RequestChecker.refuseIf(!puts.add(key) || isDeleted, EtcdError.DUPLICATE_KEY);
  }

  private void delete(Key from, Key to) {
    if (from.compareTo(to) >= 0) {
      return;
    }
    Key start = from;
    Key end = to;
    for (var other = deletions.floorEntry(end);
        other != null && other.getValue().compareTo(start) >= 0;
        other = deletions.floorEntry(end)) {
      start = other.getKey().compareTo(start) < 0 ? other.getKey() : start;
      end = other.getValue().compareTo(end) > 0 ? other.getValue() : end;
      deletions.remove(other.getKey());
    }
    deletions.put(start, end);
  }
}
