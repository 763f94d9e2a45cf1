package meridian.simulate.oracle;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.Invariant;
import meridian.model.Message;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.node.Node;
import meridian.simulate.kernel.Observer;
import meridian.simulate.kernel.SimClock;
import meridian.simulate.kernel.World;
import meridian.storage.LogWrite;

/// Checks that the timestamps on a server's messages never decrease, even after restarts and
/// backward clock steps. They must also not lag once faults have ended: one wrong clock must not
/// distort cluster time (rule K3).
public final class ClockOracle implements Observer {
  private static final long LATE_MICROS_MAX = 1_000_000;

  /// The grace period after a boot: a starting server's clock lags until it has heard from a
  /// majority.
  private static final long START_MICROS = 3_000_000;

  /// @param sentMicros the simulated time at which the message was sent
  private record Shown(Timestamp stamp, long sentMicros) {}

  private final World world;
  private final SortedMap<NodeId, Shown> last = new TreeMap<>();

  /// The servers that have stored an upper bound of their clock. Others may not know the time yet.
  private final SortedSet<NodeId> bounded = new TreeSet<>();

  private long bootedMicros;

  @Override
  public void booted(NodeId machine, Node node) {
    bootedMicros = world.nowMicros();
  }

  /// Returns the earliest simulated time at which all clocks must pass [#violation].
  public long settledMicros() {
    return bootedMicros + START_MICROS + LATE_MICROS_MAX;
  }

  @Override
  public void durable(NodeId machine, List<LogWrite> batch) {
    if (batch.stream().anyMatch(LogWrite.ClockBound.class::isInstance)) {
      bounded.add(machine);
    }
  }

  ClockOracle(World world) {
    this.world = world;
  }

  /// Forgets the server's timestamps, since the bound that keeps its clock monotonic was on the
  /// disk.
  @Override
  public void diskLost(NodeId machine) {
    last.remove(machine);
    bounded.remove(machine);
  }

  /// Reports a server whose latest message, sent within the last second, had a timestamp too far
  /// behind true time. Timestamps ahead of true time are allowed, since a majority's clocks may
  /// have been ahead earlier. Call this only after all clocks have been correct for several
  /// seconds.
  public Optional<String> violation() {
    long since = world.nowMicros() - LATE_MICROS_MAX;
    return last.entrySet().stream()
        .filter(shown -> shown.getValue().sentMicros >= since && isLate(shown.getValue()))
        .findFirst()
        .map(late -> late.getKey() + "'s clock is late: " + late.getValue());
  }

  private static boolean isLate(Shown shown) {
    long least = SimClock.EPOCH_MICROS + shown.sentMicros - LATE_MICROS_MAX;
    return shown.stamp.isBefore(Timestamp.ofMicros(least));
  }

  @Override
  public void sent(NodeId from, NodeId to, Timestamp stamp, Message message) {
    if (bounded.contains(from)) {
      Optional.ofNullable(last.put(from, new Shown(stamp, world.nowMicros())))
          .map(Shown::stamp)
          .ifPresent(
              before ->
                  Invariant.check(
                      !stamp.isBefore(before),
                      "%s's clock went back: %s after %s",
                      from,
                      stamp,
                      before));
    }
  }
}
