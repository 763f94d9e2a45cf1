package meridian.backup;

import java.time.Duration;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.ReadOptions;
import meridian.client.Snapshot;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// A state of all shards that the cluster keeps until this is closed.
final class Moment implements AutoCloseable {
  /// It shows whatever was acknowledged before somebody asked for it, if no clock of the cluster is
  /// further ahead of the others than this.
  private static final long CLOCKS_MILLIS = 1_000;

  private static final Key ANY = Key.utf8("m");

  private final Database database;
  private final KeyRange keys;
  private final Timestamp at;
  private final Snapshot kept;
  private final ClusterWitness witness;

  private Moment(
      Database database, KeyRange keys, Timestamp at, Snapshot kept, ClusterWitness witness) {
    this.database = database;
    this.keys = keys;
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
  /// @param choice is asked again once the cluster has answered. A new cluster may have taken the
  ///   addresses until then, and would show an earlier timestamp without any rows
  /// @param keys those that will be read
  static Moment keep(Database database, Supplier<Timestamp> choice, KeyRange keys) {
    Timestamp earliest = choice.get();
    long ageMillis = database.now().millis() - earliest.millis();
    // The client can keep only what lies some time back. To keep an older state keeps all later
    // ones.
    Snapshot kept = database.snapshot(Duration.ofMillis(Math.max(0, ageMillis + CLOCKS_MILLIS)));
    try {
      var witness = ClusterWitness.take(database, keys, earliest);
      Timestamp at = choice.get();
      while (!database.now().isAfter(at)) {
        Thread.sleep(Math.max(1, at.millis() - database.now().millis()));
      }
      return new Moment(database, keys, at, kept, witness);
    } catch (RuntimeException failure) {
      kept.close();
      throw failure;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      kept.close();
      throw new BackupException(ExitCode.UNAVAILABLE, "interrupted");
    }
  }

  /// Call it after the last read.
  ///
  /// @throws BackupException if a shard was rebuilt, or some reads may have gone to another cluster
  void confirm() {
    try (Snapshot read = database.snapshotAt(at)) {
      new Patience()
          .retry(
              () -> {
                read.confirm(keys);
                return true;
              });
    } catch (PermanentException never) {
      throw ClusterRows.explained(never);
    }
    witness.confirm();
  }

  Timestamp at() {
    return at;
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
