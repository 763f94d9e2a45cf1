package meridian.gateway.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TcpKeepAliveTest {
  /// A caller that does not read stands in for a vanished one: the kernel times out both.
  @Test
  void aResponseThatCannotBeDeliveredEndsTheWaitForTheNextRequest() throws IOException {
    assumeTrue(Epoll.isAvailable());
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var caller = new Socket()) {
      TcpKeepAlive.limitUnacknowledged(listener, Duration.ofMillis(300));
      caller.setReceiveBufferSize(4 << 10);
      caller.connect(listener.getLocalSocketAddress());
      try (Socket accepted = listener.accept()) {
        accepted.setSoTimeout(30_000);
        accepted.getOutputStream().write(new byte[32 << 10]);
        var failure = assertThrows(IOException.class, accepted.getInputStream()::read);
        assertEquals(
            SocketException.class, failure.getClass(), "the read's own timeout has passed");
      }
    }
  }
}
