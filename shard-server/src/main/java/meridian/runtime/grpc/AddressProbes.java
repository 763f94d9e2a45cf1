package meridian.runtime.grpc;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.identity.Gatekeeper;
import meridian.identity.Roster;
import meridian.identity.SplitBrainDetector;
import meridian.model.NodeId;
import meridian.net.HostPort;
import meridian.runtime.GatekeeperView;

/// Keeps asking which server is at addresses to which this node opens no stream, for the
/// [SplitBrainDetector].
final class AddressProbes {
  private static final System.Logger LOG = System.getLogger("meridian.peers");

  /// A probe calls for this node, which does not exist, so that any server only identifies itself.
  static final NodeId CALLEE = new NodeId(NodeId.SERVER_MAX);

  private final GatekeeperView gatekeeper;
  private final Consumer<Consumer<Gatekeeper>> update;
  private final Function<HostPort, PeerDialler> diallers;
  private final Map<HostPort, PeerDialler> running = new HashMap<>();
  private final Set<HostPort> silent = new HashSet<>();
  private boolean isFindingCluster;

  AddressProbes(
      GatekeeperView gatekeeper,
      Consumer<Consumer<Gatekeeper>> update,
      Function<HostPort, PeerDialler> diallers) {
    this.gatekeeper = gatekeeper;
    this.update = update;
    this.diallers = diallers;
  }

  /// Probes a `--join` address until this node's disk is confirmed.
  void findCluster(HostPort address) {
    if (!gatekeeper.isConfirmed()) {
      isFindingCluster = true;
      start(address);
    }
  }

  void onConfirmed() {
    if (isFindingCluster) {
      isFindingCluster = false;
      retain(Set.of());
    }
  }

  /// After a recovery, probes the addresses of retired servers that no other server has taken over.
  void watchRetired(Map<NodeId, HostPort> servers) {
    if (gatekeeper.epoch().isFirst()) {
      return;
    }
    Roster roster = gatekeeper.greeting().identity().roster();
    Set<HostPort> abandoned = new HashSet<>(servers.values());
    servers.forEach(
        (server, address) -> {
          if (!roster.isRetired(server)) {
            abandoned.remove(address);
          }
        });
    retain(abandoned);
    abandoned.forEach(this::start);
  }

  private void start(HostPort address) {
    if (!running.containsKey(address)) {
      PeerDialler dialler = diallers.apply(address);
      running.put(address, dialler);
      report(address, Optional.empty());
      dialler.probe(hello -> report(address, hello));
    }
  }

  private void report(HostPort address, Optional<PeerFrame.Hello> hello) {
    if (hello.isPresent()) {
      silent.remove(address);
    } else if (!silent.add(address)) {
      return; // Nothing has changed, and each update reviews all streams.
    }
    boolean hadConflict = gatekeeper.conflict().isPresent();
    update.accept(
        gate ->
            gate.splitBrain()
                .onProbe(
                    address.toString(),
                    hello.map(
                        them -> new SplitBrainDetector.Answer(them.node(), them.greeting()))));
    if (!hadConflict) {
      gatekeeper
          .conflict()
          .ifPresent(
              why -> LOG.log(System.Logger.Level.ERROR, "clients are turned away: {0}", why));
    }
  }

  private void retain(Set<HostPort> wanted) {
    for (var probe : Map.copyOf(running).entrySet()) {
      if (!wanted.contains(probe.getKey())) {
        running.remove(probe.getKey());
        silent.remove(probe.getKey());
        probe.getValue().close();
        update.accept(gate -> gate.splitBrain().forget(probe.getKey().toString()));
      }
    }
  }

  void close() {
    running.values().forEach(PeerDialler::close);
  }
}
