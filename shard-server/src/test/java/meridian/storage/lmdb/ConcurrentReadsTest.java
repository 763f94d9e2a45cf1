package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConcurrentReadsTest {
  @Test
  void aReadThatWaitsDoesNotBlockAnother(@TempDir Path folder) throws IOException {
    LmdbCells.create(folder, MapLimits.DEFAULT.bytesFirst());
    LmdbCells cells = LmdbCells.open(folder, MapLimits.DEFAULT);
    try {
      cells.update(writer -> writer.put(new byte[] {1}, new byte[] {2}));
      boolean isFound =
          cells.read(
              _ ->
                  CompletableFuture.supplyAsync(() -> cells.read(reader -> reader.first()))
                      .orTimeout(10, TimeUnit.SECONDS)
                      .join());
      assertTrue(isFound);
    } finally {
      cells.close();
    }
  }
}
