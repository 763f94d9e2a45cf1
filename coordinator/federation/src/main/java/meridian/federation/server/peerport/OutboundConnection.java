package meridian.federation.server.peerport;

import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLHandshakeException;
import meridian.federation.membership.CodecSupport;
import meridian.federation.membership.Configuration;
import meridian.federation.server.peerport.Connection.Kind;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.net.HostPort;
import meridian.net.NetworkErrors;
import meridian.runtime.Meter;
import meridian.runtime.PeerStatus;

/// Keeps a connection to one peer, and sends envelopes on it.
final class OutboundConnection {
  private static final System.Logger LOG = System.getLogger("meridian.peers");
  private static final int CONNECT_MILLIS_MAX = 3_000;
  private static final int PING_TICKS = 5;
  private static final int RETRY_TICKS_MAX = 10;

  /// The size limit of a lookup reply, which fits a configuration and its proof.
  private static final int REPLY_BYTES_MAX = Configuration.BYTES_MAX + 64 * 1024;

  private final PeerConnectionKind lane;
  private final Peer peer;
  private final PeerAuthenticator authenticator;
  private final NetClient client;
  private final LongSupplier delayNanos;
  private final LongConsumer whenSettled;
  private final Consumer<byte[]> replies;
  private Optional<Connection> connection = Optional.empty();
  private List<HostPort> otherAddresses = List.of();

  /// The address to dial: 0 for the peer's own, or a position in `otherAddresses` from 1.
  private int addressNumber;

  private boolean isDialling;
  private boolean hasGreeted;
  private boolean isClosed;
  private int failures;
  private int ticksLeft;
  private volatile PeerStatus status;
  private volatile OptionalInt rules = OptionalInt.empty();

  /// @param whenSettled receives a `System.nanoTime` such that every envelope sent earlier has
  ///   arrived or is lost
  /// @param replies receives the envelopes that arrive on [PeerConnectionKind#LOOKUP]
  OutboundConnection(
      PeerConnectionKind lane,
      Peer peer,
      PeerAuthenticator authenticator,
      NetClient client,
      LongSupplier delayNanos,
      LongConsumer whenSettled,
      Consumer<byte[]> replies) {
    this.replies = replies;
    this.lane = lane;
    this.whenSettled = whenSettled;
    this.peer = peer;
    this.authenticator = authenticator;
    this.client = client;
    this.delayNanos = delayNanos;
    this.status =
        new PeerStatus(peer.id(), peer.region(), false, Optional.empty(), "not reached yet");
  }

  Peer peer() {
    return peer;
  }

  /// Returns the connection's status. Thread-safe.
  PeerStatus status() {
    return status;
  }

  /// Returns the version in the current connection's [Challenge]. Thread-safe.
  OptionalInt rules() {
    return rules;
  }

  void setOtherAddresses(List<HostPort> others) {
    otherAddresses = others;
  }

  void tick() {
    connection.ifPresent(Connection::closeIfSilent);
    if (--ticksLeft <= 0) {
      if (hasGreeted) {
        ping();
      } else {
        dial();
      }
    }
  }

  /// Connects to the peer, unless already connected or connecting.
  private void dial() {
    if (isDialling || connection.isPresent()) {
      return;
    }
    isDialling = true;
    addressNumber %= 1 + otherAddresses.size();
    HostPort address = addressNumber == 0 ? peer.address() : otherAddresses.get(addressNumber - 1);
    var options =
        new ConnectOptions()
            .setHost(address.host())
            .setPort(address.port())
            .setTimeout(CONNECT_MILLIS_MAX);
    if (authenticator.certificates().isPresent()) {
      options
          .setSsl(true)
          .setSslOptions(
              authenticator.secure(
                  new ClientSSLOptions().setHostnameVerificationAlgorithm("HTTPS"), List.of(peer)));
    }
    client
        .connect(options)
        .onComplete(_ -> isDialling = false)
        .onSuccess(this::connected)
        .onFailure(failure -> lost(explain(failure)));
  }

  private static String explain(Throwable failure) {
    return failure instanceof SSLHandshakeException
        ? "the TLS handshake failed: its certificate must be valid for its host, and come from its member's authority in the cluster file"
        : NetworkErrors.describe(failure);
  }

  private void connected(NetSocket socket) {
    var opened = new Connection(socket, this::receive, this::lost);
    connection = Optional.of(opened);
    if (isClosed) {
      close();
    } else {
      authenticator.refusal(peer, socket).ifPresent(opened::close);
    }
  }

  private void receive(Kind kind, byte[] content) {
    Connection open = connection.orElseThrow();
    if (kind == Kind.CHALLENGE && !hasGreeted) {
      hasGreeted = true;
      rules = OptionalInt.of(Challenge.rulesIn(content));
      if (lane == PeerConnectionKind.LOOKUP) {
        open.acceptEnvelopes(REPLY_BYTES_MAX);
      }
      open.send(lane.hello, Encoder.encode(authenticator.hello(peer.id(), content)::write));
      ping();
    } else if (kind == Kind.ENVELOPE && lane == PeerConnectionKind.LOOKUP) {
      replies.accept(content);
    } else if (kind == Kind.PONG) {
      measured(Decoder.decode(content, Decoder::i64));
    } else {
      CodecSupport.require(kind == Kind.REFUSAL, "unexpected " + kind);
      open.close(
          "it refuses this server: "
              + new String(content, StandardCharsets.US_ASCII).replaceAll("\\P{Print}", "?"));
    }
  }

  /// Handles a pong, and updates the round-trip time.
  ///
  /// @param sentNanos when the ping was sent; zero for a keepalive that answers no ping
  private void measured(long sentNanos) {
    if (sentNanos != 0) {
      whenSettled.accept(sentNanos);
      failures = 0;
      long micros = Math.max(0, System.nanoTime() - sentNanos + 2 * delayNanos.getAsLong()) / 1_000;
      status = new PeerStatus(peer.id(), peer.region(), true, Optional.of(micros), "");
    }
  }

  /// Sends a ping, whose pong acknowledges all earlier envelopes.
  void ping() {
    ticksLeft = PING_TICKS;
    flush();
    connection.ifPresent(
        open -> open.send(Kind.PING, new Encoder().i64(System.nanoTime() | 1).toBytes()));
  }

  private void lost(String why) {
    connection = Optional.empty();
    hasGreeted = false;
    rules = OptionalInt.empty();
    whenSettled.accept(System.nanoTime());
    failures = Math.min(failures + 1, RETRY_TICKS_MAX);
    ticksLeft = failures;
    boolean wasFallback = addressNumber > 0;
    addressNumber++;
    if (wasFallback && !status.connected()) {
      return; // The status keeps the failure at the peer's own address.
    }
    if (lane == PeerConnectionKind.MAIN && !isClosed && !why.equals(status.trouble())) {
      LOG.log(
          System.Logger.Level.INFO,
          "{0} has no connection to {1}: {2}",
          authenticator.self(),
          peer.id(),
          why);
    }
    status = new PeerStatus(peer.id(), peer.region(), false, Optional.empty(), why);
  }

  boolean hasConnection() {
    return connection.isPresent();
  }

  boolean hasGreeted() {
    return hasGreeted;
  }

  /// Queues an envelope, and returns the meter for its outcome. The hello must have been sent.
  Meter send(byte[] body) {
    if (body.length > lane.envelopeBytesMax) {
      return Meter.DROPPED_TOO_LARGE;
    }
    return connection.orElseThrow().add(Kind.ENVELOPE, body)
        ? Meter.MESSAGES_SENT
        : Meter.DROPPED_QUEUE_FULL;
  }

  void flush() {
    connection.ifPresent(open -> open.flush(delayNanos.getAsLong()));
  }

  void close() {
    isClosed = true;
    connection.ifPresent(open -> open.close("closed"));
  }
}
