package meridian.runtime.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.util.AttributeKey;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Bounds what callers can make a port hold: connections, streams, headers, and bytes that have
/// arrived and are no whole message yet. Vert.x bounds each message, but not all of them together.
///
/// It belongs to the event loop of its server.
public final class PortGuard {
  /// @param unreadBytes that have arrived and that nobody has taken, on all connections together
  /// @param idleMillis after which a connection is closed that is silent, or has no session
  public record Bounds(int connections, long unreadBytes, int idleMillis) {
    private static final int IDLE_MILLIS = 60_000;

    /// For clients and nodes. The largest frame always fits. Vert.x doubles a buffer that is full,
    /// so an eighth of the heap in bytes takes up to a quarter.
    static Bounds ofNode(long heapBytes) {
      return new Bounds(
          10_000, Math.max(PeerFrame.BYTES_MAX + (1L << 20), heapBytes / 8), IDLE_MILLIS);
    }

    /// For the health address, which has no sessions and takes short requests.
    public static final Bounds OF_HEALTH = new Bounds(256, 16L << 20, IDLE_MILLIS);
  }

  static final int STREAMS_MAX = 100;
  static final int HEADER_BYTES_MAX = 8 * 1024;
  static final int RESETS_MAX = 200;

  private static final int RESETS_SECONDS = 30;

  /// With more of an unfinished message, a connection may have to wait for its turn.
  private static final int LARGE_BYTES = 64 * 1024;

  /// How often the progress of a node's large message is reported. One that arrives within this
  /// time delays no heartbeat noticeably.
  private static final long PROGRESS_NANOS = 50_000_000;

  /// So many pings fit into the idle time.
  private static final int LOOKS = 4;

  private static final AttributeKey<Caller> CALLER = AttributeKey.valueOf("meridian.caller");

  private final Bounds bounds;
  private final Refusals refusals;

  /// The oldest first.
  private final Set<Caller> callers = new LinkedHashSet<>();

  private final ReadTurns turns = new ReadTurns();
  private long unreadBytes;

  /// @param name whose port it is, for people
  /// @param counter told of each connection that is closed to make room
  public PortGuard(Bounds bounds, String name, Runnable counter) {
    this.bounds = bounds;
    this.refusals = new Refusals(name, counter);
  }

  /// A server within these bounds, which does not listen yet.
  public HttpServer server(
      Vertx vertx, HttpServerOptions options, Handler<HttpServerRequest> requests) {
    options
        .getInitialSettings()
        .setMaxConcurrentStreams(STREAMS_MAX)
        .setMaxHeaderListSize(HEADER_BYTES_MAX);
    options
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
              callerOf(request.connection()).asks(request.connection());
              requests.handle(request);
            });
  }

  /// A whole message was taken from a connection, which has a session from now on. Nothing follows
  /// for one that this side has dialled.
  static void taken(HttpConnection connection, int bytes) {
    Caller caller = channel(connection).attr(CALLER).get();
    if (caller != null) {
      if (!caller.hasSpoken) {
        ConnectionBudget.protect(caller.channel, false);
      }
      caller.hasSpoken = true;
      caller.hold(-bytes);
    }
  }

  /// A node has introduced itself on a connection. Its heartbeats must not wait for a turn.
  ///
  /// @param onProgress runs repeatedly while a large message arrives slowly
  static void isOfNode(HttpConnection connection, Runnable onProgress) {
    ConnectionBudget.protect(channel(connection), true);
    Optional.ofNullable(channel(connection).attr(CALLER).get())
        .ifPresent(caller -> caller.onNodeProgress = Optional.of(onProgress));
  }

  static Channel channel(HttpConnection connection) {
    return ((ConnectionBase) connection).channel();
  }

  private Caller callerOf(HttpConnection connection) {
    Channel channel = channel(connection);
    Caller known = channel.attr(CALLER).get();
    if (known != null) {
      return known;
    }
    // Vert.x would log every broken connection as severe.
    connection.exceptionHandler(broken -> {});
    Caller caller = new Caller(connection);
    channel.attr(CALLER).set(caller);
    callers.add(caller);
    long every = bounds.idleMillis / LOOKS;
    var looks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(caller::look, every, every, TimeUnit.MILLISECONDS);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              looks.cancel(false);
              caller.forget();
            });
    if (callers.size() > bounds.connections) {
      // That may be the new one. Otherwise idle connections could keep everybody out.
      callers.stream()
          .filter(any -> !any.hasSession())
          .findFirst()
          .orElse(caller)
          .refuse("there are more than " + bounds.connections + " connections");
    }
    return caller;
  }

  /// Of those that hold more than their share, closes the one that has been silent the longest.
  private void makeRoom() {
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

    /// Another one after an upgrade to HTTP/2.
    private HttpConnection connection;

    private long heldBytes;
    private long heardNanos;
    private int looksIdle;
    private boolean hasSpoken;
    private boolean isGone;

    /// Set if the caller is a node.
    private Optional<Runnable> onNodeProgress = Optional.empty();

    /// When the unfinished message became large, or its progress was last reported.
    private long progressNanos;

    Caller(HttpConnection connection) {
      this.connection = connection;
      this.channel = channel(connection);
      this.host = String.valueOf(connection.remoteAddress().hostAddress());
    }

    private Optional<Http2ConnectionHandler> http2() {
      return Optional.ofNullable(channel.pipeline().get(Http2ConnectionHandler.class));
    }

    private boolean hasStreams() {
      return http2().filter(http -> http.connection().numActiveStreams() > 0).isPresent();
    }

    boolean hasSession() {
      return hasSpoken && hasStreams();
    }

    void asks(HttpConnection now) {
      connection = now;
      looksIdle = 0;
      http2()
          .map(Http2ConnectionHandler::decoder)
          .filter(decoder -> !(decoder.frameListener() instanceof Arrivals))
          .ifPresent(decoder -> decoder.frameListener(new Arrivals(decoder.frameListener())));
    }

    void look() {
      looksIdle = hasSession() ? 0 : looksIdle + 1;
      if (looksIdle > LOOKS) {
        close();
      } else if (hasStreams()) {
        // Whoever lives answers, and so is not taken for silent.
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

    /// Below HTTP/2, which would wait for open streams and keep what they hold.
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if that fails
    private void close() {
      forget();
      Optional.ofNullable(channel.pipeline().firstContext())
          .ifPresent(ChannelHandlerContext::close);
    }

    /// Counts bytes as they arrive, also for streams that nobody reads at the moment.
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
        makeRoom();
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
