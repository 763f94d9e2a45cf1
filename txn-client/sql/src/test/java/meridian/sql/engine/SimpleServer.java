package meridian.sql.engine;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.session.Portal;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.Source;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.SqlError;

/// Serves sessions through PostgreSQL's simple query protocol on loopback, one connection at a
/// time, so that real clients can query the engine's catalogs.
final class SimpleServer implements AutoCloseable {
  private static final int PROTOCOL_VERSION = 3 << 16;

  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Supplier<Client> clients;
  private final Thread thread;

  SimpleServer(Supplier<Client> clients) throws IOException {
    this.clients = clients;
    this.thread = Thread.ofPlatform().daemon().start(this::serve);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void serve() {
    while (!listener.isClosed()) {
      try (Socket socket = listener.accept();
          Client client = clients.get()) {
        socket.setTcpNoDelay(true);
        new Connection(socket, client.session).run();
      } catch (IOException ended) {
        // The client or the test has closed its socket.
      }
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    thread.interrupt();
  }

  private static final class Connection {
    private final DataInputStream in;
    private final DataOutputStream out;
    private final Session session;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream body = new DataOutputStream(bytes);

    Connection(Socket socket, Session session) throws IOException {
      this.in = new DataInputStream(socket.getInputStream());
      this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
      this.session = session;
    }

    void run() throws IOException {
      // Any other first message asks for encryption.
      while (ByteBuffer.wrap(payload()).getInt() != PROTOCOL_VERSION) {
        out.write('N');
        out.flush();
      }
      body.writeInt(0);
      send('R');
      for (String name :
          List.of(
              "server_version",
              "client_encoding",
              "standard_conforming_strings",
              "integer_datetimes",
              "DateStyle")) {
        strings(name, session.context().setting(name.toLowerCase(Locale.ROOT)).orElseThrow());
        send('S');
      }
      for (ready(); in.read() == 'Q'; ready()) {
        String text = new String(payload(), StandardCharsets.UTF_8).replace("\0", "");
        try {
          for (Source statement : Source.split(text)) {
            answer(statement.text());
          }
        } catch (RuntimeException failed) {
          bytes.reset();
          strings(
              "SERROR",
              "C" + (failed instanceof SqlError error ? error.state() : "XX000"),
              "M" + failed + " in " + text,
              "");
          send('E');
        }
      }
    }

    private void answer(String sql) throws IOException {
      try (Portal portal = session.execute(sql)) {
        StatementResult result = portal.result();
        if (result.fields().isPresent()) {
          rows(result.fields().get(), result.rows());
        }
        strings(result.command());
        send('C');
      }
    }

    private void rows(List<Field> fields, Batches rows) throws IOException {
      body.writeShort(fields.size());
      for (Field field : fields) {
        strings(field.name());
        body.write(
            ByteBuffer.allocate(18)
                .putInt(6, field.type().base().oid())
                .putShort(10, (short) -1)
                .putInt(12, field.modifier())
                .array());
      }
      send('T');
      for (var one = rows.next(1); !one.isEmpty(); one = rows.next(1)) {
        body.writeShort(fields.size());
        for (int i = 0; i < fields.size(); i++) {
          Object value = one.getFirst()[i];
          byte[] text =
              value == null
                  ? new byte[0]
                  : fields
                      .get(i)
                      .type()
                      .erased()
                      .format(value, session.context())
                      .getBytes(StandardCharsets.UTF_8);
          body.writeInt(value == null ? -1 : text.length);
          body.write(text);
        }
        send('D');
      }
    }

    private byte[] payload() throws IOException {
      return in.readNBytes(in.readInt() - Integer.BYTES);
    }

    private void strings(String... texts) throws IOException {
      for (String text : texts) {
        body.write((text + '\0').getBytes(StandardCharsets.UTF_8));
      }
    }

    private void ready() throws IOException {
      body.write(session.status() == Session.Status.IDLE ? 'I' : 'T');
      send('Z');
      out.flush();
    }

    private void send(char kind) throws IOException {
      out.write(kind);
      out.writeInt(Integer.BYTES + bytes.size());
      bytes.writeTo(out);
      bytes.reset();
    }
  }
}
