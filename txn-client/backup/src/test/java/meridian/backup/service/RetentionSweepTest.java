package meridian.backup.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.backup.Stores;
import meridian.backup.format.BackupSeries;
import meridian.backup.format.ChangeLog;
import meridian.backup.format.ChangeLogSegment;
import meridian.backup.format.CompressionCodec;
import meridian.backup.format.ManifestFile;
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
        new ChangeLog(folder, manifest)
            .append(new ChangeLogSegment(second, "token", Optional.empty(), List.of()), 1);
      }
    }
    var sweep = new RetentionSweep(series, log, () -> {});
    assertEquals(List.of(), sweep.obsolete(second.minusMillis(1)));
    assertEquals(List.of(series.generation(1)), sweep.obsolete(second));
    BackupLocation first = series.generation(1).folder();
    Timestamp later = second.plusMillis(60_000);
    new ChangeLog(first, ManifestFile.read(first))
        .append(new ChangeLogSegment(later, "token", Optional.empty(), List.of()), 1);
    assertEquals(List.of(), sweep.obsolete(second), "only the first log reaches the later time");
    assertEquals(List.of(series.generation(1)), sweep.obsolete(later));
    Path segment = Files.writeString(root.resolve("full-000002/log/000000000001"), "damaged");
    assertEquals(RetentionSweep.Verdict.DAMAGED, sweep.verify(series.generation(2)));
    assertEquals(List.of(), sweep.obsolete(later));
    Files.delete(segment);
    Files.createDirectory(segment);
    assertEquals(RetentionSweep.Verdict.UNREADABLE, sweep.verify(series.generation(2)));
    assertEquals(List.of(), sweep.obsolete(later));
  }

  @Test
  void aLogRunsUntilItsSuccessorHasCaughtUp() {
    Timestamp snapshot = Timestamp.ofMillis(1_000_000);
    Timestamp now = snapshot.plusMillis(60_000);
    Duration interval = Duration.ofSeconds(10);
    assertFalse(BackupService.canHandOver(now, snapshot, snapshot.plusMillis(1), interval));
    assertFalse(BackupService.canHandOver(snapshot.minusMillis(1), snapshot, now, interval));
    assertTrue(BackupService.canHandOver(now, snapshot, now.minusMillis(10_000), interval));
  }
}
