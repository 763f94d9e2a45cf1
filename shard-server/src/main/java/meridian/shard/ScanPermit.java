package meridian.shard;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import meridian.model.ShardId;
import meridian.node.Now;
import meridian.node.StepPacer;

/// Lets one of a node's leaders per tick advance its long scans, in the order in which they asked
/// (rule M24).
final class ScanPermit {
  private final StepPacer pacer = new StepPacer(0);
  private final SequencedSet<ShardId> waiting = new LinkedHashSet<>();
  private Optional<ShardId> holder = Optional.empty();
  private boolean isPaused;

  /// Begins a tick, and returns the waiting shard that holds the permit during it.
  Optional<ShardId> beginTick(Now now) {
    isPaused = !pacer.isDue(now);
    holder = isPaused || waiting.isEmpty() ? Optional.empty() : Optional.of(waiting.removeFirst());
    return holder;
  }

  boolean tryAcquire(ShardId shard, Now now) {
    if (isPaused || (holder.isPresent() && !isHeldBy(shard))) {
      waiting.add(shard);
      return false;
    }
    holder = Optional.of(shard);
    pacer.stepped(now);
    return true;
  }

  boolean isHeldBy(ShardId shard) {
    return holder.isPresent() && holder.get().equals(shard);
  }

  boolean isUnused() {
    return holder.isEmpty() && waiting.isEmpty();
  }
}
