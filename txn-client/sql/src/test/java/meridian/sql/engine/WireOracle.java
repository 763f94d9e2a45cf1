package meridian.sql.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.sql.postgres.Postgres;

/// A connection to PostgreSQL that sends any text as it is. Its JDBC driver would split the text,
/// and hang up when a statement changes `DateStyle` or the encoding.
final class WireOracle implements AutoCloseable {
  private static final int PROTOCOL_VERSION = 3 << 16;
  private static final int FIRST_USER_OID = 16_384;

  /// An array type is named after its elements, as [Outcome#column] does it.
  private static final String TYPE_NAME =
      "SELECT coalesce(('_' || e.typname)::name, t.typname) FROM pg_catalog.pg_type t LEFT JOIN pg_catalog.pg_type e ON e.typarray = t.oid WHERE t.oid = ";

  private record Column(String name, int type, int modifier) {}

  private final Socket socket;
  private final DataInputStream in;
  private final Map<Integer, String> builtInTypes = new HashMap<>();

  /// @param server one that asks for a password in clear text
  WireOracle(Postgres server, String database) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    byte[] parameters =
        "user\0test\0database\0%s\0TimeZone\0UTC\0statement_timeout\0%s\0\0"
            .formatted(database, "30s")
            .getBytes(UTF_8);
    int length = 2 * Integer.BYTES + parameters.length;
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(length)
                .putInt(length)
                .putInt(PROTOCOL_VERSION)
                .put(parameters)
                .array());
    send('p', server.password() + '\0');
    var _ = answer("");
  }

  /// @param input the data for `COPY FROM STDIN`. That of `COPY TO STDOUT` is returned as rows.
  Outcome run(String sql, String input) {
    try {
      send('Q', sql + '\0');
      return answer(input);
    } catch (IOException lost) {
      throw new UncheckedIOException(sql, lost);
    }
  }

  private Outcome answer(String input) throws IOException {
    var columns = new ArrayList<Column>();
    var rows = new ArrayList<String>();
    var output = new ByteArrayOutputStream();
    Outcome outcome = Outcome.ofCount(0);
    boolean hasRows = false;
    for (int kind = 0; kind != 'Z'; ) {
      kind = in.readByte();
      ByteBuffer body = ByteBuffer.wrap(in.readNBytes(in.readInt() - Integer.BYTES));
      switch (kind) {
        case 'T' -> {
          hasRows = true;
          for (int left = body.getShort(); left > 0; left--) {
            String name = string(body);
            int at = body.position();
            columns.add(new Column(name, body.getInt(at + 6), body.getInt(at + 12)));
            body.position(at + 18);
          }
        }
        case 'D' -> rows.add(row(body));
        case 'G' -> {
          send('d', input);
          send('c', "");
        }
        case 'd' -> output.writeBytes(body.array());
        case 'C' ->
            outcome = Outcome.ofCount(Long.parseLong("0" + string(body).replaceAll(".*\\D", "")));
        case 'E' -> outcome = error(body);
        default -> {}
      }
    }
    if (outcome.isError()) {
      return outcome;
    }
    return hasRows
        ? Outcome.of(
            columns.stream()
                .map(one -> Outcome.column(one.name(), typeName(one.type()), one.modifier())),
            rows)
        : outcome.withCopied(output.toByteArray());
  }

  private String typeName(int oid) {
    if (oid == 19) {
      return "name"; // The type of the answer below.
    }
    String name = builtInTypes.get(oid);
    if (name == null) {
      name = String.join("", run(TYPE_NAME + oid, "").rows());
      if (oid < FIRST_USER_OID) {
        builtInTypes.put(oid, name);
      }
    }
    return name;
  }

  private static String row(ByteBuffer body) {
    List<String> values = new ArrayList<>();
    for (int left = body.getShort(); left > 0; left--) {
      int length = body.getInt();
      values.add(length < 0 ? null : UTF_8.decode(body.slice(body.position(), length)).toString());
      body.position(body.position() + Math.max(0, length));
    }
    return Outcome.row(values.stream());
  }

  private static Outcome error(ByteBuffer body) {
    var fields = new HashMap<Character, String>();
    for (byte code = body.get(); code != 0; code = body.get()) {
      fields.put((char) code, string(body));
    }
    return Outcome.error(fields.getOrDefault('C', ""), fields.getOrDefault('M', ""));
  }

  private static String string(ByteBuffer body) {
    int start = body.position();
    int length = 0;
    while (body.get() != 0) {
      length++;
    }
    return UTF_8.decode(body.slice(start, length)).toString();
  }

  private void send(char kind, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    int length = Integer.BYTES + bytes.length;
    socket
        .getOutputStream()
        .write(ByteBuffer.allocate(1 + length).put((byte) kind).putInt(length).put(bytes).array());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
