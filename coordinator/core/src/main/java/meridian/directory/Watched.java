package meridian.directory;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.Key;

/// A [Watch] with a thread that looks for changes twice per second.
///
/// @param <T> immutable
public final class Watched<T> implements AutoCloseable {
  /// How it is kept.
  public interface Rows<T> {
    /// @param changes how many there have been
    T read(ReadTransaction tx, long changes);

    /// Only `change` needs it. Whoever writes rows in another way adds to the counter with them.
    default void write(Transaction tx, T before, T after) {
      throw new UnsupportedOperationException("these rows are only watched");
    }
  }

  /// A change, which may be refused.
  public interface Change<T, E extends Exception> {
    T apply(T before) throws E;
  }

  private static final System.Logger LOG = System.getLogger("meridian.directory");

  private final Key counter;
  private final Watch<T> watch;
  private final Supplier<Database> directory;
  private final BooleanSupplier isUsed;
  private final Consumer<T> listener;
  private final Thread thread;
  private volatile boolean isClosed;

  /// @param counter of changes
  /// @param directory connects to the directory's keys
  /// @param isUsed whether there can be any rows
  /// @param listener told in the watching thread at every look, whether something has changed or
  ///   not
  public Watched(
      Key counter,
      Rows<T> rows,
      Supplier<Database> directory,
      BooleanSupplier isUsed,
      Consumer<T> listener) {
    this.counter = counter;
    this.watch = new Watch<>(counter, rows, directory, System::nanoTime);
    this.directory = directory;
    this.isUsed = isUsed;
    this.listener = listener;
    this.thread = Thread.ofVirtual().name("meridian-watch-" + counter).unstarted(this::watch);
  }

  public void start() {
    thread.start();
  }

  /// What this node saw last, if it has heard from the directory since it started.
  public Optional<T> current() {
    return watch.current();
  }

  /// How long ago the directory confirmed `current`.
  public Optional<Duration> sinceHeard() {
    return watch.sinceHeard();
  }

  /// Changes it, and returns what it is then. That has effect here at once, elsewhere a little
  /// later.
  ///
  /// @throws E if the change is refused; then nothing has changed
  /// @throws MeridianException if the directory cannot be reached
  public <E extends Exception> T change(Change<T, E> change) throws E {
    return watch.change(change);
  }

  /// Asks the directory now.
  public T look() {
    return watch.look();
  }

  private void watch() {
    while (!isClosed) {
      try {
        if (isUsed.getAsBoolean()) {
          listener.accept(look());
        }
      } catch (MeridianException unreachable) {
        LOG.log(Level.DEBUG, "the directory does not answer: {0}", unreachable.getMessage());
      } catch (RuntimeException unreadable) {
        // What is known stays, and the next look may do better.
        LOG.log(Level.WARNING, "{0} cannot be read: {1}", counter, unreadable.toString());
      }
      try {
        Thread.sleep(Watch.INTERVAL);
      } catch (InterruptedException closed) {
        return;
      }
    }
  }

  /// The directory's keys.
  public Database database() {
    return directory.get();
  }

  @Override
  public void close() {
    isClosed = true;
    thread.interrupt();
  }
}
