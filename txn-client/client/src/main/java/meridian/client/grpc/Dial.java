package meridian.client.grpc;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.net.NetworkErrors;
import meridian.tls.Credentials;
import meridian.tls.Handshakes;
import meridian.vertx.ResourceOwner;

/// Internal: a single connection attempt with its own gRPC client. If a host accepts a connection
/// and disappears before the HTTP/2 handshake, the connection stays pending and would block later
/// attempts on a shared client.
public final class Dial {
  /// The only supported TLS version, since both peers are always Meridian software.
  public static final String TLS = "TLSv1.3";

  /// A connection whose peer accepts no data may never finish closing.
  private static final long CLOSE_MILLIS_MAX = 5_000;

  private final Optional<Credentials> certificates;

  /// Without this field, a garbage collection would leave a client that can neither connect nor
  /// close.
  @SuppressWarnings("FieldCanBeLocal")
  private final ResourceOwner owner;

  private final GrpcClient client;
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final Promise<Void> closed = Promise.promise();

  /// Creates a connection attempt.
  ///
  /// @param certificates the TLS credentials, or empty for plaintext
  public Dial(
      Vertx vertx,
      GrpcClientOptions grpc,
      HttpClientOptions http,
      Optional<Credentials> certificates) {
    this.certificates = certificates;
    certificates.ifPresent(ours -> secure(http, ours));
    owner = new ResourceOwner(vertx);
    client = owner.create(() -> GrpcClient.client(vertx, grpc, http));
    // A TLS connection finishes closing in a later task, and Netty logs a severe error if an event
    // loop that has stopped rejects that task.
    owner.closeBeforeShutdown(
        () -> {
          close();
          vertx.setTimer(CLOSE_MILLIS_MAX, timer -> closed.tryComplete());
        },
        closed.future());
  }

  private void secure(HttpClientOptions options, Credentials ours) {
    options
        .setSsl(true)
        .setUseAlpn(true)
        .setSslEngineOptions(
            ours.engine((host, why) -> {})) // the caller receives handshake failures directly
        .setEnabledSecureTransportProtocols(Set.of(TLS))
        .setTrustOptions(TrustOptions.wrap(ours.trustFactory()));
    ours.own().ifPresent(own -> options.setKeyCertOptions(KeyCertOptions.wrap(own.managers())));
  }

  public GrpcClient client() {
    return client;
  }

  /// Returns a human-readable explanation of a connection failure.
  public String whyNotReached(Throwable failure) {
    if (NonGrpcResponses.isHttp1(String.valueOf(failure.getMessage()))) {
      return NonGrpcResponses.REASON;
    }
    Optional<String> ofTls = certificates.flatMap(ours -> Handshakes.explain(failure, ours));
    // Vert.x throws this if the peer closes the connection before HTTP/2 starts. With TLS 1.3 the
    // client's handshake has finished by then, because the server checks the client's certificate
    // last.
    boolean wasClosed = failure instanceof VertxException;
    return ofTls.orElseGet(
        () ->
            wasClosed
                ? certificates
                    .map(Handshakes::refused)
                    .orElse(
                        "the peer closed the connection immediately: it may require TLS, and this side has no"
                            + " certificates")
                : NetworkErrors.describe(failure));
  }

  /// Releases all resources of this attempt.
  public void close() {
    // Closing fails the requests, whose handlers may call this again.
    if (!isClosing.getAndSet(true)) {
      client.close().onComplete(result -> closed.tryComplete());
    }
  }
}
