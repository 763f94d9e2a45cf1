package meridian.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the reading of Linux's statistics of block devices.
class KernelCountersTest {
  @Test
  void onlyPhysicalDisksCountTheirWrittenSectors(@TempDir Path devices) throws IOException {
    assertEquals(OptionalLong.empty(), KernelCounters.deviceBytes(devices.resolve("absent")));
    for (String name : new String[] {"sda", "nvme0n1", "dm-0"}) {
      Path disk = Files.createDirectory(devices.resolve(name));
      Files.writeString(disk.resolve("stat"), "  11  12  13  14  15  16  100  18  0  20  21\n");
      if (!name.startsWith("dm")) {
        Files.createDirectory(disk.resolve("device"));
      }
    }

    assertEquals(OptionalLong.of(2 * 100 * 512), KernelCounters.deviceBytes(devices));
  }
}
