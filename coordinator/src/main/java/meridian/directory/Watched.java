package meridian.directory;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.Value;

/// Something that a cluster keeps as rows among the directory's keys, and that every node follows:
/// twice a second it looks whether there was a change. A counter of them makes a look cost one key.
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
  private static final long LOOK_MILLIS = 500;

  private record Seen<T>(T what, long changes) {}

  private final Key counter;
  private final Rows<T> rows;
  private final Supplier<Database> directory;
  private final BooleanSupplier isUsed;
  private final Consumer<T> listener;
  private final Thread watch;
  private volatile Optional<Seen<T>> seen = Optional.empty();

  /// When `seen` was last known to be up to date.
  private volatile long heardNanos;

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
    this.rows = rows;
    this.directory = directory;
    this.isUsed = isUsed;
    this.listener = listener;
    this.watch = Thread.ofVirtual().name("meridian-watch-" + counter).unstarted(this::watch);
  }

  public void start() {
    watch.start();
  }

  /// What this node saw last, if it has heard from the directory since it started.
  public Optional<T> current() {
    return seen.map(Seen::what);
  }

  /// How long ago the directory confirmed `current`.
  public Optional<Duration> sinceHeard() {
    return seen.map(any -> Duration.ofNanos(System.nanoTime() - heardNanos));
  }

  /// Changes it, and returns what it is then. That has effect here at once, elsewhere a little
  /// later.
  ///
  /// @throws E if the change is refused; then nothing has changed
  /// @throws MeridianException if the directory cannot be reached
  public <E extends Exception> T change(Change<T, E> change) throws E {
    database()
        .<Long, E>transact(
            tx -> {
              long changes = changes(tx.get(counter));
              T before = rows.read(tx, changes);
              T after = change.apply(before);
              if (!after.equals(before)) {
                rows.write(tx, before, after);
                tx.add(counter, 1);
              }
              return changes;
            });
    return look();
  }

  private static long changes(Optional<Value> counted) {
    return counted.map(value -> value.asNumber().orElseThrow()).orElse(0L);
  }

  /// Asks the directory now.
  public T look() {
    Database from = database();
    long askedNanos = System.nanoTime();
    long changes = changes(from.get(counter));
    Optional<Seen<T>> known = seen.filter(before -> before.changes() >= changes);
    return take(known.orElseGet(() -> from.read(ReadOptions.STRICT, this::read)), askedNanos);
  }

  private Seen<T> read(ReadTransaction tx) {
    long changes = changes(tx.get(counter));
    return new Seen<>(rows.read(tx, changes), changes);
  }

  /// Two threads may look at the same time, and what was read later counts.
  private synchronized T take(Seen<T> now, long askedNanos) {
    if (seen.isEmpty() || now.changes() >= seen.get().changes()) {
      heardNanos = askedNanos;
      seen = Optional.of(now);
    }
    return seen.get().what();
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
        Thread.sleep(LOOK_MILLIS);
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
    watch.interrupt();
  }
}
