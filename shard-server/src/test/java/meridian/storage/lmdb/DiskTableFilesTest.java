package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.storage.tables.TableFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskTableFilesTest {
  @Test
  void theDeletionOfAnOpenFileIsNoticedAfterReopening(@TempDir Path folder) throws IOException {
    try (var files = new DiskTableFiles(folder)) {
      Path file = Files.write(Path.of(files.describe(1)), new byte[] {7});
      assertArrayEquals(new byte[] {7}, files.read(1, 0, 1));
      Files.delete(file);

      files.reopen();

      var failure = assertThrows(TableFiles.Unreadable.class, () -> files.read(1, 0, 1));
      assertEquals("the file is missing", failure.getMessage());
    }
  }
}
