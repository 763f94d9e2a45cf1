package meridian.federation.server;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import meridian.admin.FederationStatus;
import meridian.federation.block.Evidence;
import meridian.federation.courier.Courier;
import meridian.federation.courier.PeerAddress;
import meridian.federation.node.ByzantineFault;
import meridian.federation.node.ByzantineNode;
import meridian.federation.node.FederatedNode;
import meridian.federation.server.peerport.ForeignLinks;
import meridian.node.Effects;
import meridian.node.ForwardingNode;
import meridian.node.Input;
import meridian.node.Node;
import meridian.node.Now;

/// Lets other threads observe a federated node, and run actions on its event loop.
public final class FederatedNodeHandle implements ForwardingNode {
  /// A short action on the node's thread.
  public interface Action<T> {
    /// @throws IllegalArgumentException to fail the call. Any other exception stops the server.
    T run(FederatedNode node, Now now, Effects out);
  }

  private static final System.Logger LOG = System.getLogger("meridian.federation");
  private static final long VIEW_MICROS = 100_000;
  private static final long CALL_SECONDS_MAX = 5;

  private final FederatedNode federated;
  private final Node driven;
  private final Queue<BiConsumer<Now, Effects>> calls = new ConcurrentLinkedQueue<>();
  private volatile FederatedView view;
  private volatile Runnable keysListener = () -> {};
  private volatile Consumer<Courier.Parcel> transport = _ -> {};

  /// The newest unhandled shipment of each server of a peer federation (rule Z30).
  private final Map<PeerAddress, byte[]> shipments = new ConcurrentHashMap<>();

  private int retiredKeys;

  /// @param driven the federated node, or a wrapper of it
  FederatedNodeHandle(FederatedNode federated, Node driven) {
    this.federated = federated;
    this.driven = driven;
    this.view = FederatedView.of(federated, new Now(0, 1_000 * System.currentTimeMillis()));
  }

  public FederatedView view() {
    return view;
  }

  /// Returns the fault that a test has injected. Only an [Action] may call this.
  public ByzantineFault fault() {
    return driven instanceof ByzantineNode lying ? lying.fault().get() : ByzantineFault.OFF;
  }

  /// Sets the listener that closes a peer's connections when its key is replaced. The listener runs
  /// in the same event-loop turn as the replacement, with an updated [#view]. It cannot wait for a
  /// later turn, which a slow disk may delay: the node ignores the peer only briefly, and would
  /// then accept messages from connections authenticated with the old key (rule D6).
  void onKeyRetired(Runnable listener) {
    keysListener = listener;
  }

  /// Connects the node's courier to the servers of peer federations.
  void shipThrough(ForeignLinks links) {
    links.onShipment(shipments::put);
    transport = links::send;
  }

  /// Runs an action at one of the next ticks. Its writes are not durable yet when it returns.
  public <T> Future<T> call(Action<T> action) {
    Promise<T> result = Promise.promise();
    BiConsumer<Now, Effects> call =
        (now, out) -> {
          try {
            result.complete(action.run(federated, now, out));
          } catch (IllegalArgumentException invalid) {
            result.tryFail(invalid);
          }
        };
    calls.add(call);
    return result
        .future()
        .timeout(CALL_SECONDS_MAX, TimeUnit.SECONDS)
        .onFailure(_ -> calls.remove(call));
  }

  @Override
  public void step(Input input, Now now, Effects out) {
    driven.step(input, now, out);
    if (input instanceof Input.Tick) {
      Optional.ofNullable(calls.poll()).ifPresent(call -> call.accept(now, out));
      if (now.monotonicMicros() - view.takenMicros() >= VIEW_MICROS) {
        refreshView(now);
      }
    }
  }

  private void refreshView(Now now) {
    FederatedView next = FederatedView.of(federated, now);
    logChanges(next);
    view = next;
  }

  private void logChanges(FederatedView next) {
    if (next.configuration().number() > view.configuration().number()) {
      LOG.log(
          Level.INFO,
          "{0} has verified configuration {1}",
          federated.identity().self(),
          next.configuration().number());
    }
    for (Evidence evidence : next.evidence()) {
      if (!view.evidence().contains(evidence)) {
        LOG.log(
            Level.WARNING,
            "{0} has signed conflicting blocks of {1}: see `meridian federation evidence`",
            evidence.culprit(),
            evidence.shard());
      }
    }
    for (int i = 0; i < next.shards().size(); i++) {
      FederationStatus.Shard shard = next.shards().get(i);
      if (shard.view() != view.shards().get(i).view()) {
        LOG.log(
            Level.INFO,
            "%s enters view %d of s%d, which %s leads"
                .formatted(
                    federated.identity().self(), shard.view(), shard.shard(), shard.leader()));
      }
    }
  }

  @Override
  public void finish(Now now, Effects out) {
    for (PeerAddress from : List.copyOf(shipments.keySet())) {
      federated.courier().receive(from, Objects.requireNonNull(shipments.remove(from)), now);
    }
    driven.finish(now, out);
    ByzantineFault fault = fault();
    federated
        .courier()
        .takeParcels()
        .forEach(parcel -> ByzantineNode.distort(parcel, fault).ifPresent(transport));
    if (federated.retiredKeys() > retiredKeys) {
      retiredKeys = federated.retiredKeys();
      refreshView(now);
      keysListener.run();
    }
  }

  @Override
  public Node node() {
    return driven;
  }
}
