package meridian.simulate.network;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.node.RedialTimer;
import meridian.simulate.cluster.SimulatedCluster;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.World;

/// One TCP connection for each pair of machines. A lost packet delays all behind it. A packet that
/// can never pass stalls the connection in both directions, without an error, until it is replaced.
final class Connections {
  private static final int PACKET_BYTES_MAX = 1_400;
  private static final long RETRANSMIT_MICROS = 200_000;
  private static final long SYN_MICROS = 1_000_000;
  private static final int SYNS = 3;
  private static final int LOSS_PERCENT = 5;

  /// TCP, TLS and HTTP/2.
  private static final int HANDSHAKE_ROUND_TRIPS = 3;

  private record Pair(NodeId low, NodeId high) {
    static Pair of(NodeId one, NodeId other) {
      return one.compareTo(other) < 0 ? new Pair(one, other) : new Pair(other, one);
    }
  }

  private final SimulatedCluster cluster;
  private final World world;
  private final SeededRandom chance;

  /// Since when each stalled connection has been silent.
  private final Map<Pair, Long> stalled = new LinkedHashMap<>();

  private BiPredicate<NodeId, NodeId> dropsAll = (_, _) -> false;
  private BiPredicate<NodeId, NodeId> dropsLarge = (_, _) -> false;
  private BiPredicate<NodeId, NodeId> dropsSome = (_, _) -> false;

  Connections(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.chance = world.chance("connections");
  }

  /// Drops all packets from one machine to another.
  void dropAll(BiPredicate<NodeId, NodeId> links) {
    dropsAll = links;
    stall(links);
  }

  void dropLarge(BiPredicate<NodeId, NodeId> links) {
    dropsLarge = links;
  }

  void dropSome(BiPredicate<NodeId, NodeId> links) {
    dropsSome = links;
  }

  /// Stalls the present connections, but not later ones.
  void stall(BiPredicate<NodeId, NodeId> links) {
    for (NodeId from : cluster.everyone()) {
      for (NodeId to : cluster.everyone()) {
        if (!from.equals(to) && links.test(from, to)) {
          stall(Pair.of(from, to));
        }
      }
    }
  }

  void heal() {
    dropsAll = (_, _) -> false;
    dropsLarge = dropsAll;
    dropsSome = dropsAll;
  }

  boolean isIntact(NodeId one, NodeId other) {
    return !stalled.containsKey(Pair.of(one, other));
  }

  /// Returns a message's extra delay, or nothing if it is lost.
  List<Long> delays(NodeId from, NodeId to, Message message) {
    if (dropsLarge.test(from, to) && cluster.codec().encode(message).length > PACKET_BYTES_MAX) {
      stall(Pair.of(from, to));
    }
    long micros = 0;
    while (dropsSome.test(from, to) && chance.percent(LOSS_PERCENT)) {
      micros = 2 * micros + RETRANSMIT_MICROS;
    }
    return isIntact(from, to) ? List.of(micros) : List.of();
  }

  /// Replaces a connection, and reports whether that has succeeded before the connect timeout.
  void dial(NodeId from, NodeId to, Consumer<Boolean> done) {
    dial(from, to, SYNS, done);
  }

  private void dial(NodeId from, NodeId to, int synsLeft, Consumer<Boolean> done) {
    if (synsLeft == 0) {
      done.accept(false);
    } else if (isBlocked(from, to)) {
      world.after(SYN_MICROS, () -> dial(from, to, synsLeft - 1, done));
    } else {
      world.after(
          handshakeMicros(from, to),
          () -> {
            if (!isBlocked(from, to)) {
              stalled.remove(Pair.of(from, to));
            }
            done.accept(!isBlocked(from, to));
          });
    }
  }

  private long handshakeMicros(NodeId from, NodeId to) {
    return 2 * HANDSHAKE_ROUND_TRIPS * cluster.oneWayMicros(from, to);
  }

  /// Both ends begin a connection with a large packet (rule C25).
  private boolean isBlocked(NodeId one, NodeId other) {
    BiPredicate<NodeId, NodeId> drops = dropsAll.or(dropsLarge);
    return drops.test(one, other) || drops.test(other, one);
  }

  private void stall(Pair pair) {
    boolean isNew = stalled.putIfAbsent(pair, world.nowMicros()) == null;
    if (isNew && cluster.exists(pair.high)) {
      world.after(
          chance.between(0, RedialTimer.CHECK_MICROS), () -> check(pair, new RedialTimer()));
    }
  }

  /// Acts for the transport of two nodes. A client's session replaces its own connections.
  private void check(Pair pair, RedialTimer timer) {
    long silenceMicros = world.nowMicros() - stalled.getOrDefault(pair, world.nowMicros());
    if (timer.isDue(silenceMicros)) {
      // The handshake overlaps the wait for the confirmation.
      long waitMicros =
          RedialTimer.microsUntilConfirmed(silenceMicros) - handshakeMicros(pair.low, pair.high);
      world.after(Math.max(0, waitMicros), () -> redial(pair));
    } else {
      world.after(RedialTimer.CHECK_MICROS, () -> check(pair, timer));
    }
  }

  private void redial(Pair pair) {
    dial(
        pair.low,
        pair.high,
        isOpen -> {
          if (!isOpen) {
            world.after(RedialTimer.CHECK_MICROS, () -> redial(pair));
          }
        });
  }
}
