package meridian.runtime.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import meridian.vertx.Channels;

/// Limits the resources that callers can hold on a port: connections, streams, headers, and the
/// bytes of incomplete messages. Vert.x limits each message, but not their total.
///
/// Confined to its server's event loop.
public final class PortGuard {
  /// The limits of a port.
  ///
  /// @param unreadBytes the limit on received but unprocessed bytes, over all connections
  /// @param idleMillis a connection is closed after this long without data, or without a session,
  ///   unless it is downloading a response
  public record Bounds(int connections, long unreadBytes, int idleMillis) {
    private static final int IDLE_MILLIS = 60_000;

    /// Returns the limits of the port for clients and nodes. The largest frame always fits. Vert.x
    /// doubles a full buffer, so a limit of an eighth of the heap can use a quarter.
    static Bounds ofNode(long heapBytes) {
      return new Bounds(
          10_000, Math.max(PeerFrame.BYTES_MAX + (1L << 20), heapBytes / 8), IDLE_MILLIS);
    }

    /// The limits of the health port, which has no sessions and takes short requests.
    public static final Bounds OF_HEALTH = new Bounds(256, 16L << 20, IDLE_MILLIS);
  }

  static final int STREAMS_MAX = 100;
  static final int HEADER_BYTES_MAX = 8 * 1024;
  static final int RESETS_MAX = 200;

  private static final int RESETS_SECONDS = 30;

  /// A connection whose incomplete message exceeds this size may be throttled.
  private static final int LARGE_BYTES = 64 * 1024;

  /// How often the progress of a node's large message is reported. One that arrives within this
  /// time delays no heartbeat noticeably.
  private static final long PROGRESS_NANOS = 50_000_000;

  /// The number of checks, and so of pings, per idle timeout.
  private static final int IDLE_CHECKS = 4;

  private static final AttributeKey<Caller> CALLER = AttributeKey.valueOf("meridian.caller");

  private final Bounds bounds;
  private final RefusedConnectionLog refusals;

  /// The open connections, oldest first.
  private final Set<Caller> callers = new LinkedHashSet<>();

  private final LargeMessageThrottle turns = new LargeMessageThrottle();
  private long unreadBytes;

  /// Creates the guard of one port.
  ///
  /// @param name the port's owner, for log messages
  /// @param counter called for each connection that is closed to enforce a limit
  public PortGuard(Bounds bounds, String name, Runnable counter) {
    this.bounds = bounds;
    this.refusals = new RefusedConnectionLog(name, counter);
  }

  /// Creates a server with these limits. It does not listen yet.
  public HttpServer server(
      Vertx vertx, HttpServerOptions options, Handler<HttpServerRequest> requests) {
    options
        .getInitialSettings()
        .setMaxConcurrentStreams(STREAMS_MAX)
        .setMaxHeaderListSize(HEADER_BYTES_MAX);
    options
        // HTTP/2 counts the path as a header, so both versions accept the same queries.
        .setMaxInitialLineLength(HEADER_BYTES_MAX)
        .setMaxHeaderSize(HEADER_BYTES_MAX)
        .setHttp2RstFloodMaxRstFramePerWindow(RESETS_MAX)
        .setHttp2RstFloodWindowDuration(RESETS_SECONDS)
        .setHttp2RstFloodWindowDurationTimeUnit(TimeUnit.SECONDS)
        .setReadIdleTimeout(bounds.idleMillis)
        .setIdleTimeoutUnit(TimeUnit.MILLISECONDS);
    return vertx
        .createHttpServer(options)
        .connectionHandler(this::callerOf)
        .requestHandler(
            request -> {
              callerOf(request.connection()).onRequest(request);
              requests.handle(request);
            });
  }

  /// Records that a complete message was read from a connection, which now counts as a session.
  /// Does nothing for outgoing connections.
  static void taken(HttpConnection connection, int bytes) {
    Caller caller = Channels.of(connection).attr(CALLER).get();
    if (caller != null) {
      if (!caller.hasSentMessage) {
        ConnectionBudget.protect(caller.channel, false);
      }
      caller.hasSentMessage = true;
      caller.hold(-bytes);
    }
  }

  /// Marks a connection as a node's, so that its heartbeats are never throttled.
  ///
  /// @param onProgress runs repeatedly while a large message arrives slowly
  static void markAsNode(HttpConnection connection, Runnable onProgress) {
    ConnectionBudget.protect(Channels.of(connection), true);
    Optional.ofNullable(Channels.of(connection).attr(CALLER).get())
        .ifPresent(caller -> caller.onNodeProgress = Optional.of(onProgress));
  }

  private Caller callerOf(HttpConnection connection) {
    Channel channel = Channels.of(connection);
    Caller known = channel.attr(CALLER).get();
    if (known != null) {
      return known;
    }
    // Vert.x would log every broken connection as severe.
    connection.exceptionHandler(broken -> {});
    Caller caller = new Caller(connection);
    channel.attr(CALLER).set(caller);
    callers.add(caller);
    long every = bounds.idleMillis / IDLE_CHECKS;
    var looks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(caller::checkIdle, every, every, TimeUnit.MILLISECONDS);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              looks.cancel(false);
              caller.forget();
            });
    if (callers.size() > bounds.connections) {
      // Close the oldest connection without a session, perhaps the new one. Otherwise idle
      // connections could lock out all callers.
      callers.stream()
          .filter(any -> !any.hasSession())
          .findFirst()
          .orElse(caller)
          .refuse("there are more than " + bounds.connections + " connections");
    }
    return caller;
  }

  /// Closes connections until the unread bytes fit: among those with at least an average share, the
  /// longest silent first.
  private void enforceMemoryLimit() {
    while (unreadBytes > bounds.unreadBytes) {
      long share = unreadBytes / callers.stream().filter(any -> any.heldBytes > 0).count();
      Caller silent =
          callers.stream()
              .filter(any -> any.heldBytes >= share)
              .min(Comparator.comparingLong(any -> any.heardNanos))
              .orElseThrow();
      turns.suspect(silent.host);
      silent.refuse("unfinished messages take more than " + bounds.unreadBytes + " bytes together");
    }
  }

  /// One connection.
  private final class Caller {
    private final Channel channel;
    private final String host;

    /// The Vert.x connection, which is replaced after an upgrade to HTTP/2.
    private HttpConnection connection;

    private long heldBytes;
    private long heardNanos;
    private int idleChecks;
    private boolean hasSentMessage;
    private boolean isGone;

    /// Present once the connection has had a request other than a gRPC call.
    private Optional<DownloadProgress> download = Optional.empty();

    /// The callback for the progress of a large message; present only if the caller is a node.
    private Optional<Runnable> onNodeProgress = Optional.empty();

    /// When the unfinished message became large, or its progress was last reported.
    private long progressNanos;

    Caller(HttpConnection connection) {
      this.connection = connection;
      this.channel = Channels.of(connection);
      this.host = String.valueOf(connection.remoteAddress().hostAddress());
    }

    private Optional<Http2ConnectionHandler> http2() {
      return Optional.ofNullable(channel.pipeline().get(Http2ConnectionHandler.class));
    }

    private boolean hasStreams() {
      return http2().filter(http -> http.connection().numActiveStreams() > 0).isPresent();
    }

    boolean hasSession() {
      return hasSentMessage && hasStreams();
    }

    void onRequest(HttpServerRequest request) {
      connection = request.connection();
      idleChecks = 0;
      if (download.isEmpty()
          && !String.valueOf(request.getHeader("content-type")).startsWith("application/grpc")) {
        download = Optional.of(DownloadProgress.watch(channel));
      }
      http2()
          .map(Http2ConnectionHandler::decoder)
          .filter(decoder -> !(decoder.frameListener() instanceof Arrivals))
          .ifPresent(decoder -> decoder.frameListener(new Arrivals(decoder.frameListener())));
    }

    void checkIdle() {
      boolean isDownloading = download.map(DownloadProgress::takeProgress).orElse(false);
      if (isDownloading) {
        // The reader of a long response need not send anything.
        Optional.ofNullable(channel.pipeline().get(IdleStateHandler.class))
            .ifPresent(IdleStateHandler::resetReadTimeout);
      }
      idleChecks = hasSession() || isDownloading ? 0 : idleChecks + 1;
      if (idleChecks > IDLE_CHECKS) {
        close();
      } else if (hasStreams()) {
        // A live peer answers the ping, which resets the idle timeout.
        connection.ping(Buffer.buffer(new byte[Long.BYTES]));
      }
    }

    void hold(long bytes) {
      if (!isGone) {
        heldBytes += bytes;
        unreadBytes += bytes;
        if (heldBytes <= LARGE_BYTES) {
          turns.leaves(channel);
        }
      }
    }

    void forget() {
      hold(-heldBytes);
      isGone = true;
      callers.remove(this);
    }

    void refuse(String why) {
      refusals.refused(host, why);
      close();
    }

    /// Closes the channel directly. HTTP/2 would wait for open streams and retain their buffers.
    @SuppressWarnings("FutureReturnValueIgnored") // a failed close cannot be handled
    private void close() {
      forget();
      Optional.ofNullable(channel.pipeline().firstContext())
          .ifPresent(ChannelHandlerContext::close);
    }

    /// Counts bytes as they arrive, including those of paused streams.
    private final class Arrivals extends Http2FrameListenerDecorator {
      Arrivals(Http2FrameListener next) {
        super(next);
      }

      @Override
      public int onDataRead(
          ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast)
          throws Http2Exception {
        heardNanos = System.nanoTime();
        hold(data.readableBytes());
        int processed = super.onDataRead(context, stream, data, padding, isLast);
        enforceMemoryLimit();
        if (heldBytes <= LARGE_BYTES) {
          progressNanos = heardNanos;
        } else if (onNodeProgress.isEmpty()) {
          turns.arrives(host, channel);
        } else if (heardNanos - progressNanos >= PROGRESS_NANOS) {
          progressNanos = heardNanos;
          onNodeProgress.get().run();
        }
        return processed;
      }
    }
  }
}
