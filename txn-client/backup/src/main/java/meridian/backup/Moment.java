package meridian.backup;

import java.time.Duration;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// A state of all shards that the cluster keeps until this is closed.
final class Moment implements AutoCloseable {
  /// It shows whatever was acknowledged before somebody asked for it, if no clock of the cluster is
  /// further ahead of the others than this.
  private static final long CLOCKS_MILLIS = 1_000;

  private static final Key ANY = Key.utf8("m");

  private final Timestamp at;
  private final Snapshot kept;
  private final ClusterWitness witness;

  private Moment(Timestamp at, Snapshot kept, ClusterWitness witness) {
    this.at = at;
    this.kept = kept;
    this.witness = witness;
  }

  /// The next one that can be had.
  static Timestamp next(Database database) {
    return database.now().plusMillis(CLOCKS_MILLIS);
  }

  /// Returns when the moment has passed.
  ///
  /// @param keys those that will be read
  static Moment keep(Database database, Timestamp at, KeyRange keys) {
    long ageMillis = database.now().millis() - at.millis();
    // The client can keep only what lies some time back. To keep an older state keeps all later
    // ones.
    Snapshot kept = database.snapshot(Duration.ofMillis(Math.max(0, ageMillis + CLOCKS_MILLIS)));
    try {
      var witness = ClusterWitness.take(database, keys, at);
      while (!database.now().isAfter(at)) {
        Thread.sleep(Math.max(1, at.millis() - database.now().millis()));
      }
      return new Moment(at, kept, witness);
    } catch (RuntimeException failure) {
      kept.close();
      throw failure;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      kept.close();
      throw new BackupException(Exit.UNAVAILABLE, "interrupted");
    }
  }

  /// Call it after the last read.
  ///
  /// @throws BackupException if some reads may have gone to another cluster
  void confirm() {
    witness.confirm();
  }

  /// How to read it.
  ReadOptions reads() {
    return ReadOptions.at(at);
  }

  /// Asks the cluster for as little as can be: one key of a range, of which it does not matter
  /// whether it is there.
  void ask(KeyRange range) {
    try {
      kept.get(range.start().isEmpty() ? ANY : range.start());
    } catch (MeridianException noAnswer) {
      // Then that took long, and whoever reads will hear why.
    }
  }

  @Override
  public void close() {
    kept.close();
  }
}
