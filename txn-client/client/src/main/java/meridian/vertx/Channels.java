package meridian.vertx;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.logging.Logger;

/// Gives access to the Netty channels and buffers behind Vert.x's connections.
public final class Channels {
  /// The logger that warns "Connection evicted" after each failed connection attempt, and says
  /// nothing else. The field keeps the logger, and thus its level, from being garbage collected.
  public static final Logger EVICTION_LOG =
      Logger.getLogger("io.vertx.core.http.impl.HttpClientConnection");

  /// The logger for the errors of a connection that has no exception handler. A caller can set one
  /// only after the HTTP/2 handshake.
  public static final Logger CONNECTION_LOG = Logger.getLogger(ConnectionBase.class.getName());

  private Channels() {}

  public static Channel of(HttpConnection connection) {
    return ((ConnectionBase) connection).channel();
  }

  /// Returns the position of Vert.x's own handler in a socket's pipeline.
  public static ChannelHandlerContext handlerOf(NetSocket socket) {
    return ((NetSocketInternal) socket).channelHandlerContext();
  }

  /// Returns a buffer that shares the array, which `Buffer.buffer` would copy.
  public static Buffer wrap(byte[] bytes) {
    return BufferInternal.buffer(Unpooled.wrappedBuffer(bytes));
  }
}
