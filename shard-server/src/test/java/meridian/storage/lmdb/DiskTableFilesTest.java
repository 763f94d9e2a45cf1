package meridian.storage.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import meridian.storage.tables.TableFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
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

  @Test
  void theDeviceGivesTheSameBytesAtAnyAlignment(@TempDir Path folder) throws IOException {
    var random = new SplittableRandom(1);
    byte[] content = new byte[300_001];
    random.nextBytes(content);
    try (var files = new DiskTableFiles(folder)) {
      Files.write(Path.of(files.describe(1)), content);
      TableFiles.Source device = files.device();
      for (int read = 0; read < 40; read++) {
        int to = read == 0 ? content.length : random.nextInt(1, content.length);
        int from = Math.max(0, to - random.nextInt(1, read % 4 == 1 ? 200_000 : 5_000));
        assertArrayEquals(Arrays.copyOfRange(content, from, to), device.read(1, from, to - from));
      }
      assertThrows(TableFiles.Unreadable.class, () -> device.read(1, content.length - 1, 2));
      assertThrows(TableFiles.Unreadable.class, () -> device.read(1, content.length + 9, 2));
      assertThrows(TableFiles.Unreadable.class, () -> device.read(2, 0, 1));
    }
  }

  /// A directory in place of a table makes the operating system fail each read.
  @Test
  void anErrorOfTheOperatingSystemMayBeRetried(@TempDir Path folder) throws IOException {
    try (var files = new DiskTableFiles(folder)) {
      Files.createDirectory(Path.of(files.describe(1)));
      assertThrows(TableFiles.ReadError.class, () -> files.read(1, 0, 1));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void allStoresTogetherTakeAQuarterOfTheDescriptors(@TempDir Path folder) throws IOException {
    var open = new OpenTableFiles(40);
    try (var one = new DiskTableFiles(Files.createDirectory(folder.resolve("1")), open);
        var other = new DiskTableFiles(Files.createDirectory(folder.resolve("2")), open)) {
      for (byte file = 1; file <= 20; file++) {
        Files.write(Path.of(one.describe(file)), new byte[] {file});
        Files.write(Path.of(other.describe(file)), new byte[] {(byte) -file});
        assertEquals(file, one.read(file, 0, 1)[0]);
        assertEquals(-file, other.read(file, 0, 1)[0]);
      }
      assertEquals(10, descriptorsIn(folder));
    }
    assertEquals(0, descriptorsIn(folder));
  }

  private static int descriptorsIn(Path folder) throws IOException {
    int count = 0;
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          count += Files.readSymbolicLink(descriptor).startsWith(folder.toRealPath()) ? 1 : 0;
        } catch (NoSuchFileException closed) {
          // It was another test's.
        }
      }
    }
    return count;
  }
}
