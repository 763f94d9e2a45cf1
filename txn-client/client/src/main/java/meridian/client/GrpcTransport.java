package meridian.client;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.client.GrpcClientOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.logging.Level;
import meridian.client.grpc.Dial;
import meridian.client.grpc.NonGrpcResponses;
import meridian.model.NodeId;
import meridian.model.RegionId;
import meridian.tls.Certificates;
import meridian.tls.TlsFiles;
import meridian.txn.ClientMessage.Request;
import meridian.vertx.Channels;
import meridian.wire.ClientFrame;
import meridian.wire.TraceNote;

/// A gRPC transport with one stream per coordinator in use, all on one event loop.
final class GrpcTransport implements Transport {
  // The HTTP/2 flow-control window of a stream: large enough not to stall on a high-latency link.
  private static final int STREAM_WINDOW_BYTES = 8 * 1024 * 1024;
  private static final int CONNECTION_WINDOW_BYTES = 32 * 1024 * 1024;

  static {
    // `connect` and each transaction already report a failed connection attempt, with a reason.
    Channels.EVICTION_LOG.setLevel(Level.SEVERE);
    Channels.CONNECTION_LOG.setFilter(
        line -> !NonGrpcResponses.isHttp1(String.valueOf(line.getMessage())));
  }

  private final List<Endpoint> endpoints;
  private final RegionId region;
  private final Optional<Certificates> certificates;
  private final Map<String, String> headers;
  private final ClientLoop clientLoop;
  private final Vertx vertx;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final List<CoordinatorStream> streams = new ArrayList<>();

  /// Creates an unstarted transport without TLS.
  ///
  /// @param endpoints the coordinators, nearest first
  GrpcTransport(List<Endpoint> endpoints, RegionId region) {
    this(endpoints, region, TlsFiles.NONE, Optional.empty());
  }

  /// Creates an unstarted transport.
  ///
  /// @param endpoints the coordinators, nearest first
  /// @param login the credentials, if the cluster requires authentication
  /// @throws IllegalArgumentException if the certificates cannot be used
  GrpcTransport(List<Endpoint> endpoints, RegionId region, TlsFiles tls, Optional<Login> login) {
    this(endpoints, region, tls, login, Map.of(), ClientLoop.SHARED);
  }

  /// Creates an unstarted transport that sends additional headers on each stream.
  GrpcTransport(
      List<Endpoint> endpoints,
      RegionId region,
      TlsFiles tls,
      Optional<Login> login,
      Map<String, String> more,
      ClientLoop clientLoop) {
    this.endpoints = List.copyOf(endpoints);
    this.region = region;
    this.certificates = tls.isNone() ? Optional.empty() : Optional.of(Certificates.open(tls));
    this.headers = new HashMap<>(more);
    login.ifPresent(who -> headers.put("authorization", who.authorization()));
    this.clientLoop = clientLoop;
    this.vertx = clientLoop.acquire();
  }

  @Override
  public int endpoints() {
    return endpoints.size();
  }

  @Override
  public void start(long incarnation, Events events) {
    var grpc = new GrpcClientOptions().setMaxMessageSize(ClientFrame.BYTES_MAX);
    Supplier<Dial> dials =
        () -> {
          certificates.ifPresent(Certificates::look);
          return new Dial(vertx, grpc, httpOptions(), certificates.map(Certificates::current));
        };
    Context loop = clientLoop.context();
    var pin = new OrganizationPin();
    for (int i = 0; i < endpoints.size(); i++) {
      streams.add(
          new CoordinatorStream(
              dials,
              loop,
              i,
              endpoints.get(i),
              new NodeId(incarnation),
              region,
              headers,
              pin,
              events));
    }
  }

  @Override
  public void open(int endpoint) {
    streams.get(endpoint).open();
  }

  @Override
  public void send(int endpoint, Request request) {
    streams.get(endpoint).send(request, List.of());
  }

  @Override
  public void sendTraced(int endpoint, Request request, String traceparent) {
    streams.get(endpoint).send(request, List.of(new TraceNote(traceparent, List.of())));
  }

  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    // Close the streams first, so that they do not report the end of the loop as a failure.
    Future.join(streams.stream().map(CoordinatorStream::close).toList())
        .onComplete(closed -> clientLoop.release());
  }

  private static HttpClientOptions httpOptions() {
    return new HttpClientOptions()
        .setProtocolVersion(HttpVersion.HTTP_2)
        .setHttp2ClearTextUpgrade(false)
        .setTcpNoDelay(true)
        .setConnectTimeout(CoordinatorStream.CONNECT_MILLIS_MAX)
        .setInitialSettings(new Http2Settings().setInitialWindowSize(STREAM_WINDOW_BYTES))
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES);
  }
}
