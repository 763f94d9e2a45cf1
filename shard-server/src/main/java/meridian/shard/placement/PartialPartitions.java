package meridian.shard.placement;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.NodeId;
import meridian.node.Effects;
import meridian.node.Now;
import meridian.node.Reachability;
import meridian.paxos.ServerMessage.Unreachable;

/// Compares the servers that this one cannot reach with those that the others cannot reach, so that
/// leaders move to where more servers can use them (rule B15).
///
/// A server that misses any other reports that periodically. One that misses none only answers such
/// reports, so a healthy cluster sends nothing.
///
/// A standalone coordinator, or a server without replicas, reports in the same way. The servers
/// relay that to each server that it misses, which does not watch it, and which then counts it as
/// missed.
public final class PartialPartitions {
  private static final long REPORT_MICROS = 250_000;
  private static final long EXPIRY_MICROS = 1_500_000;

  /// How long a difference must last. Servers notice a crash or a restart up to one ping interval
  /// apart, which would look like a partial partition.
  static final long SETTLE_MICROS = 750_000;

  /// How long a relayed report counts. Any longer, and a restarted server would be avoided because
  /// a coordinator has reconnected to it a little later than the servers.
  private static final long RELAYED_MICROS = 750_000;

  /// How long after its start a server ignores relayed reports, since coordinators must redial it.
  private static final long REDIAL_MICROS = 3_000_000;

  /// How long a server gets no leaders after a partial partition, whose link may fail again.
  static final long AVOID_MICROS = 30_000_000;

  /// The nodes that one server has missed during an interval.
  private record View(Set<NodeId> missed, long sinceMicros, long untilMicros) {
    View then(Set<NodeId> later, long nowMicros) {
      boolean continues = later.equals(missed) && isCurrent(nowMicros);
      return new View(later, continues ? sinceMicros : nowMicros, nowMicros);
    }

    List<NodeId> missedServers() {
      return missed.stream().filter(NodeId::isServer).toList();
    }

    boolean isCurrent(long nowMicros) {
      return nowMicros - untilMicros < EXPIRY_MICROS;
    }
  }

  private static final View UNKNOWN = new View(Collections.emptySortedSet(), 0, -EXPIRY_MICROS);

  private final NodeId self;
  private final Reachability reachability;
  private final Map<NodeId, View> views = new TreeMap<>();
  private final Map<NodeId, Long> avoidedUntilMicros = new TreeMap<>();
  private final Map<NodeId, Long> coordinatorsMissedUntilMicros = new TreeMap<>();
  private View own = UNKNOWN;
  private long reportedMicros;
  private Set<NodeId> holders = Collections.emptySortedSet();
  private long redialledMicros = Long.MAX_VALUE;

  public PartialPartitions(NodeId self, Reachability reachability) {
    this.self = self;
    this.reachability = reachability;
  }

  /// @param servers the servers that hold replicas
  public void tick(Set<NodeId> servers, Now now, Effects out) {
    holders = servers;
    redialledMicros = Math.min(redialledMicros, now.monotonicMicros() + REDIAL_MICROS);
    if (!reachability.isKnown()) {
      return;
    }
    long micros = now.monotonicMicros();
    own = own.then(missed(micros), micros);
    if (!own.missed.isEmpty() && micros - reportedMicros >= REPORT_MICROS) {
      reportedMicros = micros;
      var report = new Unreachable(List.copyOf(own.missed));
      servers.stream()
          .filter(server -> !server.equals(self) && !own.missed.contains(server))
          .forEach(server -> out.send(server, report));
    }
  }

  private Set<NodeId> missed(long nowMicros) {
    if (coordinatorsMissedUntilMicros.isEmpty()) {
      return reachability.unreachable();
    }
    coordinatorsMissedUntilMicros.values().removeIf(until -> until <= nowMicros);
    Set<NodeId> all = new TreeSet<>(reachability.unreachable());
    all.addAll(coordinatorsMissedUntilMicros.keySet());
    return all;
  }

  public void on(Unreachable m, NodeId from, Now now, Effects out) {
    if (!from.isServer() || (!holders.contains(from) && m.coordinator().equals(NodeId.NONE))) {
      m.servers().stream()
          .filter(server -> !server.equals(self) && !reachability.unreachable().contains(server))
          .forEach(server -> out.send(server, new Unreachable(List.of(server), from)));
    } else if (!m.coordinator().equals(NodeId.NONE)) {
      if (now.monotonicMicros() >= redialledMicros) {
        coordinatorsMissedUntilMicros.put(m.coordinator(), now.monotonicMicros() + RELAYED_MICROS);
      }
    } else {
      onView(m, from, now.monotonicMicros(), out);
    }
  }

  private void onView(Unreachable m, NodeId from, long micros, Effects out) {
    View theirs = views.getOrDefault(from, UNKNOWN).then(new TreeSet<>(m.servers()), micros);
    views.put(from, theirs);
    if (isSettled(theirs, micros) && !own.missed.containsAll(theirs.missed)) {
      avoidedUntilMicros.put(from, micros + AVOID_MICROS);
    }
    if (!m.servers().isEmpty() && reachability.isKnown() && missed(micros).isEmpty()) {
      out.send(from, new Unreachable(List.of()));
    }
  }

  /// Whether this node is known to reach all of some servers.
  public boolean reachesAll(List<NodeId> servers) {
    return reachability.isKnown()
        && servers.stream().noneMatch(reachability.unreachable()::contains);
  }

  /// Whether a server reaches all that this one reaches, and more. Coordinators count only if both
  /// reach the same servers. This order has no cycles, so leaders come to rest.
  public boolean reachesMore(NodeId server, Now now) {
    View theirs = views.getOrDefault(server, UNKNOWN);
    return isSettled(theirs, now.monotonicMicros())
        && (own.missedServers().equals(theirs.missedServers())
            ? isStrictSubset(theirs.missed, own.missed)
            : isStrictSubset(theirs.missedServers(), own.missedServers()));
  }

  private static boolean isStrictSubset(Collection<NodeId> part, Collection<NodeId> whole) {
    return whole.size() > part.size() && whole.containsAll(part);
  }

  /// Whether a server has recently missed one that this server reached.
  public boolean isAvoided(NodeId server, Now now) {
    return avoidedUntilMicros.getOrDefault(server, 0L) > now.monotonicMicros();
  }

  /// Whether both this server's view and another have stayed the same for long enough.
  private boolean isSettled(View theirs, long nowMicros) {
    long bothMicros =
        Math.min(own.untilMicros, theirs.untilMicros)
            - Math.max(own.sinceMicros, theirs.sinceMicros);
    return theirs.isCurrent(nowMicros) && bothMicros >= SETTLE_MICROS;
  }
}
