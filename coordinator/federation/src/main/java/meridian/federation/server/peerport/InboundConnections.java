package meridian.federation.server.peerport;

import io.netty.handler.ssl.SslHandler;
import io.vertx.core.net.NetSocket;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import meridian.client.grpc.Dial;
import meridian.federation.courier.PeerAddress;
import meridian.federation.entry.Rekey;
import meridian.federation.membership.CodecSupport;
import meridian.federation.server.peerport.Connection.Kind;
import meridian.ledger.format.Decoder;
import meridian.model.NodeId;
import meridian.runtime.Meter;
import meridian.runtime.Meters;
import meridian.runtime.grpc.ConnectionBudget;
import meridian.vertx.Channels;

/// Accepts connections, and keeps the newest one of each authenticated peer and
/// [PeerConnectionKind].
final class InboundConnections {

  static final int HANDSHAKES_MAX = 256;
  private static final int REASON_CHARS_MAX = 500;

  private final PeerAuthenticator authenticator;
  private final Function<NodeId, Optional<Peer>> peers;
  private final BiConsumer<NodeId, byte[]> receiver;
  private final ForeignLinks foreign;
  private final Meters meters;

  /// The connections with unfinished handshakes, oldest first.
  private final SequencedSet<Session> handshakes = new LinkedHashSet<>();

  private record Origin(
      NodeId peer, PeerConnectionKind lane, Optional<Peer.Federation> federation) {
    Origin(NodeId peer, PeerConnectionKind lane) {
      this(peer, lane, Optional.empty());
    }

    Origin(Peer peer, PeerConnectionKind lane) {
      this(peer.id(), lane, peer.federation());
    }
  }

  private final Map<Origin, Session> sessions = new HashMap<>();

  /// The newest key change of each peer, in order of arrival.
  private final SequencedMap<NodeId, Rekey> rekeys = new LinkedHashMap<>();

  InboundConnections(
      PeerAuthenticator authenticator,
      Function<NodeId, Optional<Peer>> peers,
      BiConsumer<NodeId, byte[]> receiver,
      ForeignLinks foreign,
      Meters meters) {
    this.foreign = foreign;
    this.authenticator = authenticator;
    this.peers = peers;
    this.receiver = receiver;
    this.meters = meters;
  }

  /// Accepts a plain socket and starts any TLS on it. Vert.x's own TLS would report a connection
  /// only after its handshake, and does not limit unfinished handshakes.
  void accept(NetSocket socket, Optional<SSLContext> tls) {
    handshakes.add(new Session(socket, tls));
    if (handshakes.size() > HANDSHAKES_MAX) {
      // Evict the oldest handshake of the host that has the most, so that it cannot lock out other
      // hosts.
      handshakes.stream().collect(Collectors.groupingBy(session -> session.host)).values().stream()
          .max(Comparator.comparingInt(List::size))
          .orElseThrow()
          .getFirst()
          .refuse("too many handshakes are in progress");
    }
  }

  /// Closes connections that are silent, or whose certificates have expired.
  void review() {
    all().forEach(Session::review);
  }

  Optional<Rekey> takeRekey() {
    return Optional.ofNullable(rekeys.pollFirstEntry()).map(Map.Entry::getValue);
  }

  /// Answers a peer's [ConfigurationLookupCall], and returns whether one was waiting.
  boolean reply(NodeId peer, byte[] body) {
    Session session = sessions.get(new Origin(peer, PeerConnectionKind.LOOKUP));
    if (session == null || !session.hasRequest || session.hasReplied) {
      return false;
    }
    session.hasReplied = true;
    session.connection.send(Kind.ENVELOPE, body);
    return true;
  }

  void disconnect(NodeId peer) {
    for (PeerConnectionKind lane : PeerConnectionKind.values()) {
      disconnect(new Origin(peer, lane));
    }
  }

  void disconnectForeign(Peer peer) {
    disconnect(new Origin(peer, PeerConnectionKind.FOREIGN));
  }

  private void disconnect(Origin origin) {
    Optional.ofNullable(sessions.get(origin))
        .ifPresent(session -> session.connection.close("superseded"));
  }

  void close() {
    all().forEach(session -> session.connection.close("closed"));
  }

  private List<Session> all() {
    return Stream.concat(handshakes.stream(), sessions.values().stream()).toList();
  }

  private final class Session {
    private final byte[] challenge = Challenge.create();
    private final String host;
    private final Connection connection;
    private Optional<Peer> peer = Optional.empty();
    private PeerConnectionKind lane = PeerConnectionKind.MAIN;
    private boolean isRefused;
    private boolean hasRequest;
    private boolean hasReplied;

    Session(NetSocket socket, Optional<SSLContext> tls) {

      host = String.valueOf(socket.remoteAddress().hostAddress());
      connection = new Connection(socket, this::receive, _ -> forget());
      tls.ifPresentOrElse(this::startTls, this::sendChallenge);
    }

    private void startTls(SSLContext context) {
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(false);
      engine.setNeedClientAuth(true);
      engine.setEnabledProtocols(new String[] {Dial.TLS});
      var handler = new SslHandler(engine);
      var _ =
          handler
              .handshakeFuture()
              .addListener(
                  handshake -> {
                    if (handshake.isSuccess()) {
                      sendChallenge();
                    } else {
                      countRefusal();
                    }
                  });
      Channels.handlerOf(connection.socket()).pipeline().addFirst("ssl", handler);
    }

    private void sendChallenge() {
      connection.send(Kind.CHALLENGE, challenge);
    }

    private void receive(Kind kind, byte[] content) {
      if (peer.isEmpty()) {
        lane = PeerConnectionKind.openedBy(kind);
        var hello = Decoder.decode(content, PeerAuthenticator.Hello::read);
        if (lane == PeerConnectionKind.FOREIGN) {
          authenticateForeign(hello);
          return;
        }
        peers
            .apply(hello.from())
            .ifPresentOrElse(
                claimed -> authenticate(claimed, hello),
                () -> refuse(hello.from() + " is not a server of this federation"));
      } else if (kind == Kind.PING) {
        connection.send(Kind.PONG, content);
      } else {
        CodecSupport.require(kind == Kind.ENVELOPE, "expected an envelope");
        hasRequest = true;
        if (lane == PeerConnectionKind.FOREIGN) {
          foreign.received(peer.orElseThrow(), content);
        } else {
          receiver.accept(peer.orElseThrow().id(), content);
        }
      }
    }

    private void authenticate(Peer claimed, PeerAuthenticator.Hello hello) {
      Optional<String> untrusted = authenticator.refusal(claimed, connection.socket());
      if (untrusted.isEmpty()) {
        hello
            .rekey()
            .filter(rekey -> !rekey.key().equals(claimed.key()))
            .ifPresent(rekey -> rekeys.put(claimed.id(), rekey));
      }
      untrusted
          .or(() -> authenticator.refusal(claimed, hello, challenge))
          .ifPresentOrElse(this::refuse, () -> admit(claimed));
    }

    private void authenticateForeign(PeerAuthenticator.Hello hello) {
      foreign
          .find(new PeerAddress(hello.federation(), hello.from()))
          .ifPresentOrElse(
              claimed ->
                  authenticator
                      .refusal(claimed, connection.socket())
                      .ifPresentOrElse(this::refuse, () -> admit(claimed)),
              () ->
                  refuse(
                      "its federation knows no peer with this server: both must name each other"));
    }

    private void admit(Peer proven) {
      var origin = new Origin(proven, lane);
      disconnect(origin);
      handshakes.remove(this);
      sessions.put(origin, this);
      ConnectionBudget.protect(Channels.handlerOf(connection.socket()).channel(), true);
      peer = Optional.of(proven);
      connection.acceptEnvelopes(lane.envelopeBytesMax);
    }

    private void review() {
      connection.closeIfSilent();
      if (peer.isPresent()) {
        // Send an unsolicited pong as a keepalive, since the peer's pings may be queued behind a
        // large envelope.
        connection.send(Kind.PONG, new byte[Long.BYTES]);
        authenticator.refusal(peer.orElseThrow(), connection.socket()).ifPresent(this::refuse);
      }
    }

    private void countRefusal() {
      if (!isRefused) {
        isRefused = true;
        meters.add(Meter.CONNECTIONS_REFUSED, 1);
      }
    }

    private void refuse(String why) {
      countRefusal();
      connection.send(
          Kind.REFUSAL,
          why.substring(0, Math.min(why.length(), REASON_CHARS_MAX))
              .getBytes(StandardCharsets.US_ASCII));
      connection.close(why);
    }

    private void forget() {
      handshakes.remove(this);
      peer.ifPresent(known -> sessions.remove(new Origin(known, lane), this));
    }
  }
}
