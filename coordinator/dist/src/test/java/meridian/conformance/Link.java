package meridian.conformance;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/// Forwards connections to a gateway, whose port changes when it restarts, and loses data on
/// demand.
final class Link implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
  private final CompletableFuture<Void> acceptor;

  volatile int targetPort;

  /// The probability that a connection breaks instead of delivering a piece of a response.
  volatile double responseLoss;

  /// Whether data vanishes in both directions, without an error.
  volatile boolean isSilent;

  Link(int targetPort) throws IOException {
    this.targetPort = targetPort;
    acceptor =
        Tasks.start(
            "link",
            () -> {
              while (!listener.isClosed()) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> forward(client));
              }
            });
  }

  String address() {
    return "https://localhost:" + listener.getLocalPort();
  }

  private void forward(Socket client) {
    try (client;
        var gateway = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
      Thread.startVirtualThread(() -> copy(client, gateway, false));
      copy(gateway, client, true);
    } catch (IOException gatewayIsDown) {
      // The client sees its connection close.
    }
  }

  private void copy(Socket from, Socket to, boolean isResponse) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        to) {
      to.setTcpNoDelay(true);
      while (!acceptor.isDone()) {
        int length = from.getInputStream().read(buffer);
        if (length < 0 || (isResponse && ThreadLocalRandom.current().nextDouble() < responseLoss)) {
          return;
        }
        if (!isSilent) {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException closed) {
      // Both sides see their connections close.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
