package meridian.history;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Appends events to a file as they end. For any number of threads at once; each line is whole, and
/// is with the operating system before `record` returns, so that a killed process loses none.
public final class Recorder implements AutoCloseable {
  private final IntSupplier sessions;
  private final Consumer<Event> sink;
  private final Closeable resource;

  private Recorder(IntSupplier sessions, Consumer<Event> sink, Closeable resource) {
    this.sessions = sessions;
    this.sink = sink;
    this.resource = resource;
  }

  /// Passes events to a consumer instead of a file. Both arguments must be thread-safe.
  ///
  /// @param sessions supplies unique session numbers
  public static Recorder forwarding(IntSupplier sessions, Consumer<Event> sink) {
    return new Recorder(sessions, sink, () -> {});
  }

  /// Appends to a file, which is made if it is not there.
  ///
  /// @throws UncheckedIOException if it cannot be written
  public static Recorder to(Path file) {
    return to(file, 0);
  }

  /// The same for one of several processes whose files will be put together.
  ///
  /// @param firstSession above all that the other processes use
  public static Recorder to(Path file, int firstSession) {
    try {
      var out = new HistoryFile(file);
      return new Recorder(new AtomicInteger(firstSession)::getAndIncrement, out::append, out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot record to " + file + ": " + e.getMessage(), e);
    }
  }

  /// A number that no other session of this recorder has.
  public int newSession() {
    return sessions.getAsInt();
  }

  /// Writes an event down. Those of one session must come in its order.
  ///
  /// @throws UncheckedIOException if it cannot be written: what follows would be a history with
  ///   holes
  public void record(Event event) {
    sink.accept(event);
  }

  /// What times in events are of: this machine's monotonic clock, in microseconds.
  public static long nowMicros() {
    return System.nanoTime() / 1_000;
  }

  @Override
  public void close() {
    try {
      resource.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
