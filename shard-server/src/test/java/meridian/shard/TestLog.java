package meridian.shard;

import java.util.Random;
import meridian.storage.LogStore;
import meridian.storage.lmdb.WireRecordFormat;
import meridian.storage.memory.MemoryDisk;
import meridian.storage.memory.MemoryLogFiles;
import meridian.storage.wal.LogOptions;

/// The segment log of a new cluster, in memory.
final class TestLog {
  private final Random random = new Random(0);
  private final MemoryLogFiles files = new MemoryLogFiles(random);
  private final MemoryDisk disk;

  TestLog(MemoryDisk disk) {
    this.disk = disk;
  }

  /// Opens the log as after a power failure.
  LogStore open() {
    files.losePower();
    var options =
        new LogOptions(new WireRecordFormat(), 16 << 10, 1 << 20, disk::archiveBytesMax, random);
    return files.openLog(options);
  }
}
