package meridian.gateway.pg;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Sends single protocol messages, and returns the answers as lines of text.
///
/// A request is a simple query, or `>` and messages between bars: `P name sql`, `B portal statement
/// values` (`b` for binary results), `D kind name`, `E portal rows`, `C kind name`, `Q sql`, `d
/// data`, `c`, `f`, `H` and `S`. A hyphen is the empty name.
final class WireClient implements AutoCloseable {
  private final Socket socket;
  private final DataInputStream in;
  private long key;

  WireClient(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(60_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  static WireClient open(TestGateway gateway) throws IOException {
    return new WireClient(new Socket(InetAddress.getLoopbackAddress(), gateway.port()));
  }

  static WireClient login(TestGateway gateway) throws IOException {
    WireClient client = open(gateway);
    assertEquals("Z I", client.startup().getLast());
    return client;
  }

  List<String> startup() throws IOException {
    write(frame(3 << 16, "user", "test", "database", "postgres", ""));
    return answers();
  }

  long key() {
    return key;
  }

  /// Sends a request, and returns the responses on one line, without row descriptions.
  String ask(String request) throws IOException {
    request(request);
    return answers().stream()
        .filter(line -> !line.startsWith("T"))
        .collect(Collectors.joining(", "));
  }

  void request(String request) throws IOException {
    if (!request.startsWith("> ")) {
      send('Q', request);
      return;
    }
    for (String message : request.substring(2).split(" \\| ", -1)) {
      List<String> words =
          Stream.of(message.split(" ", -1)).map(word -> word.equals("-") ? "" : word).toList();
      char type = message.charAt(0);
      switch (type) {
        case 'P' -> send(type, words.get(1), message.split(" ", 3)[2], (short) 0);
        case 'B', 'b' ->
            bind(
                words.get(1),
                words.get(2),
                false,
                words.stream().skip(3).map(word -> word.getBytes(UTF_8)).toList(),
                type == 'b');
        case 'D', 'C' -> send(type, words.get(1) + words.get(2));
        case 'E' -> send(type, words.get(1), Integer.parseInt(words.get(2)));
        case 'Q' -> send(type, message.substring(2));
        case 'd' -> send(type, (Object) message.substring(2).translateEscapes().getBytes(UTF_8));
        case 'f' -> send(type, "given up");
        default -> send(type);
      }
    }
  }

  void bind(
      String portal, String statement, boolean isBinary, List<byte[]> values, boolean wantsBinary)
      throws IOException {
    var fields =
        new ArrayList<Object>(List.of(portal, statement, formats(isBinary), (short) values.size()));
    values.forEach(value -> fields.addAll(List.of(value.length, value)));
    fields.add(formats(wantsBinary));
    send('B', fields.toArray());
  }

  private static byte[] formats(boolean isBinary) {
    return isBinary ? new byte[] {0, 1, 0, 1} : new byte[2];
  }

  void send(char type, Object... fields) throws IOException {
    write((byte) type, frame(fields));
  }

  void write(Object... fields) throws IOException {
    socket.getOutputStream().write(bytes(fields));
  }

  /// Encodes the fields, prefixed with their total length.
  static Object frame(Object... fields) throws IOException {
    byte[] body = bytes(fields);
    return bytes(body.length + 4, body);
  }

  private static byte[] bytes(Object... fields) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    for (Object field : fields) {
      switch (field) {
        case Byte number -> out.writeByte(number);
        case Short number -> out.writeShort(number);
        case Integer number -> out.writeInt(number);
        case Long number -> out.writeLong(number);
        case String text -> out.write((text + '\0').getBytes(UTF_8));
        default -> out.write((byte[]) field);
      }
    }
    return bytes.toByteArray();
  }

  /// The messages up to ReadyForQuery, a password request, or the end of the connection.
  List<String> answers() throws IOException {
    var lines = new ArrayList<String>();
    do {
      lines.add(answer());
    } while (!lines.getLast().matches("Z .|R 3|closed"));
    return lines;
  }

  /// Reads one message as text, with one character per byte of its values.
  String answer() throws IOException {
    try {
      char type = (char) in.readUnsignedByte();
      return type + describe(type, ByteBuffer.wrap(in.readNBytes(in.readInt() - 4)));
    } catch (EOFException | SocketException closed) {
      return "closed";
    }
  }

  private String describe(char type, ByteBuffer body) {
    var parts = new StringJoiner(" ", " ", "").setEmptyValue("");
    switch (type) {
      case 'K' -> key = body.getLong();
      case 'R', 'v' -> parts.add(Integer.toString(body.getInt()));
      case 'C' -> parts.add(string(body));
      case 'S' -> parts.add(string(body)).add(string(body));
      case 'E', 'N' ->
          parts.add(
              Stream.generate(() -> string(body))
                  .filter(field -> field.startsWith("C"))
                  .findFirst()
                  .orElseThrow()
                  .substring(1));
      case 'D', 'T', 't' ->
          IntStream.range(0, body.getShort()).forEach(_ -> parts.add(item(type, body)));
      case 'Z', 'd', 'G', 'H' -> parts.add(text(body, body.remaining()));
      default -> assertFalse(body.hasRemaining());
    }
    return parts.toString();
  }

  private static String item(char type, ByteBuffer body) {
    if (type == 'T') {
      String name = string(body);
      int at = body.position();
      body.position(at + 18);
      return name + ":" + body.getInt(at + 6) + ":" + body.getShort(at + 16);
    }
    int number = body.getInt();
    return type == 't' ? Integer.toString(number) : number < 0 ? "NULL" : text(body, number);
  }

  private static String string(ByteBuffer body) {
    var text = new StringBuilder();
    for (byte b = body.get(); b != 0; b = body.get()) {
      text.append((char) Byte.toUnsignedInt(b));
    }
    return text.toString();
  }

  private static String text(ByteBuffer body, int length) {
    var bytes = new byte[length];
    body.get(bytes);
    return new String(bytes, ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
