package meridian.vertx;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.impl.tcp.TcpHttpServer;
import io.vertx.core.internal.CloseableResource;
import io.vertx.core.internal.http.HttpServerInternal;
import io.vertx.core.net.impl.tcp.NetServerImpl;
import java.lang.reflect.Field;

/// Makes a port without TLS ignore `Upgrade: h2c`. The JDK's client sends that header by default,
/// and then occasionally loses the frame boundaries of a large first response.
///
/// Vert.x's own option also disables HTTP/2 with prior knowledge, which gRPC needs, and its
/// connection handler runs after the upgrade.
public final class H2cUpgrades {
  private static final String UPGRADE_HANDLER = "h2c";

  private H2cUpgrades() {}

  /// Disables h2c upgrades on the connections that a listening server accepts from now on.
  public static void ignore(HttpServer server) {
    var http = (TcpHttpServer) ((HttpServerInternal) server).unwrap();
    var shared = (CloseableResource<?>) field(NetServerImpl.class, "resource", http.tcpServer());
    var bound = (Future<?>) field(shared.get().getClass(), "bindFuture", shared.get());
    var listener = (Channel) bound.result();
    // Add the handler on the listener's event loop, and wait. Netty defers an addition from another
    // thread, so the handler could miss connections accepted after this method returns.
    listener
        .eventLoop()
        .submit(() -> listener.pipeline().addFirst(new Acceptor()))
        .syncUninterruptibly();
  }

  private static Object field(Class<?> type, String name, Object owner) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException changed) {
      throw new LinkageError("unsupported version of Vert.x", changed);
    }
  }

  private static final class Acceptor extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      ((Channel) accepted).pipeline().addFirst(new PrefixSplitter());
      context.fireChannelRead(accepted);
    }
  }

  /// Forwards the first bytes separately, so that Vert.x chooses the protocol and builds its
  /// pipeline before it sees a header.
  private static final class PrefixSplitter extends ChannelInboundHandlerAdapter {
    private int missing = "PRI *".length();

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var bytes = (ByteBuf) message;
      int length = Math.min(missing, bytes.readableBytes());
      missing -= length;
      context.fireChannelRead(bytes.readBytes(length));
      if (missing == 0 && context.pipeline().get(UPGRADE_HANDLER) != null) {
        context.pipeline().addBefore(UPGRADE_HANDLER, "ignoreUpgrade", new HeaderRemover());
      }
      // Vert.x's protocol detection assumes a reader index of zero.
      context.fireChannelRead(bytes.slice());
      if (missing == 0) {
        context.pipeline().remove(this);
      }
    }
  }

  private static final class HeaderRemover extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        request.headers().remove(HttpHeaderNames.UPGRADE);
      }
      context.fireChannelRead(message);
    }
  }
}
