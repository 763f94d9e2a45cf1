package meridian.gateway.etcd.kv;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.LeaseRequests;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.txn.ClientMessage.EtcdRequest;

/// Requires the rights that etcd requires beyond what a request turns out to read and write, which
/// the servers check by themselves. Thread-safe.
final class Rights {
  private static final int SHARERS_MAX = 4_096;

  private record Sharer(String user, long lease) {}

  /// The users who could write all keys of a lease when they first attached one.
  private final SequencedSet<Sharer> sharers = new LinkedHashSet<>();

  /// Requires the rights for both branches, whatever the comparisons have found.
  ///
  /// @param written the keys whose rights the commit will check
  static void requireAll(Call call, Footprint footprint, Set<Key> written) {
    if (call.user().isEmpty()) {
      return;
    }
    List<KeyRange> reads =
        footprint.reads().stream().filter(keys -> !footprint.isReadInAdvance(keys)).toList();
    List<KeyRange> writes =
        footprint.writes().stream()
            .filter(keys -> !(keys.isPoint() && written.contains(keys.start())))
            .toList();
    call.database().requireAccess(reads, false);
    call.database().requireAccess(writes, true);
  }

  /// Requires the right to write the keys of each lease that may get another. Otherwise a user
  /// could attach a key that keeps the lease's owner from revoking it.
  void requireLeases(Call call, Footprint footprint) {
    if (hasCheckedLeases(call, footprint)) {
      return;
    }
    for (long lease : footprint.leases()) {
      var _ = LeaseRequests.run(call, EtcdRequest.of(EtcdRequest.Action.CHECK_KEYS, lease));
      remember(new Sharer(call.user().orElseThrow(), lease));
    }
  }

  boolean hasCheckedLeases(Call call, Footprint footprint) {
    return call.user().isEmpty()
        || footprint.leases().stream()
            .allMatch(lease -> knows(new Sharer(call.user().get(), lease)));
  }

  private synchronized boolean knows(Sharer sharer) {
    return sharers.contains(sharer);
  }

  private synchronized void remember(Sharer sharer) {
    sharers.addLast(sharer);
    if (sharers.size() > SHARERS_MAX) {
      sharers.removeFirst();
    }
  }
}
