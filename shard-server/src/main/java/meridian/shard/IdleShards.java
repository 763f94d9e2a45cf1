package meridian.shard;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.entry.Ballot;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.paxos.Leader;
import meridian.paxos.ServerMessage.Heartbeat;
import meridian.paxos.Timing;

/// Lowers the cost of a node's idle replicas (rule B10). They share one heartbeat per peer, and get
/// a full tick only when a timestamp is due to be closed. Their consensus timers run as always.
public final class IdleShards {
  /// Determines when replicas become idle.
  ///
  /// @param replicasMin the minimum number of replicas on a node; with fewer, the gain is too small
  /// @param afterMicros how long a replica must have no work to become idle
  public record Policy(int replicasMin, long afterMicros) {
    public static final Policy DEFAULT = new Policy(20, 2_000_000);
  }

  /// A replica counts as unused after this multiple of the time that makes it idle (rule B14).
  private static final long UNUSED_FACTOR = 15;

  private final ShardHost host;

  /// The unused replicas that have had a heartbeat since this node's last one, with its ballot.
  private final SortedMap<ShardId, Ballot> toAcknowledge = new TreeMap<>();

  private boolean hasWorked = true;
  private long workedMicros;
  private boolean isEnabled;
  private boolean allowsDormancy;
  private long heartbeatInterval;

  IdleShards(ShardHost host) {
    this.host = host;
  }

  /// Whether the cluster supports idle shards, and this node has enough replicas.
  boolean isEnabled() {
    return isEnabled;
  }

  long afterMicros() {
    return host.idlePolicy().afterMicros();
  }

  /// Whether a replica that has been idle for this long counts as unused.
  boolean isUnusedAfter(long idleMicros) {
    return allowsDormancy && idleMicros > (UNUSED_FACTOR - 1) * afterMicros();
  }

  /// Notes that some replica has work.
  void worked() {
    hasWorked = true;
  }

  /// Whether no replica has had work recently, however few there are.
  boolean areAllIdle(Now now) {
    return !hasWorked && now.monotonicMicros() - workedMicros > afterMicros();
  }

  void on(Heartbeat m, NodeId from, Map<ShardId, ShardReplica> replicas, Now now) {
    for (Heartbeat.Led led : m.shards()) {
      ShardReplica replica = replicas.get(led.shard());
      if (replica != null && replica.canFollow() && led.ballot().leader().equals(from)) {
        replica.replica().heartbeat(led.ballot(), now);
        if (replica.isUnused()) {
          toAcknowledge.put(led.shard(), led.ballot());
        }
      }
    }
    for (Heartbeat.Led led : m.unused()) {
      Optional.ofNullable(replicas.get(led.shard()))
          .flatMap(replica -> replica.replica().leader())
          .filter(leader -> leader.ballot().equals(led.ballot()))
          .ifPresent(leader -> leader.heardUnused(from, now));
    }
  }

  /// Sends the shared heartbeats when they are due. Call it before ticking the replicas, which
  /// would otherwise send their own.
  void tick(Collection<ShardReplica> replicas, Timing timing, Now now, Effects out) {
    if (hasWorked) {
      hasWorked = false;
      workedMicros = now.monotonicMicros();
    }
    long interval = now.monotonicMicros() / timing.heartbeatMicros();
    if (interval != heartbeatInterval) {
      heartbeatInterval = interval;
      isEnabled = replicas.size() >= host.idlePolicy().replicasMin();
      allowsDormancy = isEnabled && host.allowsDormancy();
      if (isEnabled) {
        sendHeartbeats(replicas, now, out);
      }
    }
  }

  private void sendHeartbeats(Collection<ShardReplica> replicas, Now now, Effects out) {
    Map<NodeId, List<Heartbeat.Led>> byPeer = new LinkedHashMap<>();
    Map<NodeId, List<Heartbeat.Led>> unused = new LinkedHashMap<>();
    for (ShardReplica replica : replicas) {
      Optional<Leader> leader = replica.replica().leader();
      if (leader.isPresent() && replica.isIdle()) {
        var led = new Heartbeat.Led(replica.id(), leader.get().ballot());
        leader
            .get()
            .shareHeartbeat(
                now, peer -> byPeer.computeIfAbsent(peer, _ -> new ArrayList<>()).add(led));
      } else if (isToAcknowledge(replica)) {
        Ballot ballot = replica.replica().ballot();
        unused
            .computeIfAbsent(ballot.leader(), _ -> new ArrayList<>())
            .add(new Heartbeat.Led(replica.id(), ballot));
        byPeer.computeIfAbsent(ballot.leader(), _ -> new ArrayList<>());
      }
    }
    byPeer.forEach(
        (peer, shards) ->
            out.send(peer, new Heartbeat(shards, unused.getOrDefault(peer, List.of()))));
    toAcknowledge.clear();
  }

  /// Only a follower that has just heard its leader answers, or a leader that cannot send would
  /// never step down. One with unapplied entries needs an `Accept`.
  private boolean isToAcknowledge(ShardReplica follower) {
    return follower.replica().ballot().equals(toAcknowledge.get(follower.id()))
        && follower.isUnused()
        && follower.replica().applied() == follower.group().log().slotLast();
  }
}
