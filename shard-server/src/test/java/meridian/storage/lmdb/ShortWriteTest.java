package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import meridian.storage.cells.Cells;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A write ends with EIO, and the disk has free space. A store sees that when another process frees
/// space just after a short write (rule F2).
@EnabledOnOs(OS.LINUX)
class ShortWriteTest {
  /// Linux maps nothing at the offsets of a new store's pages, so a write there ends with EIO.
  private static final String FAILING_DEVICE = "/proc/self/mem";

  private static final byte[] NAME = {1};
  private static final byte[] CONTENT = {2};
  private static final Consumer<Cells.Writer> PUT = writer -> writer.put(NAME, CONTENT);

  private @TempDir Path folder;

  @Test
  void theStoreRepeatsTheWrite() throws IOException {
    var attempts = new AtomicInteger();
    try (LmdbCells cells = newStore()) {
      Runnable restore = FileDescriptors.redirect(pages(), FAILING_DEVICE);
      cells.update(
          PUT.andThen(
              _ -> {
                if (attempts.incrementAndGet() == 3) {
                  restore.run();
                }
              }));
    }
    assertEquals(3, attempts.get());
    try (LmdbCells cells = LmdbCells.open(folder, MapLimits.DEFAULT)) {
      assertArrayEquals(CONTENT, cells.read(reader -> reader.get(NAME)).orElseThrow());
    }
  }

  @Test
  void theStoreFailsForGoodAfterThreeAttempts() throws IOException {
    var attempts = new AtomicInteger();
    Consumer<Cells.Writer> counted = PUT.andThen(_ -> attempts.incrementAndGet());
    try (LmdbCells cells = newStore()) {
      FileDescriptors.leadingTo(
          FAILING_DEVICE,
          pages(),
          () -> assertThrows(UncheckedIOException.class, () -> cells.update(counted)));
      assertThrows(UncheckedIOException.class, () -> cells.update(counted));
    }
    assertEquals(3, attempts.get());
  }

  private LmdbCells newStore() throws IOException {
    LmdbCells.create(folder, MapLimits.DEFAULT.bytesFirst());
    return LmdbCells.open(folder, MapLimits.DEFAULT);
  }

  private int pages() throws IOException {
    return FileDescriptors.ofPages(folder.resolve("data.mdb"));
  }
}
