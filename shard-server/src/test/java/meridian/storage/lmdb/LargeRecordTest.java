package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import meridian.model.Invariant;
import meridian.storage.cells.Cells;
import org.junit.jupiter.api.Test;

/// Tests that a store refuses to write a record that it would reject as damaged when reading it.
class LargeRecordTest {

  @Test
  void aRecordBeyondTheLimitIsRefusedAndTheStoreStaysUsable() throws IOException {
    // The mutant runner does not inject a @TempDir.
    Path folder = Files.createTempDirectory("meridian-large");
    LmdbCells.create(folder, 1 << 20);
    try (LmdbCells cells = LmdbCells.open(folder, MapLimits.DEFAULT)) {
      var refused =
          assertThrows(
              Invariant.Broken.class,
              () -> cells.update(writer -> writer.put(new byte[1], new byte[(64 << 20) + 100])));
      assertTrue(refused.getMessage().contains("the store takes at most"), refused::toString);
      assertEquals(0, cells.read(Cells.Reader::count));
    } finally {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }
}
