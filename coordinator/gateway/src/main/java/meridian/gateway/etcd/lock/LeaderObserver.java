package meridian.gateway.etcd.lock;

import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.LeaderResponse;
import dev.meridian.etcd.RangeResponse;
import java.util.List;
import java.util.Optional;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.Responses;
import meridian.model.Change;
import meridian.model.EtcdSpace;
import meridian.model.Key;

/// Sends each leader of an election, and each value that it proclaims.
final class LeaderObserver {
  private static final long QUEUED_BYTES_MAX = 8L * 1024 * 1024;

  private final KeyQueue queue;
  private final Responses<LeaderResponse> out;
  private Optional<KeyValue> leader = Optional.empty();

  LeaderObserver(KeyQueue queue, Responses<LeaderResponse> out) {
    this.queue = queue;
    this.out = out;
  }

  /// Ends only with an exception. After a compaction, it continues with the current leader.
  void run() {
    while (true) {
      RangeResponse owner = queue.owner(0);
      show(owner, owner.getHeader().getRevision());
      queue.followAll(owner.getHeader().getRevision(), this::onChanges);
    }
  }

  private boolean onChanges(long revision, List<Change> changes) {
    Optional<Key> key = leader.map(kv -> EtcdSpace.stored(kv.getKey().toByteArray()));
    if (key.isEmpty() || changes.stream().map(Change::key).anyMatch(key.get()::equals)) {
      show(queue.owner(revision), revision);
    }
    return true;
  }

  private void show(RangeResponse owner, long revision) {
    Optional<KeyValue> next = owner.getKvsList().stream().findFirst();
    if (next.isPresent() && !next.equals(leader)) {
      if (out.queuedBytes() > QUEUED_BYTES_MAX) {
        throw EtcdError.TOO_MANY_REQUESTS.exception();
      }
      out.send(
          LeaderResponse.newBuilder().setHeader(Headers.at(revision)).setKv(next.get()).build());
    }
    leader = next;
  }
}
