package meridian.harness.junit;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import meridian.client.Database;
import meridian.client.From;
import meridian.client.Revision;
import meridian.client.Snapshot;
import meridian.client.Watch;
import meridian.history.Names;
import meridian.model.Change;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// What the store itself has committed during a test. A deletion leaves no version in what a client
/// reads, and neither do a program's inputs, so only the store can show that a history lacks them.
final class StoreChanges implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Database db;

  /// Keeps the changes of a long test from being collected.
  private final Snapshot start;

  StoreChanges(Database db) {
    this.db = db;
    this.start = db.snapshot(Duration.ofSeconds(1));
  }

  /// Returns the names of the keys that have a selected change after a timestamp.
  ///
  /// @throws IOException if the store does not deliver its changes
  Set<String> keysAfter(Timestamp after, Predicate<Change> isSelected) throws IOException {
    Timestamp end = db.afterAllCommits(KeyRange.ALL);
    Set<String> keys = new TreeSet<>();
    try (Watch watch = db.watch(KeyRange.ALL, From.after(Timestamp.max(after, start.at())))) {
      watch.requestProgress(end);
      Revision revision;
      do {
        revision = watch.poll(PATIENCE).orElseThrow(() -> new IOException("a watch has stalled"));
        revision.changes().stream()
            .filter(isSelected)
            .forEach(change -> keys.add(Names.of(change.key())));
      } while (revision.timestamp().isBefore(end) || !revision.isComplete());
    }
    return keys;
  }

  @Override
  public void close() {
    start.close();
  }
}
