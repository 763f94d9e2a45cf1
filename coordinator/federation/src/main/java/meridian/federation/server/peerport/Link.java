package meridian.federation.server.peerport;

import io.vertx.core.net.NetClient;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import meridian.federation.node.LinkRouter;
import meridian.net.HostPort;
import meridian.runtime.Meter;
import meridian.runtime.PeerStatus;

/// Sends envelopes to one peer, on the connections that a [LinkRouter] chooses.
final class Link {
  /// For how many ticks after congestion the link tries to open the express connection, on which
  /// small envelopes overtake large ones. The time is limited so that a peer that refuses that
  /// connection is not dialled forever.
  private static final int DIAL_TICKS = 100;

  private final LinkRouter router = new LinkRouter();
  private final OutboundConnection main;
  private final OutboundConnection express;
  private int dialTicksLeft;
  private boolean needsAcknowledgement;

  Link(Peer peer, PeerAuthenticator authenticator, NetClient client, LongSupplier delayNanos) {
    this.main =
        new OutboundConnection(
            PeerConnectionKind.MAIN,
            peer,
            authenticator,
            client,
            delayNanos,
            nanos -> router.acknowledge(nanos / 1_000),
            _ -> {});
    this.express =
        new OutboundConnection(
            PeerConnectionKind.EXPRESS, peer, authenticator, client, delayNanos, _ -> {}, _ -> {});
  }

  Peer peer() {
    return main.peer();
  }

  /// Returns the status of the main connection. Thread-safe.
  PeerStatus status() {
    return main.status();
  }

  OptionalInt rules() {
    return main.rules();
  }

  void setOtherAddresses(List<HostPort> others) {
    main.setOtherAddresses(others);
    express.setOtherAddresses(others);
  }

  void tick() {
    main.tick();
    dialTicksLeft = Math.max(0, dialTicksLeft - 1);
    if (dialTicksLeft > 0 || express.hasConnection()) {
      express.tick();
    }
  }

  /// Queues an envelope, and returns the meter for its outcome: sent, or the reason for dropping
  /// it.
  Meter send(byte[] body) {
    if (!main.hasGreeted()) {
      return Meter.DROPPED_NO_ROUTE;
    }
    return switch (router.route(body, System.nanoTime() / 1_000)) {
      case MAIN -> {
        needsAcknowledgement |= body.length >= LinkRouter.LARGE_BYTES;
        yield main.send(body);
      }
      case EXPRESS -> {
        dialTicksLeft = DIAL_TICKS;
        yield (express.status().connected() ? express : main).send(body);
      }
      case DROP -> Meter.DROPPED_QUEUE_FULL;
    };
  }

  void flush() {
    main.flush();
    express.flush();
    if (needsAcknowledgement) {
      needsAcknowledgement = false;
      main.ping();
    }
  }

  void close() {
    main.close();
    express.close();
  }
}
