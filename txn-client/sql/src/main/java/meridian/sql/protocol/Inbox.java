package meridian.sql.protocol;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The messages of a client, of which those of a pipeline can be seen before their turn.
final class Inbox {
  /// It takes no further message in advance once it holds this many bytes.
  private static final int EARLY_BYTES_MAX = 256 << 10;

  private static final int MESSAGE_BYTES = 48;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Received(int type, byte[] body) {}

  private final Channel channel;
  private final ArrayDeque<Received> early = new ArrayDeque<>();
  private long earlyBytes;

  Inbox(Channel channel) {
    this.channel = channel;
  }

  /// Whether it has taken messages from the channel that have not had their turn.
  boolean hasEarly() {
    return !early.isEmpty();
  }

  /// See [Channel#peekType].
  int peekType() {
    return hasEarly() ? early.getFirst().type() : channel.peekType();
  }

  /// See [Channel#peekOwedType].
  int peekOwedType() {
    return hasEarly() ? peekType() : channel.peekOwedType();
  }

  FrontendMessage receive(ClientEncoding encoding) {
    int type = peekType();
    if (!FrontendMessage.isType(type)) {
      throw new FatalError("invalid frontend message type " + type, "08P01");
    }
    if (!hasEarly()) {
      return FrontendMessage.decode(type, channel.receive(), encoding);
    }
    byte[] body = early.remove().body();
    earlyBytes -= MESSAGE_BYTES + body.length;
    return FrontendMessage.decode(type, body, encoding);
  }

  /// Returns the next Bind messages, as far as they have arrived, are for the unnamed portal, and
  /// are each followed by its execution.
  Stream<FrontendMessage.Bind> executions(ClientEncoding encoding) {
    while (earlyBytes < EARLY_BYTES_MAX
        && channel.hasArrived()
        && "BDE".indexOf(channel.peekType()) >= 0) {
      early.add(new Received(channel.peekType(), channel.receive()));
      earlyBytes += MESSAGE_BYTES + early.getLast().body().length;
    }
    Iterator<Received> messages = early.iterator();
    return Stream.generate(() -> execution(messages, encoding))
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow);
  }

  private static Optional<FrontendMessage.Bind> execution(
      Iterator<Received> messages, ClientEncoding encoding) {
    if (!(next(messages, encoding) instanceof FrontendMessage.Bind bind
        && bind.portal().isEmpty())) {
      return Optional.empty();
    }
    FrontendMessage use = next(messages, encoding);
    if (new FrontendMessage.Describe(FrontendMessage.Target.PORTAL, "").equals(use)) {
      use = next(messages, encoding);
    }
    return use instanceof FrontendMessage.Execute execute && execute.portal().isEmpty()
        ? Optional.of(bind)
        : Optional.empty();
  }

  private static @Nullable FrontendMessage next(
      Iterator<Received> messages, ClientEncoding encoding) {
    if (!messages.hasNext()) {
      return null;
    }
    Received message = messages.next();
    try {
      return FrontendMessage.decode(message.type(), message.body(), encoding);
    } catch (SqlError malformed) {
      return null; // It fails in its turn.
    }
  }
}
