package meridian.runtime.grpc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// A TCP proxy in front of a node that can simulate a frozen host: the kernel's buffers fill, and
/// then no more data is accepted.
final class Relay implements AutoCloseable {
  /// The socket buffer size. It is fixed so that the kernel cannot keep enlarging it; a much
  /// smaller one would be slow.
  private static final int BUFFER_BYTES = 1024 * 1024;

  private static final int PACKET_BYTES = 1_500;

  private final ServerSocket front;
  private final int port;
  private final ReentrantReadWriteLock moving = new ReentrantReadWriteLock();

  private final Queue<Socket> callers = new ConcurrentLinkedQueue<>();

  private final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();
  private final Set<Socket> largeSenders = ConcurrentHashMap.newKeySet();
  private volatile int bytesPerMillisecond = Integer.MAX_VALUE;

  /// @param port the port to which connections are forwarded
  Relay(int port) throws IOException {
    this.port = port;
    this.front = new ServerSocket();
    front.setReceiveBufferSize(BUFFER_BYTES);
    front.bind(new InetSocketAddress(InetAddress.getByName(Nodes.HOST), 0));
    Thread.ofVirtual().start(this::accept);
  }

  /// Returns the port on which the proxy listens.
  int port() {
    return front.getLocalPort();
  }

  /// Stops forwarding. The same thread must resume it.
  void freeze() {
    moving.writeLock().lock();
  }

  /// Limits the rate of each direction from now on.
  void throttle(int newBytesPerMillisecond) {
    bytesPerMillisecond = newBytesPerMillisecond;
  }

  void goOn() {
    moving.writeLock().unlock();
  }

  /// Drops the data of the connections that are open, without an error.
  void forget() {
    forgotten.addAll(callers);
  }

  boolean isForgotten(Socket socket) {
    return forgotten.contains(socket);
  }

  int connectionsAccepted() {
    return callers.size();
  }

  long connectionsOpen() {
    return callers.stream().filter(caller -> !caller.isClosed()).count();
  }

  /// The sockets that have sent more than a packet at once. The caller may clear the set.
  Set<Socket> largeSenders() {
    return largeSenders;
  }

  /// Breaks the connections that are open.
  void reset() throws IOException {
    for (Socket caller : callers) {
      caller.close();
    }
  }

  private void accept() {
    try {
      while (true) {
        Socket caller = front.accept();
        callers.add(caller);
        Socket called = new Socket();
        called.setReceiveBufferSize(BUFFER_BYTES);
        called.connect(new InetSocketAddress(Nodes.HOST, port));
        Thread.ofVirtual().start(() -> pass(caller, called));
        Thread.ofVirtual().start(() -> pass(called, caller));
      }
    } catch (IOException closed) {
      // The proxy was closed.
    }
  }

  private void pass(Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (from;
        to) {
      for (int size = 0; size >= 0; size = read(from, buffer)) {
        if (size > PACKET_BYTES) {
          largeSenders.add(from);
        }
        moving.readLock().lock();
        try {
          if (!forgotten.contains(from) && !forgotten.contains(to)) {
            to.getOutputStream().write(buffer, 0, size);
          }
        } finally {
          moving.readLock().unlock();
        }
      }
    } catch (IOException closed) {
      // One socket was closed, and the try block closes the other.
    }
  }

  private int read(Socket from, byte[] buffer) throws IOException {
    int rate = bytesPerMillisecond;
    if (rate < buffer.length) {
      LockSupport.parkNanos(1_000_000);
    }
    return from.getInputStream().read(buffer, 0, Math.min(rate, buffer.length));
  }

  @Override
  public void close() throws IOException {
    front.close();
  }
}
