package meridian.backup.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.backup.Stores;
import meridian.backup.format.Backup;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.ChangeLog;
import meridian.backup.format.ChangeLogSegment;
import meridian.backup.format.CompressionCodec;
import meridian.backup.store.BackupLocation;
import meridian.client.Database;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RetentionSweepTest {
  @Test
  void onlyAnIntactBackupFromBeforeTheHorizonMakesEarlierOnesObsolete(@TempDir Path root)
      throws IOException {
    var series = BackupSeries.findOrCreate(BackupLocation.of(root));
    var log = new PrintWriter(Writer.nullWriter());
    Timestamp second = Timestamp.ZERO;
    try (Database db = Stores.open()) {
      db.put(Key.utf8("k"), Value.EMPTY);
      for (int number = 1; number <= 2; number++) {
        BackupLocation folder = series.generation(number).folder();
        var manifest = Stores.backUp(db, folder, Optional.empty(), 1, CompressionCodec.gzip);
        second = manifest.head().moment();
        assertEquals(
            List.of(series.generation(1).folder()),
            BackupSeries.backupsAt(series.root()),
            "a backup without a log counts only if there is no other");
        new ChangeLog(folder, manifest)
            .append(new ChangeLogSegment(second, "token", Optional.empty(), List.of()), 1);
      }
    }
    assertEquals(List.of(), RetentionSweep.of(series, second.minusMillis(1), log).obsolete());
    assertEquals(List.of(series.generation(1)), RetentionSweep.of(series, second, log).obsolete());
    // The first log has kept running during the second backup.
    Backup first = Backup.open(series.generation(1).folder());
    new ChangeLog(first.folder(), first.manifest())
        .append(
            new ChangeLogSegment(second.plusMillis(9), "token", Optional.empty(), List.of()), 1);
    for (var time : List.of(Optional.<Timestamp>empty(), Optional.of(second.plusMillis(5)))) {
      assertEquals(first.folder(), BackupSeries.select(series.root(), time).folder());
    }

    Files.writeString(root.resolve("full-000002/log/000000000001"), "damaged");
    assertEquals(
        new RetentionSweep(List.of(series.generation(2)), List.of()),
        RetentionSweep.of(series, second, log));
  }
}
