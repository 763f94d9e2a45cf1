package meridian.runtime;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import meridian.identity.Epoch;
import meridian.identity.Gatekeeper;
import meridian.identity.Greeting;
import meridian.model.NodeId;
import meridian.storage.Feature;

/// A node's [Gatekeeper] as other threads see it: which features are in use, and whether the node
/// is confirmed. Only the node's event loop changes it.
public final class GatekeeperView {
  private final Gatekeeper gatekeeper;
  private final Map<NodeId, NodeId> serverOfSibling = new ConcurrentHashMap<>();
  private volatile Greeting greeting;
  private volatile Set<Feature> inUse;
  private volatile Optional<String> obstacle;
  private volatile Optional<String> conflict = Optional.empty();

  public GatekeeperView(Gatekeeper gatekeeper) {
    this.gatekeeper = gatekeeper;
    this.greeting = gatekeeper.greeting();
    this.inUse = Feature.listedIn(greeting.inUse());
    this.obstacle = gatekeeper.obstacle();
  }

  public boolean isInUse(Feature feature) {
    return inUse.contains(feature);
  }

  public Greeting greeting() {
    return greeting;
  }

  public Epoch epoch() {
    return greeting.identity().epoch();
  }

  public boolean isConfirmed() {
    return greeting.identity().isConfirmed();
  }

  public boolean hasReplacedDisk(NodeId server) {
    return greeting.identity().roster().hasReplacedDisk(server);
  }

  /// Records which server runs a sibling node, before any of its messages arrives, so that the
  /// server's clock is not counted twice (rule N25).
  public void addSibling(NodeId sibling, NodeId server) {
    serverOfSibling.put(sibling, server);
  }

  /// Returns the server that runs a sibling node, or else the peer itself. The shard map may not
  /// list the sibling yet.
  public NodeId serverOf(NodeId peer) {
    return serverOfSibling.getOrDefault(peer, peer);
  }

  /// Returns why this server's disk is still unconfirmed, or empty if it is confirmed.
  public Optional<String> obstacle() {
    return obstacle;
  }

  /// See [Gatekeeper#conflict].
  public Optional<String> conflict() {
    return conflict;
  }

  /// Records a feature that the cluster is known to use. Only before the node's loop starts.
  public void useAtStart(Feature feature) {
    var _ =
        apply(
            gate -> {
              gate.forceEnable(feature);
              return true;
            });
  }

  /// Calls the gatekeeper, and publishes its state. Only for the node's event loop.
  public <T> T apply(Function<Gatekeeper, T> call) {
    try {
      return call.apply(gatekeeper);
    } finally {
      // Publish the features first, so that a thread that sees the node as confirmed also sees
      // them.
      Greeting current = gatekeeper.greeting();
      if (!current.equals(greeting)) {
        inUse = Feature.listedIn(current.inUse());
        greeting = current;
      }
      obstacle = gatekeeper.obstacle();
      conflict = gatekeeper.conflict();
    }
  }
}
