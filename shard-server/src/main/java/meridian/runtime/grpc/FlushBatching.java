package meridian.runtime.grpc;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.http.HttpConnection;
import meridian.vertx.Channels;

/// Batches socket flushes. Otherwise Vert.x flushes each HTTP/2 frame that is written outside a
/// read: two system calls per gRPC response.
public final class FlushBatching {
  private static final int PENDING_MAX = 256;

  private FlushBatching() {}

  /// Makes an HTTP/2 connection flush once, after the tasks already queued on its event loop.
  public static void batch(HttpConnection connection) {
    ChannelPipeline pipeline = Channels.of(connection).pipeline();
    if (pipeline.get(Http2ConnectionHandler.class) != null) {
      pipeline.addLast(new FlushConsolidationHandler(PENDING_MAX, true));
    }
  }
}
