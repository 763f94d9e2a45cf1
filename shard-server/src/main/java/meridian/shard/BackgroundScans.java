package meridian.shard;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Predicate;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.node.StepPacer;

/// Runs the watch and expiry scans of a node's replicas in round-robin order, under one budget
/// (rule W18). If each replica scanned in its own tick with its own budget, hundreds of concurrent
/// scans would stall the node, while the scan of a rarely ticked replica would be very slow.
final class BackgroundScans {
  private static final int CHANGE_STEPS_PER_TICK = 16;
  private static final int DEADLINE_STEPS_PER_TICK = 4;

  /// Keys expire late until their deadlines are found, so those scans pause only if they are slow.
  private static final long SLOW_TICK_MICROS = 50_000;

  private final SequencedSet<ShardReplica> forChanges = new LinkedHashSet<>();
  private final SequencedSet<ShardReplica> forDeadlines = new LinkedHashSet<>();
  private final StepPacer deadlinePacer = new StepPacer(SLOW_TICK_MICROS);

  /// Queues a replica if it has something to scan.
  void offer(ShardReplica replica, Now now) {
    if (replica.changes().isScanning()) {
      forChanges.add(replica);
    }
    if (replica.participant().isScanningDeadlines(now)) {
      forDeadlines.add(replica);
    }
  }

  /// Whether no scan needs frequent ticks.
  boolean isEmpty() {
    return forChanges.isEmpty() && forDeadlines.isEmpty();
  }

  void closed(ShardReplica replica) {
    forChanges.remove(replica);
    forDeadlines.remove(replica);

    replica.changes().close();
  }

  void tick(Now now, Effects out) {
    takeTurns(forChanges, CHANGE_STEPS_PER_TICK, replica -> replica.scanChanges(now, out));
    if (deadlinePacer.isDue(now) && !forDeadlines.isEmpty()) {
      deadlinePacer.stepped(now);
      takeTurns(forDeadlines, DEADLINE_STEPS_PER_TICK, replica -> replica.scanDeadlines(now, out));
    }
  }

  /// Runs up to `steps` scan steps over the queued replicas, in round-robin order.
  ///
  /// @param step advances one replica's scan, and returns whether more remains
  private static void takeTurns(
      SequencedSet<ShardReplica> queue, int steps, Predicate<ShardReplica> step) {
    for (int i = 0; i < steps && !queue.isEmpty(); i++) {
      ShardReplica replica = queue.removeFirst();
      if (step.test(replica)) {
        queue.add(replica);
      }
    }
  }
}
