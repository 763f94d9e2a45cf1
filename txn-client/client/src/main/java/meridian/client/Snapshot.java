package meridian.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;

/// A consistent view of all shards at one timestamp, retained while this object is open. Suitable
/// for exports and scans that take minutes. Reads need no wide-area round trip if a replica is
/// nearby.
///
/// ```java
/// try (Snapshot then = db.snapshot(Duration.ofSeconds(2))) {
///   then.scan(KeyRange.ALL).stream().forEach(entry -> ...);
/// }
/// ```
///
/// Servers retain a snapshot for at most one day, and release it about 30 seconds after their last
/// contact with this client. Later reads fail with an error saying that the state is gone.
/// Retaining old versions uses disk space.
public final class Snapshot implements AutoCloseable {
  private final Database database;
  private final BlockingSession driver;
  private final Timestamp at;
  private boolean isClosed;

  Snapshot(Database database, BlockingSession driver, Timestamp at) {
    this.database = database;
    this.driver = driver;
    this.at = at;
    driver.runInSession(session -> session.keep(at));
  }

  /// Returns the timestamp of this snapshot.
  public Timestamp at() {
    return at;
  }

  /// Returns the value of a key in this snapshot, or empty if it is absent.
  public Optional<Value> get(Key key) {
    return database.get(key, reads());
  }

  /// Returns the values of the given keys in this snapshot, omitting absent keys.
  public Map<Key, Value> getAll(List<Key> keys) {
    return database.getAll(keys, reads());
  }

  /// Returns a scan of the entries in a range. All pages are read from this snapshot.
  public RangeScan scan(KeyRange range) {
    return database.scan(range, reads());
  }

  /// Internal: requests the first page of a range now, and returns a function that waits for it. An
  /// empty page proves nothing: the caller must then use [#scan], which also reports failures.
  public Supplier<List<Entry>> requestPage(KeyRange range, boolean reverse) {
    Optional<NonBlockingSession> session = database.nonBlocking();
    if (session.isEmpty() || range.isEmpty()) {
      return List::of;
    }
    var page = new CompletableFuture<CallbackResult<List<Entry>>>();
    session.get().firstPage(range, reverse, reads(), page::complete);
    return () -> {
      try {
        return driver.get(page) instanceof CallbackResult.Ok<List<Entry>>(var rows)
            ? rows
            : List.of();
      } catch (InterruptedException interrupted) {
        throw BlockingSession.interrupted();
      }
    };
  }

  /// Verifies that every shard of a range still has this snapshot, using one small read per shard.
  /// Call this method after the last read, to detect that a rebuild has since lost commits that
  /// were read. Consistency does not depend on it: every read after a rebuild fails.
  ///
  /// @throws PermanentException if the snapshot is no longer available
  public void confirm(KeyRange range) {
    Optional<Key> next = Optional.of(range.start());
    while (next.filter(range::contains).isPresent()) {
      var left = new KeyRange(next.get(), range.end());
      next = database.read(reads(), tx -> tx.sample(left));
    }
  }

  /// Returns options for reading this snapshot with [Database#read].
  public ReadOptions reads() {
    return ReadOptions.at(at);
  }

  /// Releases this snapshot. Closing the connection also releases it.
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      driver.release(at);
    }
  }
}
