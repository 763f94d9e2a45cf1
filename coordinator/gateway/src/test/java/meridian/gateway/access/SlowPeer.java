package meridian.gateway.access;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/// Transfers bytes steadily, at 256 KiB per second.
public final class SlowPeer {
  private static final int STEP_BYTES = 8 << 10;
  private static final long PAUSE_MILLIS = 1_000 / 32;

  private SlowPeer() {}

  public static Socket connect(int port) throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(64 << 10);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return socket;
  }

  public static void write(Socket socket, byte[] bytes) throws IOException, InterruptedException {
    for (int done = 0; done < bytes.length; done += STEP_BYTES) {
      socket.getOutputStream().write(bytes, done, Math.min(STEP_BYTES, bytes.length - done));
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  /// Reads and discards bytes, and fails if the stream ends first.
  public static void read(Socket socket, int bytes) throws IOException, InterruptedException {
    for (int done = 0; done < bytes; done += STEP_BYTES) {
      socket.getInputStream().skipNBytes(Math.min(STEP_BYTES, bytes - done));
      Thread.sleep(PAUSE_MILLIS);
    }
  }
}
