package meridian.server.etcd;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.model.EtcdLeaseRows;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.txn.Entry;

/// Finds the leases whose keys' shards answer. A commit that waits for an unavailable shard would
/// keep all its other keys locked. Each lease has its own read, which goes on in the background if
/// it is slow, so that it delays no other lease (rule X34).
final class LeaseProbes {
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final int KEYS_PER_READ = 1_000;
  private static final int REPEATS_MAX = 100;

  /// Further leases are left to the reaper's next full pass.
  private static final int WAITING_MAX = 100_000;

  /// A read of some keys of a lease.
  ///
  /// @param rest the rows that name its further keys
  private record Probe(CompletableFuture<Boolean> answer, KeyRange rest) {
    boolean hasSucceeded() {
      return answer.getNow(false);
    }

    boolean hasFailed() {
      return !answer.getNow(true);
    }

    boolean isComplete() {
      return hasSucceeded() && rest.isEmpty();
    }
  }

  /// The latest probe of each lease that has not been returned yet, the oldest first.
  private final SequencedMap<Long, Probe> waiting = new LinkedHashMap<>();

  boolean isWaiting(long id) {
    return waiting.containsKey(id);
  }

  /// Returns those of the leases whose shards answer in time. The others become waiting.
  List<Long> start(Database db, List<Long> ids, Duration patience) {
    ids.forEach(id -> send(db, id, EtcdLeaseRows.attachedTo(id)));
    List<Long> reachable = follow(db, ids, patience);
    while (waiting.size() > WAITING_MAX) {
      waiting.pollLastEntry();
    }
    return reachable;
  }

  /// Returns some of the waiting leases whose shards have answered since.
  List<Long> takeAnswered(Database db, int countMax, Duration patience) {
    while (true) {
      List<Long> ids =
          waiting.keySet().stream().filter(id -> probe(id).hasSucceeded()).limit(countMax).toList();
      List<Long> reachable = follow(db, ids, patience);
      if (ids.isEmpty() || !reachable.isEmpty()) {
        return reachable;
      }
    }
  }

  /// Repeats the oldest probes that have failed, without waiting for them.
  void repeatFailed(Database db) {
    List<Long> ids =
        waiting.keySet().stream().filter(id -> probe(id).hasFailed()).limit(REPEATS_MAX).toList();
    ids.forEach(id -> send(db, id, EtcdLeaseRows.attachedTo(id)));
  }

  /// Reads the further keys of the leases for as long as the answers come in time.
  private List<Long> follow(Database db, List<Long> ids, Duration patience) {
    List<Long> sent = ids;
    while (!sent.isEmpty()) {
      db.awaitProbes(sent.stream().map(id -> probe(id).answer()).toList(), patience);
      sent =
          sent.stream()
              .filter(id -> probe(id).hasSucceeded() && !probe(id).rest().isEmpty())
              .toList();
      sent.forEach(id -> send(db, id, probe(id).rest()));
    }
    List<Long> reachable = ids.stream().filter(id -> probe(id).isComplete()).toList();
    reachable.forEach(waiting::remove);
    return reachable;
  }

  /// Asks only the shards of the keys. Those between them do not matter.
  private void send(Database db, long id, KeyRange attached) {
    List<Entry> rows = db.scan(attached, ReadOptions.NEAREST).limit(KEYS_PER_READ).list();
    List<Key> keys =
        rows.stream().map(row -> neighbour(EtcdLeaseRows.attachedKey(row.key()))).toList();
    KeyRange rest =
        rows.size() < KEYS_PER_READ
            ? KeyRange.NONE
            : attached.intersect(KeyRange.from(rows.getLast().key().next()));
    CompletableFuture<Boolean> answer =
        keys.isEmpty()
            ? CompletableFuture.completedFuture(true)
            : db.withTimeout(TIMEOUT).probe(keys);
    waiting.putLast(id, new Probe(answer, rest));
  }

  private Probe probe(long id) {
    return Objects.requireNonNull(waiting.get(id));
  }

  /// Returns a key of the same shard that is unlikely to have a value, so that the answer is small.
  private static Key neighbour(Key key) {
    return key.size() < Limits.KEY_BYTES_MAX ? key.next() : key;
  }
}
