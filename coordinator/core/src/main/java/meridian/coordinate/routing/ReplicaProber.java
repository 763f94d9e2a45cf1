package meridian.coordinate.routing;

import java.util.Map;
import java.util.TreeMap;
import meridian.commit.CoordinatorMessage;
import meridian.commit.ParticipantMessage;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Effects;
import meridian.node.Now;

/// Probes a replica that has left a request unanswered, so that later requests avoid it if it is
/// dead (rule S17). Ordinary reads cannot replace the probe. Their replies do not say who the
/// current leader is. A late reply proves no failure, since a snapshot read may wait even at a
/// healthy replica. And a read with a short timeout expires before it tries a second replica.
public final class ReplicaProber {
  /// How long the router avoids a slow or silent replica.
  public static final long AVOID_MICROS = 2_000_000;

  /// The timeout of a `WhoLeads` probe, which live replicas answer immediately. A replica that
  /// exceeds it is ranked last and probed again.
  private static final long PROBE_MICROS = 600_000;

  /// The id of all probes. No read has it, so a probe's reply cannot confirm a deposed leader's
  /// read (rule S6).
  public static final long PROBE_ID = 1L << 61;

  private record Probe(ParticipantMessage.WhoLeads question, long dueMicros) {}

  private final Router router;

  /// The servers that have not answered since they were asked.
  private final Map<NodeId, Probe> silent = new TreeMap<>();

  /// The shards whose replicas were asked recently, and when they may be asked again.
  private final Map<ShardId, Long> askedUntilMicros = new TreeMap<>();

  public ReplicaProber(Router router) {
    this.router = router;
  }

  /// Checks whether a replica is alive. Probes all replicas of the shard, since a read may also be
  /// waiting for a follower to confirm that the leader is not deposed (rule S6).
  public void probe(ShardId shard, NodeId replica, Now now, Effects out) {
    long dueMicros = now.monotonicMicros() + PROBE_MICROS;
    if (askedUntilMicros.putIfAbsent(shard, dueMicros) == null) {
      var question = new ParticipantMessage.WhoLeads(shard, PROBE_ID);
      var probe = new Probe(question, dueMicros);
      silent.putIfAbsent(replica, probe);
      for (NodeId node : router.replicas(shard)) {
        silent.putIfAbsent(node, probe);
        out.send(node, question);
      }
    }
  }

  public void answered(NodeId replica) {
    silent.remove(replica);
  }

  public void on(CoordinatorMessage.PromisedTo m, NodeId from) {
    answered(from);
    NodeId presumed = router.leader(m.shard());
    // Forget an unresponsive presumed leader: the highest known ballot may belong to a candidate
    // that died before any replica promised it.
    if (m.ballot().leader().equals(from) && silent.containsKey(presumed)) {
      router.forgetLeader(m.shard(), presumed);
    }
    router.observeBallot(m.shard(), m.ballot());
  }

  public void tick(Now now, Effects out) {
    long micros = now.monotonicMicros();
    askedUntilMicros.values().removeIf(until -> until <= micros);
    for (var probes = silent.entrySet().iterator(); probes.hasNext(); ) {
      Map.Entry<NodeId, Probe> probe = probes.next();
      ParticipantMessage.WhoLeads question = probe.getValue().question();
      if (micros < probe.getValue().dueMicros()) {
        continue;
      }
      if (router.replicas(question.shard()).contains(probe.getKey())) {
        router.silent(probe.getKey(), micros + AVOID_MICROS);
        probe.setValue(new Probe(question, micros + PROBE_MICROS));
        out.send(probe.getKey(), question);
      } else {
        probes.remove();
      }
    }
  }
}
