package meridian.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.CallbackResult;
import meridian.txn.CausalContext;
import meridian.txn.OperationHandle;
import meridian.txn.WatchEvent;
import meridian.txn.WatchToken;
import meridian.txn.Watcher;

/// The committed changes of a key range, in timestamp order, each exactly once.
///
/// ```java
/// try (Watch watch = db.watch(range, From.snapshot())) {
///   for (Revision revision : watch) {
///     apply(revision.changes());
///   }
/// }
/// ```
///
/// A watch has one reader at a time; any thread may close it. It reconnects by itself. Reading
/// throws [PermanentException] if the next changes are no longer retained, the user has lost the
/// right to read the range, or the connection is closed.
public final class Watch implements Iterable<Revision>, AutoCloseable {
  /// Runs each callback on a new virtual thread, because application code must not run under the
  /// session's lock.
  private static final Executor CALLBACKS =
      task -> Thread.ofVirtual().name("meridian-watch").start(task);

  private final BlockingSession driver;
  private final Watcher watcher;
  private final Timestamp start;
  private Iterator<WatchEvent> received = Collections.emptyIterator();
  private volatile WatchToken position;
  private volatile boolean isClosed;

  private Watch(BlockingSession driver, Watcher watcher) {
    this.driver = driver;
    this.watcher = watcher;
    this.position = watcher.start();
    this.start = position.cursor().timestamp();
  }

  static Watch open(
      BlockingSession driver, CausalContext memory, KeyRange range, From from, long timeoutMicros) {
    var started = new CompletableFuture<CallbackResult<Watcher>>();
    OperationHandle starting =
        driver.query(
            session ->
                session.watch(
                    memory, from.spec(range), from.start(), timeoutMicros, started::complete));
    try {
      return new Watch(driver, BlockingSession.value(driver.get(started)));
    } catch (InterruptedException interrupted) {
      driver.release(starting);
      throw BlockingSession.interrupted();
    }
  }

  /// Returns the timestamp at which this watch started, which is also that of its snapshot.
  public Timestamp start() {
    return start;
  }

  /// Returns the token of the last revision that was read or, before the first, of the start.
  public String token() {
    return position.format();
  }

  /// Waits for the next revision.
  ///
  /// @throws PermanentException if the watch is closed or the thread is interrupted
  public Revision next() {
    return nextUnlessClosed()
        .orElseThrow(() -> new PermanentException("the watch is closed: start another watch"));
  }

  /// Waits for the next revision. Returns empty if the timeout expires or the watch is closed.
  public Optional<Revision> poll(Duration timeout) {
    return pollWithin(Math.max(0, TimeUnit.MICROSECONDS.convert(timeout)));
  }

  /// Returns the next revision if it has arrived and the watch is open. Never waits; see [#ready].
  public Optional<Revision> poll() {
    if (!isClosed && !received.hasNext()) {
      CallbackResult<List<WatchEvent>> taken = driver.query(session -> watcher.take());
      received = isClosed ? received : BlockingSession.value(taken).iterator();
    }
    if (isClosed || !received.hasNext()) {
      return Optional.empty();
    }
    WatchEvent event = received.next();
    position = event.token();
    return Optional.of(new Revision(event));
  }

  /// Returns a future that completes when [#poll()] has a revision or an error to report, or the
  /// watch is closed. It holds no thread, and abandoning it loses no revision. A later call
  /// completes the earlier future.
  public CompletableFuture<Void> ready() {
    var ready = new CompletableFuture<Void>();
    whenReady(() -> ready.complete(null));
    return ready;
  }

  /// Asks for a revision at or after a timestamp, which shows that all changes up to it have been
  /// delivered. If nothing changes, an empty revision follows as soon as the shards have confirmed
  /// that, instead of after seconds. Any thread may call this method, which does not wait.
  ///
  /// @param until a commit timestamp of this cluster, or the timestamp of a snapshot
  /// @throws PermanentException if the timestamp is in the future, or the connection is closed
  public void requestProgress(Timestamp until) {
    driver.runInSession(
        session -> {
          if (!session.isPlausible(until)) {
            throw new PermanentException(
                "the timestamp %s is in the future: ask for progress up to that of a commit or snapshot"
                    .formatted(until));
          }
          watcher.requestProgress(until);
        });
  }

  /// Passes each revision to a listener, one at a time, on virtual threads. An idle watch holds no
  /// thread, and a listener that blocks delays only its own watch.
  ///
  /// @return a future that completes when the watch is closed, or exceptionally if the watch or the
  ///   listener fails. Completing or cancelling it closes the watch
  public CompletableFuture<Void> subscribe(Consumer<? super Revision> listener) {
    var ended = new CompletableFuture<Void>();
    var unused = ended.whenComplete((result, error) -> close());
    whenReady(() -> drain(listener, ended));
    return ended;
  }

  /// Returns a blocking iterator, which ends when the watch is closed.
  @Override
  public Iterator<Revision> iterator() {
    return Stream.generate(this::nextUnlessClosed)
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow)
        .iterator();
  }

  /// Ends this watch, and wakes its reader.
  @Override
  public void close() {
    isClosed = true;
    driver.release(watcher);
  }

  private void drain(Consumer<? super Revision> listener, CompletableFuture<Void> ended) {
    try {
      for (Optional<Revision> next = poll(); next.isPresent(); next = poll()) {
        listener.accept(next.get());
      }
      if (isClosed) {
        ended.complete(null);
      } else {
        whenReady(() -> drain(listener, ended));
      }
    } catch (Throwable error) {
      ended.completeExceptionally(error);
    }
  }

  private void whenReady(Runnable task) {
    if (isClosed || received.hasNext()) {
      CALLBACKS.execute(task);
    } else {
      driver.runInSession(session -> watcher.await(Long.MAX_VALUE, () -> CALLBACKS.execute(task)));
    }
  }

  private Optional<Revision> nextUnlessClosed() {
    return pollWithin(Long.MAX_VALUE);
  }

  private Optional<Revision> pollWithin(long timeoutMicros) {
    if (!isClosed && !received.hasNext()) {
      driver.<Boolean>await(
          done -> watcher.await(timeoutMicros, () -> done.accept(new CallbackResult.Ok<>(true))));
    }
    return poll();
  }
}
