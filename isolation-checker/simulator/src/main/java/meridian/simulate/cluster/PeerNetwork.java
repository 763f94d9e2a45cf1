package meridian.simulate.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongBiFunction;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.simulate.kernel.SeededRandom;
import meridian.simulate.kernel.SimNetwork.Rule;
import meridian.simulate.kernel.World;

/// Opens streams between simulated processes that dial each other, and breaks streams whose other
/// end is unreachable.
public final class PeerNetwork {
  private static final long SWEEP_MICROS = 100_000;

  /// The chance of dialling in each pass, so that peers connect in random order.
  private static final int DIAL_PERCENT = 40;

  private final World world;
  private final ToLongBiFunction<NodeMachine, NodeMachine> oneWayMicros;
  private final IdentityChecks checks;
  private final SeededRandom chance;

  /// The percent chance, per periodic check, that a stream to an unreachable peer breaks. In
  /// production, such a stream breaks after ten seconds, or sooner if the connection is reset.
  private final int breakPercent;

  private final List<SimTransport> peers = new ArrayList<>();
  private final List<SimTransport> listeners = new ArrayList<>();
  private long streams;

  PeerNetwork(
      World world, ToLongBiFunction<NodeMachine, NodeMachine> oneWayMicros, IdentityChecks checks) {
    this.world = world;
    this.oneWayMicros = oneWayMicros;
    this.checks = checks;
    this.chance = world.chance("streams");
    this.breakPercent = chance.pick(List.of(1, 30));
    sweep();
  }

  public IdentityChecks checks() {
    return checks;
  }

  /// @param listens whether other processes can connect to this one at its machine's address
  public void add(SimTransport peer, boolean listens) {
    peers.add(peer);
    if (listens) {
      listeners.add(peer);
    }
  }

  public void remove(SimTransport peer) {
    peers.remove(peer);
    listeners.remove(peer);
    peer.close();
  }

  /// Delivers an event with the minimum network delay, so that no later message overtakes it.
  void carry(SimTransport from, SimTransport to, Runnable arrival, Runnable loss) {
    world.after(
        oneWayMicros.applyAsLong(from.site(), to.site()),
        () -> (isCut(from, to) ? loss : arrival).run());
  }

  void refused(SimTransport by, String why) {
    world.tally().count("fault: refused greeting");
    world.trace().event(world.nowMicros(), "refused", by.id(), 0, () -> why);
  }

  private void sweep() {
    world.after(SWEEP_MICROS, this::sweep);
    for (SimTransport peer : List.copyOf(peers)) {
      if (peer.isRunning()) {
        peer.streams()
            .forEach(
                (stream, other) -> {
                  if (!reaches(peer, other) && chance.percent(breakPercent)) {
                    peer.breakStream(stream, other);
                  }
                });
        peer.dialled().forEach((server, address) -> dial(peer, server, address));
      }
    }
  }

  private void dial(SimTransport caller, NodeId server, HostPort address) {
    if (caller.admitted().contains(server) || !chance.percent(DIAL_PERCENT)) {
      return;
    }
    for (SimTransport callee : listeners) {
      if (callee != caller && callee.site().address().equals(address) && reaches(caller, callee)) {
        if (!callee.id().equals(server)) {
          caller.found(callee);
        } else if (!caller.hasStreamTo(callee) && !callee.hasStreamTo(caller)) {
          caller.open(++streams, callee);
        }
      }
    }
  }

  private boolean reaches(SimTransport one, SimTransport other) {
    return other.isRunning() && !isCut(one, other);
  }

  private boolean isCut(SimTransport one, SimTransport other) {
    for (Rule rule : world.network().rules()) {
      if (rule.lossPpm() == Rule.ALL
          && ((rule.from().contains(one.id()) && rule.to().contains(other.id()))
              || (rule.from().contains(other.id()) && rule.to().contains(one.id())))) {
        return true;
      }
    }
    return false;
  }
}
