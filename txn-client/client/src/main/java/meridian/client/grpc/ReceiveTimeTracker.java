package meridian.client.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.http.HttpConnection;
import meridian.vertx.Channels;

/// Internal: records when bytes last arrived on a connection, including parts of a large message.
public final class ReceiveTimeTracker extends ChannelInboundHandlerAdapter {
  private long lastNanos = System.nanoTime();

  private ReceiveTimeTracker() {}

  /// Must be called, and its result used, on the connection's event loop.
  public static ReceiveTimeTracker of(HttpConnection connection) {
    var tracker = new ReceiveTimeTracker();
    Channels.of(connection).pipeline().addFirst(tracker);
    return tracker;
  }

  public long silenceNanos() {
    return System.nanoTime() - lastNanos;
  }

  @Override
  public void channelRead(ChannelHandlerContext channel, Object bytes) {
    lastNanos = System.nanoTime();
    channel.fireChannelRead(bytes);
  }
}
