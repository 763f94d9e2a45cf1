package meridian.gateway.access;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketOption;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/// Makes the kernel close the connection of a caller whose host has vanished, after 25 seconds
/// instead of the usual two hours. A live host answers the probes, however idle its program is.
public final class TcpKeepAlive {
  private static final int IDLE_SECONDS = 10;
  private static final int INTERVAL_SECONDS = 3;
  private static final int PROBES = 5;

  private static final Map<SocketOption<Integer>, Integer> OPTIONS =
      Map.of(
          ExtendedSocketOptions.TCP_KEEPIDLE, IDLE_SECONDS,
          ExtendedSocketOptions.TCP_KEEPINTERVAL, INTERVAL_SECONDS,
          ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);

  private TcpKeepAlive() {}

  public static void enable(Socket socket) throws IOException {
    socket.setKeepAlive(true);
    for (var option : OPTIONS.entrySet()) {
      if (socket.supportedOptions().contains(option.getKey())) {
        socket.setOption(option.getKey(), option.getValue());
      }
    }
  }

  /// A channel ignores the options of the other transport.
  ///
  /// @param unacknowledgedMillis how long sent data may wait for the caller. The kernel sends no
  ///   probes meanwhile, and by default retransmits for 15 minutes
  public static void enable(Channel channel, int unacknowledgedMillis) {
    var config = channel.config();
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
    OPTIONS.forEach((option, value) -> config.setOption(NioChannelOption.of(option), value));
    config.setOption(EpollChannelOption.TCP_KEEPIDLE, IDLE_SECONDS);
    config.setOption(EpollChannelOption.TCP_KEEPINTVL, INTERVAL_SECONDS);
    config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
    config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, unacknowledgedMillis);
  }
}
