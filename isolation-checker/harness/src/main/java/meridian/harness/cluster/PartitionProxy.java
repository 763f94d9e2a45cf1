package meridian.harness.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// A TCP proxy for all traffic between local servers, used to partition them. During a partition,
/// data is held back and arrives after healing, as on a network that temporarily drops packets.
///
/// Servers address each other as `localhost` and a port, because a joining server may use that name
/// without TLS. Each server resolves `localhost` differently: the server in address slot S gets
/// 127.0.S.1. On that address, the server listens on its own port and the proxy listens on the
/// other servers' ports, so the proxy knows both ends of every connection. Linux provides these
/// loopback addresses by default; on other systems they must be configured first.
final class PartitionProxy implements AutoCloseable {
  /// The host name of every server.
  static final String HOST = "localhost";

  private static final int BUFFER_BYTES = 1 << 16;
  private static final int BACKLOG = 50;

  private final List<Integer> ports;
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();
  private final Set<Integer> isolated = new TreeSet<>();
  private boolean isClosed;

  /// @param ports the servers' ports, in slot order
  private PartitionProxy(List<Integer> ports) {
    this.ports = ports;
  }

  /// Starts a listener for each ordered pair of servers.
  ///
  /// @throws IOException if the machine lacks the loopback addresses
  static PartitionProxy open(List<Integer> ports) throws IOException {
    PartitionProxy links = new PartitionProxy(List.copyOf(ports));
    try {
      for (int from = 1; from <= ports.size(); from++) {
        for (int to = 1; to <= ports.size(); to++) {
          if (from != to) {
            links.open(from, to);
          }
        }
      }
      return links;
    } catch (IOException failure) {
      links.close();
      throw failure;
    }
  }

  private void open(int from, int to) throws IOException {
    InetAddress address = InetAddress.getByName(address(from));
    ServerSocket door = new ServerSocket(ports.get(to - 1), BACKLOG, address);
    listeners.add(door);
    Thread.ofVirtual().start(() -> accept(door, from, to));
  }

  /// Returns the loopback address on which a server listens, given its 1-based address slot.
  static String address(int slot) {
    return "127.0." + slot + ".1";
  }

  /// Returns the contents of a server's hosts file, which maps `localhost` to the server's own
  /// loopback address.
  static String hosts(int slot) {
    return address(slot) + " " + HOST + "\n";
  }

  /// Cuts a server off from all others.
  synchronized void cut(int node) {
    isolated.add(node);
  }

  /// Heals all partitions.
  synchronized void heal() {
    isolated.clear();
    notifyAll();
  }

  private synchronized boolean awaitHealed(int from, int to) throws InterruptedException {
    while (!isClosed && (isolated.contains(from) || isolated.contains(to))) {
      wait();
    }
    return !isClosed;
  }

  private void accept(ServerSocket door, int from, int to) {
    try (door) {
      while (true) {
        Socket near = door.accept();
        Thread.ofVirtual().start(() -> connect(near, from, to));
      }
    } catch (IOException closed) {
      // The proxy was closed.
    }
  }

  private void connect(Socket near, int from, int to) {
    try (near;
        Socket far = new Socket()) {
      if (!keep(near) || !keep(far) || !awaitHealed(from, to)) {
        return;
      }
      far.connect(new InetSocketAddress(address(to), ports.get(to - 1)));
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      Thread back = Thread.ofVirtual().start(() -> forward(far, near, from, to));
      forward(near, far, from, to);
      back.join();
    } catch (IOException nobodyThere) {
      // The destination is down. The caller sees its connection close.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean keep(Socket socket) {
    sockets.removeIf(Socket::isClosed);
    sockets.add(socket);
    return !isClosed;
  }

  /// Forwards bytes in one direction until either socket closes, then closes both.
  private void forward(Socket source, Socket sink, int from, int to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (source;
        sink;
        InputStream in = source.getInputStream();
        OutputStream out = sink.getOutputStream()) {
      int count = in.read(buffer);
      while (count >= 0 && awaitHealed(from, to)) {
        out.write(buffer, 0, count);
        count = in.read(buffer);
      }
    } catch (IOException closed) {
      // A server or the proxy closed the connection.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    List<Closeable> open = new ArrayList<>(listeners);
    synchronized (this) {
      isClosed = true;
      notifyAll();
      open.addAll(sockets);
    }
    for (Closeable each : open) {
      try {
        each.close();
      } catch (IOException isNoMore) {
        // Unsent data does not matter at shutdown.
      }
    }
  }
}
