package meridian.jdbc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.sql.copy.ClientEncoding;
import meridian.sql.engine.session.Session;
import meridian.sql.protocol.Backend;
import meridian.sql.protocol.FatalError;
import meridian.sql.protocol.FrontendMessage;
import meridian.sql.protocol.StartupPacket;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Runs a [Backend] on the thread that waits for its answer.
///
/// Requests are only queued while pgjdbc writes them, because a statement commits on its own only
/// if the backend sees the Sync behind it.
final class EmbeddedBackend {
  private final MemoryChannel channel = new MemoryChannel();
  private final Database database;
  private final Runnable whenClosed;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /// Held while the backend works, because a pool may close the connection from another thread.
  private final ReentrantLock lock = new ReentrantLock();

  private volatile @Nullable Backend backend;
  private Optional<SqlError> refusal = Optional.empty();

  EmbeddedBackend(Database database, Runnable whenClosed) {
    this.database = database;
    this.whenClosed = whenClosed;
  }

  void write(byte[] bytes, int offset, int length) throws IOException {
    lock.lock();
    try {
      channel.write(ByteBuffer.wrap(bytes, offset, length));
      // The data of COPY is not answered, and would pile up.
      while (channel.peekType() == 'd' && step()) {}
    } finally {
      lock.unlock();
    }
  }

  /// Returns the number of bytes, or -1 if the backend has nothing to say.
  int read(byte[] bytes, int offset, int length) throws IOException {
    lock.lock();
    try {
      while (!channel.hasReplies()) {
        if (!step()) {
          return -1;
        }
      }
      ByteBuffer to = ByteBuffer.wrap(bytes, offset, length);
      channel.read(to);
      return to.position() - offset;
    } finally {
      lock.unlock();
    }
  }

  private boolean step() throws IOException {
    if (isClosed()) {
      return false;
    }
    try {
      if (backend == null) {
        var startup = (StartupPacket.Startup) StartupPacket.decode(channel.receive());
        var parameters = new LinkedHashMap<>(startup.parameters());
        // pgjdbc passes on the JVM's zone, which may have a name that only Java knows, such as JST.
        parameters.computeIfPresent(
            "TimeZone", (_, zone) -> ZoneId.SHORT_IDS.getOrDefault(zone, zone));
        backend =
            Backend.start(
                database, parameters, Backend.Options.standard().withHeldPortals(), channel);
        return true;
      }
      if (backend.step()) {
        return true;
      }
      backend.deliverNews();
      return channel.hasReplies();
    } catch (SqlError refused) {
      refusal = Optional.of(refused);
      throw new IOException(refused);
    } catch (FatalError fatal) {
      channel.send(fatal.report().encode(ClientEncoding.UTF8));
      close();
      return true;
    }
  }

  Session session() {
    return Objects.requireNonNull(backend).session();
  }

  /// See [Backend#expectBatch].
  void expectBatch(Supplier<Stream<FrontendMessage.Bind>> later) {
    Objects.requireNonNull(backend).expectBatch(later);
  }

  void endBatch() {
    lock.lock();
    try {
      Objects.requireNonNull(backend).endBatch();
    } finally {
      lock.unlock();
    }
  }

  /// @param limit for each statement from now on, or zero for none
  void setTimeLimit(Duration limit) {
    session().setClientTimeout(limit);
  }

  /// Returns the error that the backend has reported last, or why it could not start.
  Optional<SqlError> lastError() {
    return backend == null ? refusal : backend.lastError();
  }

  void cancel() {
    if (backend != null) {
      backend.cancel();
    }
  }

  boolean isClosed() {
    return isClosed.get();
  }

  void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    cancel();
    lock.lock();
    try {
      if (backend != null) {
        backend.close();
      }
    } finally {
      lock.unlock();
      whenClosed.run();
    }
  }
}
