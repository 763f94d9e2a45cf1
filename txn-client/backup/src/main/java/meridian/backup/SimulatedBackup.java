package meridian.backup;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.EntryWithLifetime;
import meridian.client.From;
import meridian.client.Revision;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Gives the simulator the files and the replay of a continuous backup, which are private to this
/// package. The commands' own loops use threads and the real clock, so the caller reads the
/// cluster.
public final class SimulatedBackup implements AutoCloseable {
  /// So small that a replay merges several temporary backups.
  private static final long SORT_BYTES = 16 << 10;

  /// A row that a restore would write.
  public record Restored(Key key, Value value, Optional<Timestamp> deadline) {}

  private final Path directory;
  private final Folder folder;
  private final Manifest base;

  /// Writes a full backup into a temporary directory.
  public SimulatedBackup(Timestamp moment, List<EntryWithLifetime> rows) throws IOException {
    this.directory = Files.createTempDirectory("meridian-simulated-backup");
    this.folder = Folder.of(directory);
    List<Row> kept =
        rows.stream()
            .map(one -> Row.of(one.entry().key(), Optional.of(one.entry().value()), one.lifetime()))
            .filter(row -> row.value().isPresent())
            .toList();
    try (ManifestFile file = ManifestFile.open(folder)) {
      Manifest begun =
          file.begin(
              new Manifest.Head(
                  moment, KeyRange.ALL, Optional.empty(), Optional.empty(), Codec.gzip));
      if (!kept.isEmpty()) {
        try (var part = new PartWriter(folder, new FileNames(folder, begun).next(), 1)) {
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

  /// Where the log continues, according to its files.
  public From end() throws IOException {
    return new ChangeLog(folder, base)
        .last()
        .map(segment -> From.after(segment.token()))
        .orElse(From.after(base.head().moment()));
  }

  /// Appends one segment.
  public void append(Database database, List<Revision> revisions, Timestamp through, String token)
      throws IOException {
    var run =
        new FollowRun(
            database, folder, base, Duration.ZERO, 1, new PrintWriter(Writer.nullWriter()));
    revisions.forEach(run::add);
    run.sync(through, token);
  }

  public List<Restored> restore(Timestamp time) throws IOException {
    List<Restored> restored = new ArrayList<>();
    try (var replay = new LogReplay(Backup.open(folder), SORT_BYTES);
        Rows rows = replay.until(Optional.of(time), Progress.untold()).rows(Key.EMPTY)) {
      for (Optional<Row> row = rows.next(); row.isPresent(); row = rows.next()) {
        restored.add(
            new Restored(row.get().key(), row.get().value().orElseThrow(), row.get().deadline()));
      }
    }
    return restored;
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }
}
