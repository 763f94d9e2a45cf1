package meridian.gateway.pg;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.access.MessageBudget;
import meridian.gateway.access.TcpKeepAlive;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.protocol.BackendMessage;
import meridian.sql.protocol.Channel;
import meridian.sql.protocol.FatalError;
import meridian.sql.protocol.FrontendMessage;
import meridian.sql.protocol.StartupPacket;

/// Reads and writes the PostgreSQL messages of one socket. I/O errors are unchecked, because they
/// always end the connection.
final class MessageChannel implements Channel, AutoCloseable {
  /// The size limit of a message before login.
  private static final int LOGIN_BYTES_MAX = 10_000;

  /// The limit for a stalled client applies to each chunk, so a slow one can transfer any message.
  private static final int CHUNK_BYTES = 8 << 10;

  /// The first byte of a TLS handshake. No valid length of a startup packet begins with it.
  private static final int TLS_HANDSHAKE = 0x16;

  private static final String ALPN_PROTOCOL = "postgresql";

  private final Socket socket;
  private final Duration stallMax;
  private final MessageBudget.Reservation memory;
  private final Deadline transfer = new Deadline();
  private DataInputStream in;
  private OutputStream out;

  private interface Transfer<T> {
    T run() throws IOException;
  }

  MessageChannel(Socket socket, MessageBudget budget, Duration stallMax) throws IOException {
    this.socket = socket;
    this.stallMax = stallMax;
    this.memory = budget.reserve();
    socket.setTcpNoDelay(true);
    TcpKeepAlive.enable(socket);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new BufferedOutputStream(socket.getOutputStream());
  }

  String address() {
    return socket.getInetAddress().getHostAddress();
  }

  StartupPacket opening() {
    return StartupPacket.decode(body(LOGIN_BYTES_MAX));
  }

  void declineEncryption() {
    send(new byte[] {'N'});
    flush();
  }

  CallerCredentials startTls(SSLContext context) throws IOException {
    if (in.available() > 0) { // a man in the middle may have injected these bytes
      throw new FatalError("received unencrypted data after the SSL request", "08P01");
    }
    send(new byte[] {'S'});
    flush();
    return handshake((SSLSocket) context.getSocketFactory().createSocket(socket, null, true));
  }

  /// Whether the client omits the SSL request, as with `sslnegotiation=direct`.
  boolean opensWithTls() {
    return timed(this::peek) == TLS_HANDSHAKE;
  }

  /// Requires ALPN, as PostgreSQL does, so that no client of another protocol can be diverted here.
  CallerCredentials acceptDirectTls(SSLContext context) throws IOException {
    var buffered = new ByteArrayInputStream(in.readNBytes(in.available()));
    var secure = (SSLSocket) context.getSocketFactory().createSocket(socket, buffered, true);
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {ALPN_PROTOCOL});
    secure.setSSLParameters(parameters);
    CallerCredentials caller = handshake(secure);
    if (!ALPN_PROTOCOL.equals(secure.getApplicationProtocol())) {
      throw new FatalError(
          "a direct TLS connection requires the ALPN protocol " + ALPN_PROTOCOL, "08P01");
    }
    return caller;
  }

  private CallerCredentials handshake(SSLSocket secure) throws IOException {
    secure.setWantClientAuth(true);
    secure.startHandshake();
    in = new DataInputStream(new BufferedInputStream(secure.getInputStream()));
    out = new BufferedOutputStream(secure.getOutputStream());
    return CallerCredentials.of(secure.getSession());
  }

  @Override
  public int peekType() {
    memory.close();
    return peek();
  }

  @Override
  public int peekOwedType() {
    return timed(this::peekType);
  }

  @Override
  public boolean hasArrived() {
    return timed(in::available) > 0;
  }

  private int peek() {
    try {
      in.mark(1);
      int type = in.read();
      in.reset();
      return type;
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  FrontendMessage receiveBeforeLogin() {
    int type = timed(in::readUnsignedByte);
    return FrontendMessage.decode(type, body(LOGIN_BYTES_MAX), ClientEncoding.UTF8);
  }

  @Override
  public byte[] receive() {
    timed(in::readUnsignedByte);
    return body(MessageBudget.MESSAGE_BYTES_MAX);
  }

  private byte[] body(int bytesMax) {
    memory.close();
    int length = timed(in::readInt);
    if (length < 4 || length > bytesMax) {
      throw new FatalError(
          "invalid message length %d: the limit is %d bytes".formatted(length, bytesMax), "08P01");
    }
    // The array grows with the bytes that have arrived, since the length may be a lie.
    var body = new byte[Math.min(length - 4, CHUNK_BYTES)];
    for (int done = 0; done < length - 4; done += CHUNK_BYTES) {
      int count = Math.min(length - 4 - done, CHUNK_BYTES);
      if (done + count > body.length) {
        body = Arrays.copyOf(body, (int) Math.min(length - 4, 2L * body.length));
      }
      readFully(body, done, count);
      if (!memory.grow(count)) {
        throw new FatalError(
            "the gateway has no memory for more large messages: try again, or increase its heap",
            "08P01");
      }
    }
    return body;
  }

  private void readFully(byte[] bytes, int offset, int count) {
    timed(
        () -> {
          in.readFully(bytes, offset, count);
          return true;
        });
  }

  /// Sends a message from outside the session, which does not know the client's encoding.
  void send(BackendMessage message) {
    send(message.encode(ClientEncoding.UTF8));
  }

  @Override
  public void send(byte[] bytes) {
    for (int done = 0; done < bytes.length; done += CHUNK_BYTES) {
      write(bytes, done, Math.min(bytes.length - done, CHUNK_BYTES));
    }
  }

  private void write(byte[] bytes, int offset, int count) {
    timed(
        () -> {
          out.write(bytes, offset, count);
          return true;
        });
  }

  @Override
  public void flush() {
    timed(
        () -> {
          out.flush();
          return true;
        });
  }

  private <T> T timed(Transfer<T> io) {
    transfer.start(stallMax);
    try {
      return io.run();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    } finally {
      transfer.clear();
    }
  }

  // --- for any thread ---

  boolean isTransferring() {
    return transfer.isSet();
  }

  boolean isStalled() {
    return transfer.hasPassed();
  }

  /// Ends a wait for the next message.
  void endInput() {
    try {
      socket.shutdownInput();
    } catch (IOException alreadyEnded) {
      // The reading thread still sees the end of the stream.
    }
  }

  /// Closes the underlying TCP socket; unlike closing the TLS socket, this cannot block.
  @Override
  public void close() {
    memory.close();
    try {
      socket.close();
    } catch (IOException alreadyBroken) {
      // Nothing is left to release.
    }
  }
}
