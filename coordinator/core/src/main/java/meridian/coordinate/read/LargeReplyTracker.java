package meridian.coordinate.read;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.coordinate.routing.ReadReplyLimits;
import meridian.model.Loops;
import meridian.model.NodeId;
import meridian.node.Now;
import meridian.participant.group.Settings;
import meridian.txn.ClientMessage;
import meridian.txn.Reading;

/// Keeps reads from being repeated while their replies queue on a slow link (rule S16). Each copy
/// would add another large reply to that queue.
final class LargeReplyTracker {
  /// The size from which a reply is large. A smaller one crosses the slowest link well within the
  /// retry timeout.
  private static final long LARGE_BYTES = 128 * 1024;

  /// Identifies a client's request across its retries.
  private record Request(NodeId client, long id, List<Reading.Range> ranges) {}

  /// Until when the next reply of each replica may be in transit.
  private final Map<NodeId, Long> busyUntilMicros = new TreeMap<>();

  /// For each server, the highest sequence number of a request that it has answered. An unanswered
  /// request with a lower number is not being delayed by the link, since a later one got through.
  /// It was lost, or is blocked for another reason.
  private final Map<NodeId, Long> answered = new TreeMap<>();

  private final Set<Request> delayed = new LinkedHashSet<>();
  private long positionLast;

  /// Returns the sequence number for the next request that is sent.
  long nextPosition() {
    return ++positionLast;
  }

  void answered(NodeId replica, long position) {
    answered.merge(replica, position, Math::max);
  }

  /// Records a reply's arrival. After a large one, the replica's link is considered busy for a
  /// time.
  ///
  /// @param lateMicros the timeout for a small reply
  void arrived(CoordinatorMessage.ReadReply reply, NodeId from, long lateMicros, Now now) {
    long bytes = Loops.sum(reply.pages(), ReadReplyLimits::bytesOf);
    if (bytes >= LARGE_BYTES) {
      long transitMicros = bytes / Settings.SLOW_LINK_BYTES_PER_MICRO;
      busyUntilMicros.put(from, now.monotonicMicros() + lateMicros + transitMicros);
    }
  }

  /// Forgets which reads are delayed. The caller then passes each pending request to [#delays].
  void tick(Now now) {
    busyUntilMicros.values().removeIf(until -> until <= now.monotonicMicros());
    delayed.clear();
  }

  /// Whether large replies have lately arrived from a replica.
  boolean isBusy(NodeId replica) {
    return busyUntilMicros.containsKey(replica);
  }

  /// Whether the reply to a request may be queued behind large ones.
  boolean delays(InFlightRead fetch, NodeId replica, long position) {
    boolean isDelayed = isBusy(replica) && position > answered.getOrDefault(replica, 0L);
    if (isDelayed) {
      delayed.add(new Request(fetch.client, fetch.request.id(), fetch.request.ranges()));
    }
    return isDelayed;
  }

  /// Whether a client repeats a read that is delayed. The answer to the first copy serves both.
  boolean isRepeated(ClientMessage.Read m, NodeId client) {
    return !delayed.isEmpty() && delayed.contains(new Request(client, m.id(), m.ranges()));
  }
}
