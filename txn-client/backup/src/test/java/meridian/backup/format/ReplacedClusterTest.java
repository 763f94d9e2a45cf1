package meridian.backup.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import meridian.backup.BackupException;
import meridian.backup.Row;
import meridian.backup.Stores;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.client.Meridian;
import meridian.client.Options;
import meridian.client.SkippingClock;
import meridian.client.Transport;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.ClientMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All disks are lost during a backup or restore, and a new cluster answers at the same addresses.
class ReplacedClusterTest {
  @TempDir private Path folder;
  private final SkippingClock clock = new SkippingClock();

  /// Sends some requests to the first cluster, and all later requests to an empty one.
  private final class Replaced implements Transport {
    private final Transport lost =
        new InMemoryTransport(new FakeStore(7), "oregon").withClock(clock::millis);
    private final Transport empty =
        new InMemoryTransport(new FakeStore(7), "oregon").withClock(clock::millis);
    private final AtomicInteger requestsLeft = new AtomicInteger(Integer.MAX_VALUE);
    private final Predicate<ClientMessage.Request> counts;

    Replaced(Predicate<ClientMessage.Request> counts) {
      this.counts = counts;
    }

    @Override
    public int endpoints() {
      return 1;
    }

    @Override
    public void start(long incarnation, Events events) {
      lost.start(incarnation, events);
      empty.start(
          incarnation,
          new Events() {
            @Override
            public void onUp(int endpoint) {}

            @Override
            public void onDown(int endpoint, String why) {}

            @Override
            public void onReplies(int endpoint, List<ClientMessage.Reply> replies) {
              events.onReplies(endpoint, replies);
            }
          });
    }

    @Override
    public void open(int endpoint) {
      empty.open(endpoint);
      lost.open(endpoint);
    }

    @Override
    public void send(int endpoint, ClientMessage.Request request) {
      int left = requestsLeft.addAndGet(counts.test(request) ? -1 : 0);
      (left >= 0 ? lost : empty).send(endpoint, request);
    }

    @Override
    public void close() {
      lost.close();
      empty.close();
    }
  }

  private void failsAfter(int reads) throws IOException {
    var transport = new Replaced(ClientMessage.Read.class::isInstance);
    try (Database database = Stores.connect(clock, transport)) {
      Stores.put(database, Stores.random(1, 500));
      // The first row must be older than the client's clock.
      var written = database.now();
      while (database.now().millis() <= written.millis() + 1) {
        Thread.onSpinWait();
      }
      transport.requestsLeft.set(reads);
      var failure = assertThrows(BackupException.class, () -> Stores.backUp(database, folder));
      assertEquals(ExitCode.GONE, failure.exitCode());
      assertFalse(ManifestFile.read(BackupLocation.of(folder)).isFinished());
    }
  }

  @Test
  void aBackupIsNotFinishedFromTheNewCluster() throws IOException {
    failsAfter(20);
  }

  /// The backup's timestamp must follow the new cluster's first reply, since the lost cluster had
  /// rows at any earlier one.
  @Test
  void aBackupThatWaitsForItsFirstRowTakesALaterTimestamp() throws IOException {
    var transport = new InMemoryTransport(new FakeStore(7), "oregon");
    try (Database database =
        Meridian.connect(transport, Options.defaults().withTimeout(Duration.ofMillis(500)))) {
      long answersMillis = database.now().millis() + 1_200;
      long answersNanos = System.nanoTime() + 1_200_000_000;
      transport.lose(0, request -> System.nanoTime() - answersNanos < 0, reply -> false);
      assertTrue(Stores.backUp(database, folder).head().moment().millis() > answersMillis);
    }
  }

  @Test
  void aBackupThatHasCopiedNothingYetFailsToo() throws IOException {
    failsAfter(1);
  }

  @Test
  void aRestoreFailsWithoutTheRowsThatItHasWritten() throws IOException {
    restoreFails(Stores.random(1, 5), new TreeMap<>(), 1);
  }

  @Test
  void aRestoreFailsWithoutTheRowsOfAnEarlierRun() throws IOException {
    var rows = Stores.random(1, 5);
    restoreFails(rows, rows.tailMap(rows.firstKey(), false), 0);
  }

  /// @param present the rows that the lost cluster has at the start
  /// @param commits how many of the restore's commits go to the lost cluster
  private void restoreFails(
      NavigableMap<Key, Value> rows, NavigableMap<Key, Value> present, int commits)
      throws IOException {
    try (Database source = Stores.open(clock)) {
      Stores.put(source, rows);
      Stores.backUp(source, folder);
    }
    var transport = new Replaced(ClientMessage.Commit.class::isInstance);
    try (Database database = Stores.connect(clock, transport)) {
      Stores.put(database, present);
      transport.requestsLeft.set(commits);
      var failure = assertThrows(BackupException.class, () -> Stores.restore(folder, database, ""));
      assertEquals(ExitCode.GONE, failure.exitCode());

      Stores.restore(folder, database, "");
      assertEquals(rows, Stores.all(database));
    }
  }

  /// At the first run's timestamp, the restored cluster would show every key as deleted.
  @Test
  void aBackupWithOnlyDeletionsSoFarBeginsAgain() throws IOException {
    Path whole = folder.resolve("whole");
    Path changes = folder.resolve("changes");
    var rows = Stores.random(1, 50);
    try (Database lost = Stores.open(clock);
        Database restored = Stores.open(clock)) {
      Stores.put(lost, rows);
      Stores.backUp(lost, whole);
      Optional<Backup> base = Optional.of(Backup.open(BackupLocation.of(whole)));
      // Writes the partial backup that a thread leaves if all keys of its range have been deleted.
      var link = new Manifest.Base("../whole", base.get().manifest().seal().orElseThrow());
      try (var manifest = ManifestFile.open(BackupLocation.of(changes));
          var part = new DataFileWriter(BackupLocation.of(changes), "000001.gz", 1)) {
        manifest.begin(
            new Manifest.Head(
                lost.now(),
                KeyRange.ALL,
                Optional.of(link),
                Optional.empty(),
                CompressionCodec.gzip));
        part.write(new Row(rows.firstKey(), Optional.empty()));
        manifest.add(part.finish(Optional.empty()));
      }

      Stores.restore(whole, restored, "");
      Stores.backUp(restored, changes, base);
    }
    try (Database target = Stores.open(clock)) {
      Stores.restore(changes, target, "");
      assertEquals(rows, Stores.all(target));
    }
  }
}
