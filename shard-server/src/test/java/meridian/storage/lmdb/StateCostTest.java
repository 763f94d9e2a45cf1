package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import meridian.storage.lmdb.RunMeasure.Cost;
import meridian.storage.lmdb.RunMeasure.Load;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Bounds the disk traffic of a state store whose keys far outnumber the puts of a flush.
@EnabledOnOs(OS.LINUX)
class StateCostTest {
  @TempDir Path folder;

  @BeforeEach
  void create() throws IOException {
    LmdbCells.create(folder, 64 << 20);
  }

  @Test
  @Tag("extended")
  void scatteredPutsShareTheirPages() throws IOException {
    try (var store = new RunMeasure(folder, true, 2_500_000, 100)) {
      var _ = store.load();
      var _ = store.put(Load.UNIFORM, 1_000, 800_000);
      Cost put = store.put(Load.UNIFORM, 1_000, 800_000);
      String measured = put + ", disk " + store.diskBytesPerLoadedByte();
      System.out.println(measured);
      assertTrue(put.writtenBytes() <= 1_600 && put.writeCalls() <= 0.1, measured);
      assertTrue(store.diskBytesPerLoadedByte() <= 2.1, measured);
    }
  }

  @Test
  @Tag("slow")
  void anUncachedGetReadsFewPagesAndAWarmedOneNone() throws IOException, InterruptedException {
    try (var store = new RunMeasure(folder, true, 100_000, 100)) {
      var _ = store.load();
      var _ = store.put(Load.UNIFORM, 1_000, 8_000);
    }
    double cold = readPerGet(0);
    assumeTrue(cold > 0, "the temporary directory is in memory");
    assertTrue(cold <= 16 * 1024, cold + " bytes per get");
    assertTrue(readPerGet(Long.MAX_VALUE) < cold / 10);
  }

  private double readPerGet(long warmedBytesMax) throws IOException, InterruptedException {
    try (var store = new RunMeasure(folder, true, 100_000, 100)) {
      String file = "if=" + folder.resolve("data.mdb");
      assertEquals(0, new ProcessBuilder("dd", file, "iflag=nocache", "count=0").start().waitFor());
      new PageCacheWarmer(folder, warmedBytesMax).await();
      return store.get(100).readBytes();
    }
  }
}
