package meridian.runtime.grpc;

import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.common.GrpcStatus;
import java.net.ConnectException;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import meridian.client.grpc.Dial;
import meridian.client.grpc.ReceiveTimeTracker;
import meridian.node.RedialTimer;
import meridian.runtime.Cluster;
import meridian.runtime.Meters;
import meridian.runtime.PeerRefusal;
import meridian.tls.Certificates;
import meridian.wire.BadMessage;

/// Keeps a stream open to one server. It reconnects with exponential backoff and jitter, so that a
/// restarted server is not flooded.
final class PeerDialler {
  private static final long PAUSE_MILLIS_FIRST = 20;
  private static final long PAUSE_MILLIS_MAX = 1_000;
  private static final long TURN_MILLIS_MAX = 10;

  /// The timeout for connecting to a server, and again for receiving its hello.
  private static final long ANSWER_MILLIS_MAX = 5_000;

  private final Peers peers;
  private final Cluster.Member member;
  private final Context loop;
  private final Meters meters;
  private final Optional<Certificates> certificates;
  private long pauseMillis = PAUSE_MILLIS_FIRST;

  private Optional<Dial> last = Optional.empty();
  private Optional<Attempt> attempt = Optional.empty();

  /// A second connection that is being opened because the first is silent (rule C24).
  private Optional<Dial> standby = Optional.empty();

  private boolean closed;

  /// The unexpected server that has answered the current attempt.
  private Optional<PeerFrame.Hello> found = Optional.empty();

  private Consumer<Optional<PeerFrame.Hello>> observer = _ -> {};

  /// Whether a stream to the server was ever open. Until then, a refused connection may only mean
  /// that the server is still starting.
  private boolean wasConnected;

  PeerDialler(
      Peers peers,
      Cluster.Member member,
      Context loop,
      Meters meters,
      Optional<Certificates> certificates) {
    this.peers = peers;
    this.member = member;
    this.loop = loop;
    this.meters = meters;
    this.certificates = certificates;
  }

  /// Starts dialling, and reports after each attempt which other server has answered, if any.
  void probe(Consumer<Optional<PeerFrame.Hello>> results) {
    observer = results;
    dial();
  }

  void dial() {
    if (closed) {
      return;
    }
    found = Optional.empty();
    Dial dial = newDial();
    last = Optional.of(dial);
    connect(dial)
        .onSuccess(this::reached)
        .onFailure(
            failure -> {
              if (wasConnected && !closed && failure instanceof ConnectException) {
                peers.refused(member);
              }
              failed(
                  PeerRefusal.other(
                      failure instanceof TimeoutException
                          ? "it does not answer"
                          : dial.whyNotReached(failure)));
            });
  }

  private Dial newDial() {
    return new Dial(
        loop.owner(),
        GrpcServices.grpcClientOptions(),
        GrpcServices.clientOptions(),
        certificates.map(Certificates::current));
  }

  private Future<GrpcClientRequest<Buffer, Buffer>> connect(Dial dial) {
    return dial.client()
        .request(
            SocketAddress.inetSocketAddress(member.port(), member.host()), GrpcServices.PEER_CALLED)
        .timeout(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }

  /// Replaces a connection that has fallen silent. Called every [RedialTimer#CHECK_MICROS].
  void checkSilence() {
    attempt.ifPresent(Attempt::checkSilence);
  }

  /// Whether this dialler targets the given server at its current address.
  boolean isFor(Cluster.Member other) {
    return member.equals(other);
  }

  void close() {
    closed = true;
    attempt.ifPresent(a -> a.stream.cancel());
    standby.ifPresent(Dial::close);
    last.ifPresent(Dial::close);
  }

  private void reached(GrpcClientRequest<Buffer, Buffer> request) {
    if (closed) {
      request.cancel();
    } else {
      attempt = Optional.of(new Attempt(request));
    }
  }

  private void failed(PeerRefusal why) {
    attempt = Optional.empty();
    last.ifPresent(Dial::close);
    last = Optional.empty();
    if (closed) {
      return;
    }
    if (why.reason() == PeerRefusal.Reason.OTHER_NODE) {
      // Another node on the same port has answered, so redial soon. Connections are assigned
      // round-robin, and without jitter several callers could keep reaching the wrong nodes.
      loop.owner()
          .setTimer(1 + ThreadLocalRandom.current().nextLong(TURN_MILLIS_MAX), id -> dial());
      return;
    }
    observer.accept(found);
    peers.unreachable(member.id(), why);
    long jittered = pauseMillis / 2 + ThreadLocalRandom.current().nextLong(pauseMillis);
    pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
    loop.owner().setTimer(jittered, id -> dial());
  }

  /// One outgoing stream, before and after the peer's hello.
  private final class Attempt {
    private final FrameStream stream;
    private final long helloTimer;
    private final PeerFrame.Hello us = peers.hello(member.id());
    private Optional<PeerLink> link = Optional.empty();
    private final ReceiveTimeTracker arrivals;
    private final RedialTimer redial = new RedialTimer();

    Attempt(GrpcClientRequest<Buffer, Buffer> request) {
      arrivals = ReceiveTimeTracker.of(request.connection());
      stream = FrameStream.clientEnd(request, Peers.backlog(), meters, this::read, this::over);
      helloTimer =
          loop.owner()
              .setTimer(ANSWER_MILLIS_MAX, id -> stream.abort("it did not identify itself"));
      stream.offer(PeerFrame.ofHello(us));
    }

    void checkSilence() {
      if (link.isPresent() && redial.isDue(silenceMicros()) && standby.isEmpty()) {
        Dial dial = newDial();
        standby = Optional.of(dial);
        connect(dial).onComplete(result -> awaitConfirmation(dial, result));
      }
    }

    private void awaitConfirmation(
        Dial dial, AsyncResult<GrpcClientRequest<Buffer, Buffer>> result) {
      if (closed || result.failed()) {
        onStandby(dial, result);
      } else {
        long millis = RedialTimer.microsUntilConfirmed(silenceMicros()) / 1_000 + 1;
        loop.owner().setTimer(millis, _ -> onStandby(dial, result));
      }
    }

    private long silenceMicros() {
      return (arrivals.silenceNanos() - link.orElseThrow().emulatedDelayNanos()) / 1_000;
    }

    /// Gives up this stream only if the server answers on a new connection, and still not on this
    /// one. A server that is merely slow resumes here first, and so loses no message.
    private void onStandby(Dial dial, AsyncResult<GrpcClientRequest<Buffer, Buffer>> result) {
      standby = Optional.empty();
      boolean isStillSilent =
          !closed
              && attempt.equals(Optional.of(this))
              && RedialTimer.microsUntilConfirmed(silenceMicros()) == 0;
      if (isStillSilent && result.succeeded()) {
        peers.closedDialled(link.orElseThrow(), "its connection has fallen silent");
        link.orElseThrow().cancel();
        last.ifPresent(Dial::close);
        last = Optional.of(dial);
        reached(result.result());
      } else {
        dial.close();
      }
    }

    private void read(byte[] bytes) throws BadMessage {
      PeerFrame frame = PeerFrame.decode(bytes);
      if (link.isPresent()) {
        // Reset the backoff only on frames after the hello, because even a server that refuses this
        // node sends a hello.
        pauseMillis = PAUSE_MILLIS_FIRST;
        peers.received(link.get(), frame, bytes.length);
        return;
      }
      loop.owner().cancelTimer(helloTimer);
      Optional<PeerRefusal> complaint =
          frame.hello().isEmpty()
              ? Optional.of(PeerRefusal.other("it did not identify itself"))
              : complaintAbout(frame.hello().get());
      if (complaint.isPresent()) {
        stream.refuse(GrpcStatus.FAILED_PRECONDITION, complaint.get());
        over(complaint.get());
      } else {
        link = Optional.of(peers.openedDialled(us, frame.hello().orElseThrow(), stream));
        wasConnected = true;
        peers.review();
      }
    }

    private Optional<PeerRefusal> complaintAbout(PeerFrame.Hello them) {
      if (!them.node().equals(member.id())) {
        found = Optional.of(them).filter(_ -> peers.acceptsProbeAnswer(them, stream.certificate()));
        if (peers.isAuthenticServer(them, stream.certificate())) {
          peers.found(them, member);
        }
        return Optional.of(
            PeerRefusal.other(
                "%s should be at %s:%d, but %s is"
                    .formatted(member.id(), member.host(), member.port(), them.node())));
      }
      return peers
          .acceptHello(them, stream.certificate())
          .or(() -> peers.refusalOf(them).map(PeerRefusal::other));
    }

    private void over(PeerRefusal why) {
      loop.owner().cancelTimer(helloTimer);
      link.ifPresent(l -> peers.closedDialled(l, why.message()));
      stream.cancel();
      failed(why);
    }
  }
}
