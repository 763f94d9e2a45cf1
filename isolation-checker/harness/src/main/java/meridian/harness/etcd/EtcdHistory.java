package meridian.harness.etcd;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// What the clients of one run have asked and seen. Times are of one monotonic clock, in
/// nanoseconds. Thread-safe.
record EtcdHistory(
    Queue<Write> writes, Queue<Read> reads, Queue<Watch> watches, Queue<Lease> leases) {
  EtcdHistory() {
    this(
        new ConcurrentLinkedQueue<>(),
        new ConcurrentLinkedQueue<>(),
        new ConcurrentLinkedQueue<>(),
        new ConcurrentLinkedQueue<>());
  }

  /// A key with its value and etcd's metadata.
  record Entry(String key, String value, long created, long modified, long version, long lease) {}

  /// The revision in a response's header, and when the response arrived.
  record Answer(long revision, long nanos) {}

  /// The condition that a key's `mod_revision` is `modified`, which is 0 for an absent key.
  record Guard(String key, long modified) {}

  /// A transaction that puts at least one key.
  ///
  /// @param value the value of all its puts, which no other write uses
  /// @param lease the lease of all its puts, or 0
  record Request(
      String value, List<String> puts, List<String> deletes, long lease, Optional<Guard> guard) {}

  /// @param answer empty if the outcome is unknown
  /// @param isRefused whether the answer said that the guard does not hold
  record Write(Request request, long begunNanos, Optional<Answer> answer, boolean isRefused) {}

  /// A linearizable read of all keys.
  ///
  /// @param revision the revision that was read, which may be before that of the answer
  record Read(long begunNanos, Answer answer, long revision, List<Entry> entries) {}

  /// @param after empty for a deletion
  record Event(long revision, String key, Optional<Entry> before, Optional<Entry> after) {}

  /// A response to a watch.
  ///
  /// @param through the revision of its last event, or of its progress notification
  record Delivery(long through, List<Event> events, long nanos) {}

  /// A watch of all keys, from the revision `start` on.
  record Watch(long start, Queue<Delivery> deliveries) {}

  /// @param renewedNanos when its last successful grant or renewal began
  /// @param revokedNanos when its first revocation began
  record Lease(long id, long ttlNanos, long renewedNanos, OptionalLong revokedNanos) {}
}
