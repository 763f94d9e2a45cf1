package meridian.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import javax.net.SocketFactory;

/// What pgjdbc takes for a socket. It opens no file descriptor, and leads to an [EmbeddedBackend].
final class MemorySocket extends Socket {
  private static final ScopedValue<EmbeddedBackend> OFFERED = ScopedValue.newInstance();

  private final EmbeddedBackend backend;
  private volatile int timeoutMillis;

  private MemorySocket(EmbeddedBackend backend) throws SocketException {
    super((SocketImpl) null);
    this.backend = backend;
  }

  /// Makes the [Factory] lead to a backend while pgjdbc connects.
  static <T> T offer(EmbeddedBackend backend, ScopedValue.CallableOp<T, SQLException> connect)
      throws SQLException {
    return ScopedValue.where(OFFERED, backend).call(connect);
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] to, int offset, int length) throws IOException {
        int count = backend.read(to, offset, length);
        // No answer can arrive later. With a timeout, pgjdbc only checks for notifications.
        if (count < 0 && timeoutMillis > 0 && !backend.isClosed()) {
          throw new SocketTimeoutException();
        }
        return count;
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] from, int offset, int length) throws IOException {
        backend.write(from, offset, length);
      }
    };
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public boolean isClosed() {
    return backend.isClosed();
  }

  @Override
  public void close() {
    backend.close();
  }

  @Override
  public int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public int getSendBufferSize() {
    return 0;
  }

  @Override
  public int getReceiveBufferSize() {
    return 0;
  }

  @Override
  public void setKeepAlive(boolean on) {}

  @Override
  public void setTcpNoDelay(boolean on) {}

  /// pgjdbc instantiates this class by its name.
  public static final class Factory extends SocketFactory {
    public Factory() {}

    @Override
    public Socket createSocket() throws SocketException {
      if (!OFFERED.isBound()) {
        throw new SocketException("a connection in memory has only one socket");
      }
      return new MemorySocket(OFFERED.get());
    }

    @Override
    public Socket createSocket(String host, int port) throws SocketException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws SocketException {
      return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
        throws SocketException {
      return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
        throws SocketException {
      return createSocket();
    }
  }
}
