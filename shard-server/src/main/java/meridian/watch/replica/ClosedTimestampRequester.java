package meridian.watch.replica;

import java.util.LinkedHashSet;
import java.util.Set;
import meridian.commit.ParticipantMessage;
import meridian.entry.Ballot;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;

/// Notifies the leader of the ranges that are watched at this replica and the timestamps that they
/// await, so that it closes those early (rule W8). A lost hint only delays changes until the next
/// regular closed timestamp.
final class ClosedTimestampRequester {
  private static final long REPEAT_MICROS = 15_000_000;

  private final WatchedReplica replica;
  private final Set<KeyRange> announced = new LinkedHashSet<>();
  private Ballot ballot = Ballot.ZERO;
  private long repeatMicros;
  private Timestamp requested = Timestamp.ZERO;

  ClosedTimestampRequester(WatchedReplica replica) {
    this.replica = replica;
  }

  void send(Subscription subscription, Timestamp closed, Now now, Effects out) {
    if (!subscription.request.spec().isPrompt() || !replica.closingLeader().leader().isServer()) {
      return;
    }
    if (now.monotonicMicros() >= repeatMicros || !ballot.equals(replica.closingLeader())) {
      repeatMicros = now.monotonicMicros() + REPEAT_MICROS;
      ballot = replica.closingLeader();
      announced.clear();
    }
    boolean isNew = announced.add(subscription.range());
    // Once the leader knows that a range is watched, it closes the timestamp of each commit in that
    // range unasked. From then on, only the request's `until` timestamp needs a hint.
    Timestamp awaited = isNew ? subscription.awaited() : subscription.request.until();
    boolean isUrgent =
        awaited.isAfter(closed) && awaited.isBefore(Timestamp.MAX) && !awaited.equals(requested);
    if (isNew || isUrgent) {
      requested = isUrgent ? awaited : Timestamp.ZERO;
      out.send(
          ballot.leader(),
          new ParticipantMessage.CloseWanted(
              subscription.request.shard(), subscription.range(), requested));
    }
  }
}
