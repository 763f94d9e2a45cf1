package meridian.backup.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.backup.BackupException;
import meridian.backup.BatchWriter;
import meridian.backup.KeyMapping;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.RowIterator;
import meridian.backup.Ticker;
import meridian.backup.format.Backup;
import meridian.backup.format.CompressionCodec;
import meridian.backup.format.DataFileNameAllocator;
import meridian.backup.format.DataFileWriter;
import meridian.backup.format.LogReplay;
import meridian.backup.format.Manifest;
import meridian.backup.format.ManifestFile;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.client.EntryWithLifetime;
import meridian.client.ReadOptions;
import meridian.exit.ExitCode;
import meridian.files.FileTrees;
import meridian.model.ChangeFeed;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Exposes the code of `backup --follow` and `restore` to the simulator.
public final class SimulatedBackup implements AutoCloseable {
  /// The size of the log replay's sort buffer: small enough that a replay has to merge several
  /// temporary backups.
  private static final long SORT_BYTES = 16 << 10;

  /// A row that a restore would write.
  public record Restored(Key key, Value value, Optional<Timestamp> deadline) {}

  private final Path directory;
  private final BackupLocation folder;
  private final Manifest base;
  private final PrintWriter silent = new PrintWriter(Writer.nullWriter());
  private Optional<ContinuousBackupRun> following = Optional.empty();
  private Timestamp endBeforeRun = Timestamp.ZERO;

  /// Writes a full backup into a temporary directory.
  public SimulatedBackup(Timestamp moment, List<EntryWithLifetime> rows) throws IOException {
    this.directory = Files.createTempDirectory("meridian-simulated-backup");
    this.folder = BackupLocation.of(directory);
    List<Row> kept = unleased(rows.stream()).toList();
    try (ManifestFile file = ManifestFile.open(folder)) {
      Manifest begun =
          file.begin(
              new Manifest.Head(
                  moment, KeyRange.ALL, Optional.empty(), Optional.empty(), CompressionCodec.gzip));
      if (!kept.isEmpty()) {
        try (var part =
            new DataFileWriter(folder, new DataFileNameAllocator(folder, begun).next(), 1)) {
          for (Row row : kept) {
            part.write(row);
          }
          file.add(part.finish(Optional.empty()));
        }
      }
      file.finish();
    }
    this.base = ManifestFile.read(folder);
  }

  /// The timestamp up to which the files have all changes.
  public Timestamp end() {
    return Timestamp.max(
        endBeforeRun, following.map(ContinuousBackupRun::synced).orElse(base.head().moment()));
  }

  /// Runs `backup --follow` until the ticker throws, or the cluster lacks the next changes.
  ///
  /// @return the error message in the latter case
  public String follow(Database database, ChangeFeed feed, Duration interval, Ticker ticker)
      throws IOException {
    endBeforeRun = end();
    var run = new ContinuousBackupRun(database, folder, base, interval, 1, silent);
    following = Optional.of(run);
    try {
      run.run(feed.name(), Duration.ofMillis(feed.keepMillis()), ticker, silent);
    } catch (BackupException failure) {
      if (failure.exitCode() == ExitCode.GONE) {
        return String.valueOf(failure.getMessage());
      }
      throw failure;
    }
    throw new IllegalStateException("a continuous backup has ended by itself");
  }

  public List<Restored> restore(Timestamp time) throws IOException {
    List<Restored> restored = new ArrayList<>();
    try (var replay = new LogReplay(Backup.open(folder), SORT_BYTES);
        RowIterator rows =
            replay.until(Optional.of(time), ProgressReporter.silent()).rows(Key.EMPTY)) {
      for (Optional<Row> row = rows.next(); row.isPresent(); row = rows.next()) {
        restored.add(
            new Restored(row.get().key(), row.get().value().orElseThrow(), row.get().deadline()));
      }
    }
    return restored;
  }

  /// Runs `restore --under` on the calling thread, and returns how many rows it has written.
  public long restoreUnder(Key prefix, Database database, Ticker ticker) throws IOException {
    var io =
        new RestoreRun.Io(
            (keys, _) -> read(database, keys),
            new BatchWriter(database.withReservedKeys(), Runnable::run),
            ticker);
    try (var replay = new LogReplay(Backup.open(folder), SORT_BYTES)) {
      return new RestoreRun(
              database,
              io,
              replay.until(Optional.empty(), ProgressReporter.silent()),
              KeyMapping.under(prefix),
              silent)
          .run();
    }
  }

  private static RowIterator read(Database database, KeyRange keys) {
    Iterator<Row> rows =
        unleased(
                Stream.generate(database.pagesWithLifetimes(keys, ReadOptions.STRICT, () -> {}))
                    .takeWhile(page -> !page.isEmpty())
                    .flatMap(List::stream))
            .iterator();
    return new RowIterator() {
      @Override
      public Optional<Row> next() {
        return rows.hasNext() ? Optional.of(rows.next()) : Optional.empty();
      }

      @Override
      public void close() {}
    };
  }

  private static Stream<Row> unleased(Stream<EntryWithLifetime> rows) {
    return rows.map(Row::of).filter(row -> row.value().isPresent());
  }

  @Override
  public void close() throws IOException {
    FileTrees.delete(directory);
  }
}
