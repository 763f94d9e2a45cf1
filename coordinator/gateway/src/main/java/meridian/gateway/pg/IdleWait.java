package meridian.gateway.pg;

import java.io.UncheckedIOException;
import java.util.Optional;
import meridian.sql.protocol.Backend;
import meridian.sql.protocol.FatalError;

/// Waits for a client's next message. Meanwhile, other threads may use the backend, to send
/// notifications or to end a session that has lost its advisory locks.
final class IdleWait {
  private final Backend backend;
  private final MessageChannel channel;
  private boolean isWaiting;
  private boolean hasNews;
  private Optional<RuntimeException> failure = Optional.empty();

  IdleWait(Backend backend, MessageChannel channel) {
    this.backend = backend;
    this.channel = channel;
  }

  /// Returns the type of the next message.
  int await() {
    setWaiting(true);
    try {
      return channel.peekType();
    } finally {
      setWaiting(false);
    }
  }

  /// Any thread may call it.
  synchronized void announceNews() {
    hasNews = true;
    deliver();
  }

  private synchronized void setWaiting(boolean on) {
    isWaiting = on;
    deliver();
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private void deliver() {
    if (isWaiting && hasNews && failure.isEmpty()) {
      hasNews = false;
      try {
        backend.deliverNews();
      } catch (FatalError | UncheckedIOException ending) {
        failure = Optional.of(ending);
        channel.endInput();
      }
    }
  }
}
