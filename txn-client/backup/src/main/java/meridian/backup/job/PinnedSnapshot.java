package meridian.backup.job;

import java.time.Duration;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.backup.ClusterRowScanner;
import meridian.backup.RequestRetrier;
import meridian.backup.Ticker;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// A snapshot of all shards, which the cluster retains until this is closed.
public final class PinnedSnapshot implements AutoCloseable {
  /// How far the client's time, or a shard's closed timestamp, may trail a leader's clock.
  private static final long CLOCK_SKEW_MILLIS = 1_000;

  private static final Key ANY = Key.utf8("m");

  private final Database database;
  private final KeyRange keys;
  private final Timestamp at;
  private final Snapshot kept;
  private final ClusterIdentityCheck witness;

  private PinnedSnapshot(
      Database database, KeyRange keys, Timestamp at, Snapshot kept, ClusterIdentityCheck witness) {
    this.database = database;
    this.keys = keys;
    this.at = at;
    this.kept = kept;
    this.witness = witness;
  }

  /// Returns a timestamp that follows the present, and every acknowledged commit of a range (rule
  /// S24). It waits for absent leaders.
  public static Timestamp afterAllCommits(Database database, KeyRange keys) {
    Timestamp ceiling = new RequestRetrier().retry(() -> database.afterAllCommits(keys));
    return Timestamp.max(ceiling, next(database));
  }

  /// Returns the present, slightly in the future to allow for clock skew.
  public static Timestamp next(Database database) {
    return database.now().plusMillis(CLOCK_SKEW_MILLIS);
  }

  /// Pins a snapshot, and waits until its timestamp has passed.
  ///
  /// @param resumed the timestamp of an interrupted run. Otherwise it is chosen after the first
  ///   read from the cluster, which detects a new cluster that takes over the addresses later
  /// @param keys the range that will be read
  public static PinnedSnapshot pin(
      Database database, Optional<Timestamp> resumed, KeyRange keys, Ticker ticker) {
    Timestamp earliest = resumed.orElseGet(() -> next(database));
    long ageMillis = database.now().millis() - earliest.millis();
    // The chosen timestamp may be in the future, but the client can pin only a past snapshot. Pin
    // an earlier one, which makes the cluster retain all later snapshots too.
    Snapshot kept =
        database.snapshotAt(database.now().minusMillis(Math.max(0, ageMillis + CLOCK_SKEW_MILLIS)));
    try {
      var witness = ClusterIdentityCheck.take(database, keys, earliest);
      Timestamp at = resumed.orElseGet(() -> afterAllCommits(database, keys));
      while (!database.now().isAfter(at)) {
        ticker.pause(Duration.ofMillis(Math.max(1, at.millis() - database.now().millis())));
      }
      return new PinnedSnapshot(database, keys, at, kept, witness);
    } catch (RuntimeException failure) {
      kept.close();
      throw failure;
    }
  }

  /// Checks that the snapshot was read consistently. Call it after the last read.
  ///
  /// @throws BackupException if a shard was rebuilt, or some reads may have gone to another cluster
  public void confirm() {
    try (Snapshot read = database.snapshotAt(at)) {
      new RequestRetrier()
          .retry(
              () -> {
                read.confirm(keys);
                return true;
              });
    } catch (PermanentException never) {
      throw ClusterRowScanner.explained(never);
    }
    witness.confirm();
  }

  Timestamp at() {
    return at;
  }

  /// Returns the options for reading at this snapshot.
  public ReadOptions reads() {
    return ReadOptions.at(at);
  }

  /// Sends a minimal read as a latency probe: one key of the range, which need not exist.
  public void probe(KeyRange range) {
    try {
      kept.get(range.start().isEmpty() ? ANY : range.start());
    } catch (MeridianException noAnswer) {
      // The probe counts as slow, and the scan will report the error.
    }
  }

  @Override
  public void close() {
    kept.close();
  }
}
