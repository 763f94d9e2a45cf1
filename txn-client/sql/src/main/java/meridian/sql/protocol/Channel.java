package meridian.sql.protocol;

/// Carries the messages between a [Backend] and its client. Any exception ends the connection.
public interface Channel {
  int NONE = -1;

  /// Returns the type of the client's next message, or [#NONE]. A socket waits for one, and has
  /// none only at its end. A channel in memory returns at once.
  int peekType();

  /// Like [#peekType], for a message that the client owes, such as the next one of a COPY.
  default int peekOwedType() {
    return peekType();
  }

  /// Whether [#peekType] would find a message without waiting.
  default boolean hasArrived() {
    return peekType() != NONE;
  }

  /// Takes the next message, and returns its bytes after the type and the length.
  byte[] receive();

  /// Sends a whole message, possibly only at the next [#flush].
  void send(byte[] message);

  void flush();
}
