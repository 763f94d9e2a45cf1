package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import meridian.storage.LogStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;

/// Tests that the store enlarges LMDB's fixed-size memory map automatically. The tests create their
/// own directories, so that the mutant runner can run them.
class MapGrowthTest {
  private static final int SMALL = 64 * 1024;
  private static final MapLimits GROWING = new MapLimits(SMALL, 1L << 30);
  private static final MapLimits FIXED = new MapLimits(SMALL, SMALL);

  @Test
  void theMapGrowsByItselfAndOnlyToItsLimit() throws IOException {
    Path folder = Files.createTempDirectory("meridian-map");
    byte[] name = {1};
    byte[] large = new byte[1 << 20];
    try {
      LmdbCells.create(folder, SMALL);
      try (LmdbCells cells = LmdbCells.open(folder, FIXED)) {
        cells.update(writer -> writer.put(name, name));
        assertThrows(LogStore.NoSpace.class, () -> cells.update(writer -> writer.put(name, large)));
      }
      try (LmdbCells cells = LmdbCells.open(folder, GROWING)) {
        assertArrayEquals(name, cells.read(reader -> reader.get(name)).orElseThrow());
        cells.update(writer -> writer.put(name, large));
      }
      try (LmdbCells cells = LmdbCells.open(folder, GROWING)) {
        assertArrayEquals(large, cells.read(reader -> reader.get(name)).orElseThrow());
      }
    } finally {
      delete(folder);
    }
  }

  /// LMDB cannot map a device, just as it cannot map a file once the address space is exhausted.
  @Test
  @EnabledOnOs(OS.LINUX)
  void aStoreThatHasLostItsMapThrowsAndOpensAgain() throws IOException {
    Path folder = Files.createTempDirectory("meridian-map");
    byte[] name = {1};
    try {
      LmdbCells.create(folder, SMALL);
      try (LmdbCells cells = LmdbCells.open(folder, GROWING)) {
        cells.update(writer -> writer.put(name, name));
        Executable growth = () -> cells.update(writer -> writer.put(name, new byte[2 * SMALL]));
        FileDescriptors.leadingTo(
            "/dev/full",
            FileDescriptors.ofPages(folder.resolve("data.mdb")),
            () -> assertThrows(UncheckedIOException.class, growth));
        assertThrows(UncheckedIOException.class, () -> cells.read(reader -> reader.get(name)));
        assertThrows(UncheckedIOException.class, growth);
      }
      try (LmdbCells cells = LmdbCells.open(folder, GROWING)) {
        assertArrayEquals(name, cells.read(reader -> reader.get(name)).orElseThrow());
      }
    } finally {
      delete(folder);
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
