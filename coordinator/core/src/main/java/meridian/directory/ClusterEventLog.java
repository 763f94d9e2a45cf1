package meridian.directory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.NodeId;
import meridian.model.Value;

/// The log of changes to a cluster's nodes and shards, with times and reasons. The directory keeps
/// each event for a month.
public final class ClusterEventLog {
  /// One entry of the event log.
  ///
  /// @param by the node that recorded the event
  public record Event(Instant at, NodeId by, String what) {}

  private static final String EVENT = "event";
  private static final Duration RETENTION = Duration.ofDays(30);

  /// The maximum number of expired events deleted with each new one.
  private static final int DROPPED_MAX = 10;

  private final NodeId self;
  private long lastMillis;
  private final Supplier<Database> directory;

  public ClusterEventLog(NodeId self, Supplier<Database> directory) {
    this.self = self;
    this.directory = directory;
  }

  /// @throws meridian.client.MeridianException if the directory cannot be reached
  public void append(Instant at, List<String> lines) {
    // Make the times strictly increasing, since two events in one millisecond would have the same
    // key.
    SortedMap<Key, Value> rows = new TreeMap<>();
    lines.forEach(
        line -> rows.put(Key.tuple(EVENT, uniqueMillis(at), self.number()), Value.utf8(line)));
    Key end = Key.tuple(EVENT, at.minus(RETENTION).toEpochMilli());
    directory
        .get()
        .transact(
            tx -> {
              Key first = Key.tuple(EVENT);
              tx.scan(KeyRange.of(first, end)).stream()
                  .limit((long) DROPPED_MAX * lines.size())
                  .toList()
                  .forEach(old -> tx.delete(old.key()));
              rows.forEach(tx::put);
              return true;
            });
  }

  /// Returns the latest events, newest first.
  ///
  /// @throws meridian.client.MeridianException if the directory cannot be reached
  public List<Event> last(int most) {
    return directory
        .get()
        .transact(
            tx ->
                tx.scan(KeyRange.prefix(Key.tuple(EVENT))).reverse().limit(most).stream()
                    .map(
                        row -> {
                          List<Object> parts = row.key().toTuple();
                          return new Event(
                              Instant.ofEpochMilli((Long) parts.get(1)),
                              new NodeId((Long) parts.get(2)),
                              row.value().toUtf8());
                        })
                    .toList());
  }

  private synchronized long uniqueMillis(Instant at) {
    lastMillis = Math.max(lastMillis + 1, at.toEpochMilli());
    return lastMillis;
  }
}
