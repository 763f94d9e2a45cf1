package meridian.client.grpc;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Flags;
import io.vertx.core.http.HttpConnection;
import meridian.vertx.Channels;

/// Internal: makes a connection fall silent if its link drops large packets (rule C25).
///
/// Such a link passes greetings and pings, so it looks healthy until the first large message stalls
/// it. TCP delivers in order, so whatever arrives after this probe proves that large packets pass.
public final class LargePacketProbe {
  /// Fills a packet of Ethernet's 1,500 bytes.
  private static final int BYTES = 2_048;

  /// An unassigned frame type, which every receiver must ignore (RFC 9113, section 5.5).
  private static final byte FRAME_TYPE = (byte) 0xf5;

  private LargePacketProbe() {}

  /// Must be called on the connection's event loop.
  @SuppressWarnings("FutureReturnValueIgnored") // the connection's streams report a failed write
  public static void send(HttpConnection connection) {
    ChannelHandlerContext http2 =
        Channels.of(connection).pipeline().context(Http2ConnectionHandler.class);
    if (http2 != null && http2.handler() instanceof Http2ConnectionHandler handler) {
      var padding = Unpooled.wrappedBuffer(new byte[BYTES]);
      handler
          .encoder()
          .writeFrame(http2, FRAME_TYPE, 0, new Http2Flags(), padding, http2.newPromise());
      http2.flush();
    }
  }
}
