package meridian.sql.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A channel that never waits, like the JDBC driver's.
final class MemoryChannel implements Channel {
  private final ArrayDeque<byte[]> incoming = new ArrayDeque<>();
  final List<byte[]> sent = new ArrayList<>();

  /// Queues messages, each as its type and its body, with one character for each byte.
  void add(String... messages) {
    Arrays.stream(messages).forEach(message -> incoming.add(message.getBytes(ISO_8859_1)));
  }

  /// Lets a backend answer all messages, and returns the types of its answers.
  String answerAll(Backend backend) {
    sent.clear();
    while (backend.step()) {}
    return sent.stream().map(one -> Character.toString(one[0])).collect(Collectors.joining());
  }

  @Override
  public int peekType() {
    return incoming.isEmpty() ? NONE : incoming.getFirst()[0];
  }

  @Override
  public byte[] receive() {
    byte[] message = incoming.remove();
    return Arrays.copyOfRange(message, 1, message.length);
  }

  @Override
  public void send(byte[] message) {
    sent.add(message);
  }

  @Override
  public void flush() {}
}
