package meridian.backup.format;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import meridian.backup.BackupException;
import meridian.backup.ProgressReporter;
import meridian.backup.Row;
import meridian.backup.TimestampText;
import meridian.backup.store.BackupLocation;
import meridian.backup.store.LocalStorage;
import meridian.backup.store.ReadAhead;
import meridian.backup.store.Storage;
import meridian.exit.ExitCode;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.txn.MetadataRow;

/// Turns a change log into temporary incremental backups, which hold the last version of each key
/// in key order. A point-in-time restore then writes each key once, and can be resumed like an
/// ordinary restore.
public final class LogReplay implements Closeable {
  /// How much heap the rows of one temporary backup take.
  public static final long SORT_BYTES = 128L * 1024 * 1024;

  private final long sortBytes;
  private final NavigableMap<Key, Row> sorted = new TreeMap<>();
  private Backup result;
  private long heapBytes;
  private int files;
  private Optional<Path> scratch = Optional.empty();

  /// @param base a verified backup
  public LogReplay(Backup base, long sortBytes) {
    this.result = base;
    this.sortBytes = sortBytes;
  }

  /// Verifies and applies the log, if the backup has one. The result is valid until [#close].
  ///
  /// @param time the time up to which changes are applied; empty for the end of the log
  /// @throws BackupException if the log ends before that time
  public Backup until(Optional<Timestamp> time, ProgressReporter progress) throws IOException {
    var log = new ChangeLog(result.folder(), result.manifest());
    if (log.length() == 0) {
      return result;
    }
    Timestamp start = result.timestamp();
    Timestamp target = time.isPresent() ? time.get() : end(start, log.read(log.length()).through());
    Optional<List<MetadataRow>> metadata = result.metadata();
    Timestamp reached = start;
    try (ReadAhead segments = log.files()) {
      for (long number = 1; reached.isBefore(target); number++) {
        if (number > log.length()) {
          throw new BackupException(
              ExitCode.USAGE,
              "the backup covers %s to %s: choose a time in that range, or wait for `backup --follow` to reach it"
                  .formatted(TimestampText.text(start), TimestampText.text(end(start, reached))));
        }
        ChangeLogSegment segment = log.read(number, segments.next());
        apply(segment, target, progress);
        if (segment.metadata().filter(sample -> !sample.at().isAfter(target)).isPresent()) {
          metadata = segment.metadata().map(ChangeLogSegment.Sample::rows);
        }
        reached = segment.through();
      }
    }
    spill(
        target,
        metadata.isPresent()
            ? Optional.of(MetadataFile.write(scratch(), metadata.get()))
            : Optional.empty());
    return result;
  }

  /// Returns the default restore time: the end of the last millisecond that the log covers
  /// completely, so that `--at` can select the same state again.
  static Timestamp end(Timestamp start, Timestamp through) {
    return Timestamp.max(
        start, new Timestamp(Timestamp.ofMillis(through.next().millis()).packed() - 1));
  }

  private void apply(ChangeLogSegment segment, Timestamp target, ProgressReporter progress)
      throws IOException {
    for (ChangeLogSegment.Version version : segment.versions()) {
      if (version.at().isAfter(target)) {
        return;
      }
      if (!result.includes(version.row().key())) {
        continue;
      }
      Row replaced = sorted.put(version.row().key(), version.row());
      heapBytes += replaced == null ? version.heapBytes() : version.row().size() - replaced.size();
      progress.add(1, version.row().size());
      if (heapBytes >= sortBytes) {
        spill(target, Optional.empty());
      }
    }
  }

  private void spill(Timestamp target, Optional<Manifest.Checksum> metadata) throws IOException {
    files++;
    try (var part = new DataFileWriter(scratch(), files + CompressionCodec.gzip.extension(), 1)) {
      for (Row row : sorted.values()) {
        part.write(row);
      }
      var head =
          new Manifest.Head(
              target, result.keys(), Optional.empty(), metadata, CompressionCodec.gzip);
      result =
          result.plus(
              scratch(),
              new Manifest(head, List.of(part.finish(Optional.empty())), Optional.empty()));
    }
    sorted.clear();
    heapBytes = 0;
  }

  private BackupLocation scratch() throws IOException {
    if (scratch.isEmpty()) {
      scratch = Optional.of(Files.createTempDirectory("meridian-restore"));
    }
    return new BackupLocation(new LocalStorage(scratch.get()), result.folder().encryption());
  }

  @Override
  public void close() throws IOException {
    if (scratch.isPresent()) {
      Storage storage = scratch().storage();
      for (String name : storage.list()) {
        storage.delete(name);
      }
      Files.delete(scratch.get());
    }
  }
}
