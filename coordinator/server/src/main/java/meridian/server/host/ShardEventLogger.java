package meridian.server.host;

import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.ShardId;

/// Logs a line when a node's shards change leader, stall or resume committing.
///
/// It counts samples rather than elapsed time, so that suspending the process does not appear as a
/// stall.
final class ShardEventLogger {
  private static final System.Logger LOG = System.getLogger("meridian.shards");

  /// A new leader is logged only after this many samples (one second), which filters out failed
  /// candidates.
  private static final int LEADER_SAMPLES = 20;

  /// A shard counts as stalled after this many samples (five seconds) without a newly chosen log
  /// entry. A working leader appends several entries per second, so such a pause means that the
  /// shard has lost its majority or that this replica is cut off.
  private static final int STALL_SAMPLES = 100;

  private static final class Shard {
    NodeId leader = NodeId.NONE;
    NodeId told = NodeId.NONE;
    int looksLed;
    long chosen;
    int looksStill;

    /// The replica's count of damage at its last chosen entry.
    long damagesMet;
  }

  private final BiConsumer<Level, String> log;
  private final Map<ShardId, Shard> shards = new HashMap<>();

  ShardEventLogger() {
    this(LOG::log);
  }

  ShardEventLogger(BiConsumer<Level, String> log) {
    this.log = log;
  }

  /// Processes one status sample. Called twenty times per second.
  void observe(NodeView view) {
    SortedMap<NodeId, SortedSet<ShardId>> led = new TreeMap<>();
    SortedSet<ShardId> still = new TreeSet<>();
    SortedSet<ShardId> damaged = new TreeSet<>();
    SortedSet<ShardId> goOn = new TreeSet<>();
    for (NodeView.Replica replica : view.replicas()) {
      Shard shard = shards.computeIfAbsent(replica.shard(), id -> new Shard());
      if (!replica.ballot().equals(Ballot.ZERO) && isNewLeader(shard, replica.ballot().leader())) {
        led.computeIfAbsent(shard.leader, leader -> new TreeSet<>()).add(replica.shard());
      }
      if (replica.chosen() != shard.chosen) {
        if (shard.looksStill >= STALL_SAMPLES) {
          goOn.add(replica.shard());
        }
        shard.chosen = replica.chosen();
        shard.damagesMet = replica.damagesMet();
        shard.looksStill = 0;
      } else if (++shard.looksStill == STALL_SAMPLES) {
        (replica.damagesMet() > shard.damagesMet ? damaged : still).add(replica.shard());
      }
    }
    led.forEach((leader, of) -> logEvent(Level.INFO, view, leader + " leads " + formatShards(of)));
    if (!still.isEmpty()) {
      logEvent(
          Level.WARNING,
          view,
          "commits are stalled on "
              + formatShards(still)
              + ": too few replicas are up, or this server does not reach them");
    }
    if (!damaged.isEmpty()) {
      logEvent(
          Level.WARNING,
          view,
          "commits are stalled on "
              + formatShards(damaged)
              + ": this server's copy is damaged, and no replica that is up to date has repaired"
              + " it; start the servers that are down");
    }
    if (!goOn.isEmpty()) {
      logEvent(Level.INFO, view, "commits have resumed: " + formatShards(goOn));
    }
  }

  private void logEvent(Level level, NodeView view, String what) {
    log.accept(level, view.node() + ": " + what);
  }

  private static String formatShards(SortedSet<ShardId> shards) {
    return shards.stream().map(ShardId::toString).collect(Collectors.joining(", "));
  }

  private static boolean isNewLeader(Shard shard, NodeId leader) {
    if (!leader.equals(shard.leader)) {
      shard.leader = leader;
      shard.looksLed = 0;
    }
    if (leader.equals(shard.told) || ++shard.looksLed < LEADER_SAMPLES) {
      return false;
    }
    shard.told = leader;
    return true;
  }
}
