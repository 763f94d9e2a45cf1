package meridian.storage.lmdb;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads a state file sequentially in the background, if it fits in memory. LMDB runs without
/// readahead, so after a reboot it would otherwise load the file one random page at a time.
public final class PageCacheWarmer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final int READ_BYTES = 256 * 1024;

  private final Thread thread;
  private volatile boolean isStopped;

  /// Starts reading, unless the file has more than `bytesMax` in use.
  PageCacheWarmer(Path folder, long bytesMax) {
    LmdbFile.Meta meta = new LmdbFile(folder).check();
    long bytes = (meta.lastPage() + 1) * meta.pageBytes();
    thread =
        Thread.ofPlatform()
            .name("meridian-warm")
            .daemon()
            .start(() -> read(folder.resolve("data.mdb"), bytes <= bytesMax ? bytes : 0));
  }

  /// Warms a store before its first flush. A server's nodes may together fill half of the memory
  /// beyond its heap.
  ///
  /// @param heapBytes this node's share of the heap
  public static PageCacheWarmer start(DataDirectory directory, long heapBytes) {
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    long heap = Runtime.getRuntime().maxMemory();
    return new PageCacheWarmer(
        directory.state(), (long) ((memory - heap) / 2.0 * heapBytes / heap));
  }

  private void read(Path path, long bytes) {
    try (FileChannel file = FileChannel.open(path)) {
      ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
      for (long position = 0; position < bytes && !isStopped; position += READ_BYTES) {
        file.read(buffer.clear(), position);
      }
    } catch (IOException failure) {
      LOG.log(Level.WARNING, "Cannot preload {0} ({1}). Check the disk.", path, failure);
    }
  }

  void await() {
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    isStopped = true;
    await();
  }
}
