package meridian.participant.turn;

import meridian.commit.CoordinatorMessage;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.participant.group.Group;
import meridian.participant.group.LeaderTask;

/// Drives a leader's [TurnQueues] through time and through changes of the shard's keys.
public final class TurnMaintenance implements LeaderTask {
  private final TurnQueues queues;
  private final Group group;

  /// The keys on which no other leader can have granted a turn that is still unknown here.
  private KeyRange keys;

  /// @param isNewShard whether no leader has served the shard before
  public TurnMaintenance(TurnQueues queues, Group group, boolean isNewShard) {
    this.queues = queues;
    this.group = group;
    this.keys = isNewShard ? group.keys() : KeyRange.NONE;
  }

  @Override
  public void tick(Timestamp clock, Now now, Effects out) {
    followKeys(now, out);
    queues.tick(now, out);
  }

  /// Has coordinators route the queued reads again if the shard's keys have changed. Must also be
  /// called before each claim, which can precede the next tick.
  public void followKeys(Now now, Effects out) {
    KeyRange present = group.keys();
    if (!present.equals(keys)) {
      for (TurnQueues.Ready read : queues.takeAll()) {
        group.sendMap(read.from(), out);
        out.send(
            read.from(),
            new CoordinatorMessage.ReadRefused(
                read.request().shard(), read.request().id(), "the shard's keys have changed"));
      }
      if (!keys.covers(present)) {
        queues.awaitRestoration(now);
      }
      keys = present;
    }
  }
}
