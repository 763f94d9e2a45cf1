package meridian.backup.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.backup.Stores;
import meridian.backup.TimestampText;
import meridian.backup.store.BackupLocation;
import meridian.exit.ExitCode;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSeriesTest {
  @TempDir private Path root;
  private BackupSeries series;

  @BeforeEach
  void create() throws IOException {
    series = BackupSeries.findOrCreate(BackupLocation.of(root));
  }

  private static Timestamp hour(int hour) {
    return TimestampText.parse("2026-12-22T0" + hour + ":00:00Z");
  }

  private BackupLocation backUp(int number, int start, int... segmentEnds) throws IOException {
    BackupLocation folder = series.generation(number).folder();
    try (var file = ManifestFile.open(folder)) {
      file.begin(
          new Manifest.Head(
              hour(start),
              KeyRange.ALL,
              Optional.empty(),
              Optional.empty(),
              CompressionCodec.gzip));
      assertFalse(series.generation(number).isFinished());
      file.finish();
    }
    for (int end : segmentEnds) {
      new ChangeLog(folder, ManifestFile.read(folder))
          .append(new ChangeLogSegment(hour(end), "token", Optional.empty(), List.of()), 1);
    }
    return folder;
  }

  private BackupLocation select(Optional<Timestamp> time) throws IOException {
    return BackupSeries.select(series.root(), time).folder();
  }

  @Test
  void anEarlierLogServesUntilTheNewestHasCaughtUp() throws IOException {
    BackupLocation first = backUp(1, 0, 5);
    BackupLocation second = backUp(2, 2, 2, 3);
    assertEquals(first, select(Optional.empty()));
    assertEquals(first, select(Optional.of(hour(4))));
    assertEquals(second, select(Optional.of(hour(3))));
  }

  @Test
  void aBackupWithoutALogRestoresOnlyItsSnapshot() throws IOException {
    BackupLocation only = backUp(1, 2);
    assertEquals(only, select(Optional.empty()));
    assertEquals(only, select(Optional.of(hour(2))));
    Stores.assertExit(ExitCode.USAGE, () -> select(Optional.of(hour(3))));
  }

  @Test
  void pruningBreaksNothingElse() throws IOException {
    BackupLocation folder = backUp(1, 0, 1);
    Stores.assertExit(ExitCode.USAGE, () -> BackupSeries.refuseGeneration(folder));
    Files.createDirectories(root.resolve("full-000001/notes/x"));
    Files.createFile(root.resolve("full-000001/README"));
    series.delete(series.generation(1));
    assertEquals(Set.of("README", "notes"), folder.storage().list());
    assertEquals(List.of(), series.finished());
  }
}
