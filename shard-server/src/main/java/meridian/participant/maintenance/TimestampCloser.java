package meridian.participant.maintenance;

import meridian.entry.Command;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.read.ReadHandler;
import meridian.participant.vote.Leadership;
import meridian.participant.vote.Voter;
import meridian.state.ShardState;

/// Logs a leader's closed timestamps (rule K2): periodically, and early when a read or a watch
/// waits for one.
public final class TimestampCloser {
  private final Group group;
  private final ShardState shardState;
  private final Leadership leadership;
  private final ReadHandler reads;
  private final GarbageCollector collector;
  private final WatchTimestampCloser watchCloser;
  private final ClosedTimestampScheduler scheduler;

  public TimestampCloser(
      Group group,
      ShardState shardState,
      Leadership leadership,
      ReadHandler reads,
      GarbageCollector collector,
      WatchTimestampCloser watchCloser) {
    this.group = group;
    this.shardState = shardState;
    this.leadership = leadership;
    this.reads = reads;
    this.collector = collector;
    this.watchCloser = watchCloser;
    this.scheduler = new ClosedTimestampScheduler(group);
  }

  public void tick(Timestamp clock, Now now, Effects out) {
    leadership.active().ifPresent(leading -> collector.confirmExpiry(leading, clock, out));
    if (!leadership.isInDoubt()) {
      leadership.active().ifPresent(leading -> closeTimestampIfDue(leading, clock, now, out));
    }
  }

  /// Closes a timestamp for the reads and watches of a batch of messages.
  public void finish(Voter leading, Timestamp clock, Now now, Effects out) {
    if (reads.hasBegunAfter(leading.tail().closedTimestamp())
        && group.mayPropose()
        && !leadership.isInDoubt()) {
      collector.confirmExpiry(leading, clock, out);
      closeTimestampIfDue(leading, clock, now, out);
    }
    closeRequested(leading, clock, now, out);
  }

  /// Logs a `ClosedTimestamp` if one is due.
  private void closeTimestampIfDue(Voter leading, Timestamp clock, Now now, Effects out) {
    Timestamp logged = leading.claims().closing();
    boolean floors = leading.hasManyFloors() || shardState.hasManyFloors();
    Timestamp wanted = floors ? Timestamp.max(leading.floorsMax(), logged.next()) : Timestamp.ZERO;
    scheduler
        .due(clock, logged, reads.awaitedClosedTimestamp(), wanted, now)
        .ifPresent(limit -> leading.append(new Command.ClosedTimestamp(limit), out));
  }

  private void closeRequested(Voter leading, Timestamp clock, Now now, Effects out) {
    Timestamp logged = leading.claims().closing();
    Timestamp due =
        Timestamp.max(
            watchCloser.takeDue(clock, logged, now).orElse(logged),
            reads.closings().takeDue(clock).orElse(logged));
    if (due.isAfter(logged) && group.mayPropose() && !leadership.isInDoubt()) {
      collector.confirmExpiry(leading, clock, out); // Lost snapshots expire first (rule N14).
      group.announceWhenChosen(leading.append(new Command.ClosedTimestamp(due), out));
    }
  }
}
