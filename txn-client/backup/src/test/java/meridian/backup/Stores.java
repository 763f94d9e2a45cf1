package meridian.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.WeakHashMap;
import meridian.backup.format.Backup;
import meridian.backup.format.CompressionCodec;
import meridian.backup.format.Manifest;
import meridian.backup.job.BackupRun;
import meridian.backup.job.RestoreRun;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.client.SkippingClock;
import meridian.client.Transport;
import meridian.client.fake.FakeStore;
import meridian.client.fake.InMemoryTransport;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;
import org.junit.jupiter.api.function.Executable;

/// Helpers that create, fill, back up and restore in-memory stores.
public final class Stores {
  /// The size of a backup file, small enough that a few rows need several files.
  private static final long PART_BYTES = 4_000;

  private static final int PAGE_ROWS = 7;

  private static final Map<Database, Ticker> TICKERS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private Stores() {}

  public static Database open(String... splits) {
    return open(new SkippingClock(), splits);
  }

  public static Database open(SkippingClock clock, String... splits) {
    return connect(
        clock,
        new InMemoryTransport(new FakeStore(PAGE_ROWS, splits), "oregon").withClock(clock::millis));
  }

  /// Returns a client for which [#backUp] advances the clock instead of waiting for its snapshot.
  public static Database connect(SkippingClock clock, Transport transport) {
    Database database = clock.connect(transport);
    TICKERS.put(database, new SkippingTicker(clock));
    return database;
  }

  private record SkippingTicker(SkippingClock clock) implements Ticker {
    @Override
    public long nanos() {
      return clock.nanos();
    }

    @Override
    public void sleep(Duration time) {
      clock.skip(time);
    }
  }

  /// Returns rows with random binary keys and values, including empty values.
  public static NavigableMap<Key, Value> random(long seed, int rows) {
    var random = new Random(seed);
    var all = new TreeMap<Key, Value>();
    while (all.size() < rows) {
      all.put(
          Key.wrap(bytes(random, 1 + random.nextInt(6))),
          Value.wrap(bytes(random, random.nextInt(90))));
    }
    return all;
  }

  private static byte[] bytes(Random random, int length) {
    var bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  public static void put(Database db, NavigableMap<Key, Value> rows) {
    var writer = new BatchWriter(db);
    rows.forEach((key, value) -> Stores.put(writer, key, value));
    writer.finish();
  }

  public static NavigableMap<Key, Value> all(Database db) {
    return all(db, KeyRange.ALL);
  }

  public static NavigableMap<Key, Value> all(Database db, KeyRange range) {
    var all = new TreeMap<Key, Value>();
    for (Entry entry : db.scan(range).list()) {
      all.put(entry.key(), entry.value());
    }
    return all;
  }

  public static Manifest backUp(Database db, Path folder) throws IOException {
    return backUp(db, folder, Optional.empty());
  }

  public static Manifest backUp(Database db, Path folder, Optional<Backup> since)
      throws IOException {
    return backUp(db, folder, since, 1);
  }

  public static Manifest backUp(Database db, Path folder, Optional<Backup> since, int hands)
      throws IOException {
    return backUp(db, folder, since, hands, CompressionCodec.gzip);
  }

  public static Manifest backUp(
      Database db, Path folder, Optional<Backup> since, int hands, CompressionCodec codec)
      throws IOException {
    return backUp(db, BackupLocation.of(folder), since, hands, codec);
  }

  public static Manifest backUp(
      Database db, BackupLocation folder, Optional<Backup> since, int hands, CompressionCodec codec)
      throws IOException {
    var nobody = new PrintWriter(Writer.nullWriter());
    return new BackupRun(
            db,
            folder,
            KeyRange.ALL,
            since,
            new BackupRun.WriteSettings(0, true, codec, 1, PART_BYTES, hands),
            TICKERS.getOrDefault(db, Ticker.SYSTEM),
            nobody)
        .run(true);
  }

  public static void put(BatchWriter writer, Key key, Value value) {
    writer.put(new Row(key, Optional.of(value)));
  }

  public static void assertExit(int code, Executable command) {
    var failure = assertThrows(BackupException.class, command);
    assertEquals(code, failure.exitCode(), failure.getMessage());
  }

  /// Does what `meridian restore` does.
  public static long restore(Path folder, Database db, String prefix) throws IOException {
    return restore(BackupLocation.of(folder), db, prefix);
  }

  public static long restore(BackupLocation folder, Database db, String prefix) throws IOException {
    Backup backup = Backup.open(folder);
    backup.verify(ProgressReporter.silent());
    var nobody = new PrintWriter(Writer.nullWriter());
    return new RestoreRun(db, backup, KeyMapping.under(Key.utf8(prefix)), nobody).run();
  }
}
