package meridian.gateway.http;

import io.netty.channel.Channel;
import io.vertx.core.http.HttpConnection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import meridian.gateway.access.TcpKeepAlive;
import meridian.runtime.grpc.FlushBatching;
import meridian.runtime.grpc.SendProgress;
import meridian.vertx.Channels;

/// Limits the connections of a port. Thread-safe.
public final class ConnectionLimiter {
  /// As long as the transfer timeout, since it also applies to a live caller that does not read.
  private static final int UNACKNOWLEDGED_MILLIS = (int) PortLimits.DEFAULT.transfer().toMillis();

  private final Set<Channel> open = ConcurrentHashMap.newKeySet();
  private final int limit;

  public ConnectionLimiter(int limit) {
    this.limit = limit;
  }

  public void admit(HttpConnection connection) {
    connection.exceptionHandler(_ -> {}); // Vert.x would log every broken connection as severe
    Channel channel = Channels.of(connection);
    if (open.add(channel)) {
      channel.closeFuture().addListener(_ -> open.remove(channel));
    }
    FlushBatching.batch(connection);
    SendProgress.limitUnsent(channel);
    TcpKeepAlive.enable(channel, UNACKNOWLEDGED_MILLIS);
    if (open.size() > limit) {
      abort(connection);
    }
  }

  /// Closes the channel directly, bypassing the HTTP layer, which would first wait for pending
  /// writes.
  @SuppressWarnings(
      "FutureReturnValueIgnored") // close() fails only if the channel is already closed
  public static void abort(HttpConnection connection) {
    Optional.ofNullable(Channels.of(connection).pipeline().firstContext())
        .ifPresent(first -> first.close());
  }
}
