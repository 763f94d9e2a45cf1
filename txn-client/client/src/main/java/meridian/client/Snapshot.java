package meridian.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// The state of one moment on all shards, kept for as long as this is open: for an export, or a
/// scan that takes minutes. What is read by it costs no wide-area round trip where a replica is
/// near.
///
/// ```java
/// try (Snapshot then = db.snapshot(Duration.ofSeconds(2))) {
///   then.scan(KeyRange.ALL).stream().forEach(entry -> ...);
/// }
/// ```
///
/// Servers keep it for a day at most, and forget it about half a minute after they last heard from
/// here; who reads it after that is told that it is gone. To keep old versions costs disk space.
public final class Snapshot implements AutoCloseable {
  private final Database database;
  private final Driver driver;
  private final Timestamp at;
  private boolean isClosed;

  Snapshot(Database database, Driver driver, Timestamp at) {
    this.database = database;
    this.driver = driver;
    this.at = at;
    driver.enter(session -> session.keep(at));
  }

  /// As of when it is.
  public Timestamp at() {
    return at;
  }

  /// The value that a key had then.
  public Optional<Value> get(Key key) {
    return database.get(key, reads());
  }

  /// The values of those of the keys that had one.
  public Map<Key, Value> getAll(List<Key> keys) {
    return database.getAll(keys, reads());
  }

  /// The keys of a range that had a value, all pages as of the same moment.
  public RangeScan scan(KeyRange range) {
    return database.scan(range, reads());
  }

  /// Checks that every shard of a range still has this state, with one small read of each. Call it
  /// after the last read. A rebuild of a shard that was read earlier can abort a transaction that
  /// it has shown, and later reads of other shards then lack the rest of that transaction.
  ///
  /// @throws PermanentException if the state is gone
  public void confirm(KeyRange range) {
    Optional<Key> next = Optional.of(range.start());
    while (next.filter(range::contains).isPresent()) {
      var left = new KeyRange(next.get(), range.end());
      next = database.read(reads(), tx -> tx.sample(left));
    }
  }

  /// How to read it, for [Database#read].
  public ReadOptions reads() {
    return ReadOptions.at(at);
  }

  /// Lets go of it. So does closing the connection.
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      driver.letGo(at);
    }
  }
}
