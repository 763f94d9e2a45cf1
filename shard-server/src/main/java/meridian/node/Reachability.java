package meridian.node;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import meridian.model.NodeId;

/// Determines which servers a node cannot reach: those that have sent nothing for three ping
/// intervals (rule C22). Only liveness depends on it.
public final class Reachability {
  public static final long SILENCE_MICROS = 1_500_000;

  private static final long CHECK_MICROS = 50_000;

  /// The most that the time between two checks counts as silence. After a pause of this process,
  /// the servers' messages are still unread.
  private static final long GAP_MICROS_MAX = 250_000;

  private final NodeId self;

  /// The servers that have sent something since the last check.
  private final Set<NodeId> heard = new TreeSet<>();

  private final Map<NodeId, Long> silentMicros = new TreeMap<>();
  private SortedSet<NodeId> unreachable = Collections.emptySortedSet();
  private long checkedMicros;
  private long observedMicros;

  /// Whether the driver pings the servers. Without pings, silence proves nothing.
  private boolean isPinging;

  public Reachability(NodeId self) {
    this.self = self;
  }

  /// Records a message from a node, or a part of one.
  public void heard(NodeId node) {
    if (isPinging && node.isServer()) {
      heard.add(node);
    }
  }

  public void answeredPing(NodeId node) {
    isPinging = true;
    heard(node);
  }

  /// @param servers gives the servers that hold replicas
  public void tick(Supplier<Set<NodeId>> servers, Now now) {
    long gapMicros = Math.min(now.monotonicMicros() - checkedMicros, GAP_MICROS_MAX);
    if (!isPinging || gapMicros < CHECK_MICROS) {
      return;
    }
    checkedMicros = now.monotonicMicros();
    observedMicros += gapMicros;
    Set<NodeId> all = servers.get();
    silentMicros.keySet().retainAll(all);
    SortedSet<NodeId> silent = new TreeSet<>();
    for (NodeId server : all) {
      if (server.equals(self) || heard.contains(server)) {
        silentMicros.remove(server);
      } else if (silentMicros.merge(server, gapMicros, Long::sum) >= SILENCE_MICROS) {
        silent.add(server);
      }
    }
    heard.clear();
    if (!silent.equals(unreachable)) {
      unreachable = Collections.unmodifiableSortedSet(silent);
    }
  }

  /// Returns an immutable set.
  public SortedSet<NodeId> unreachable() {
    return unreachable;
  }

  /// Whether this node has run for long enough to notice a server that it has never reached.
  public boolean isKnown() {
    return observedMicros >= SILENCE_MICROS;
  }
}
