package meridian.gateway.access;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import jdk.net.ExtendedSocketOptions;
import meridian.runtime.grpc.SendProgress;

/// Makes the kernel close the connection of a caller whose host has vanished, within a minute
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

  // The levels and options of Linux.
  private static final int SOL_SOCKET = 1;
  private static final int SO_ACCEPTCONN = 30;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_USER_TIMEOUT = 18;
  private static final int TCP_NOTSENT_LOWAT = 25;

  private TcpKeepAlive() {}

  /// Limits how long sent data may wait for a caller, and [how much may wait][SendProgress], on all
  /// connections that a listener accepts from now on. Does nothing without Linux's native
  /// transport.
  ///
  /// The JDK offers neither these options nor a socket's descriptor. Connections inherit them, so
  /// it suffices to find the listener among the descriptors of this process.
  public static void limitUnacknowledged(ServerSocket listener, Duration limit) {
    if (!Epoll.isAvailable()) {
      return;
    }
    for (String name :
        Objects.requireNonNullElse(new File("/proc/self/fd").list(), new String[0])) {
      try {
        var socket = new io.netty.channel.unix.Socket(Integer.parseInt(name));
        InetSocketAddress address = socket.localAddress();
        if (address != null
            && socket.getIntOpt(SOL_SOCKET, SO_ACCEPTCONN) == 1
            && address.getPort() == listener.getLocalPort()) {
          socket.setIntOpt(IPPROTO_TCP, TCP_USER_TIMEOUT, Math.toIntExact(limit.toMillis()));
          socket.setIntOpt(IPPROTO_TCP, TCP_NOTSENT_LOWAT, SendProgress.UNSENT_BYTES_MAX);
        }
      } catch (IOException | ChannelException notTcp) {
        // Most descriptors are files, and some have been closed meanwhile.
      }
    }
  }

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
