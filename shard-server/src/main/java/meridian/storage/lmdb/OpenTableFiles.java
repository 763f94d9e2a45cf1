package meridian.storage.lmdb;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.util.Objects;
import java.util.function.LongFunction;

/// Keeps the most used tables open. All stores of a process share one limit, since they share its
/// file descriptors. Thread-safe.
final class OpenTableFiles {
  /// Half of the most descriptors that the `ConnectionBudget` leaves to a server's own use.
  private static final long OPEN_FILES_MAX = 2_048;

  static final OpenTableFiles OF_PROCESS =
      new OpenTableFiles(
          ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                  && unix.getMaxFileDescriptorCount() > 0
              ? unix.getMaxFileDescriptorCount()
              : Long.MAX_VALUE);

  private record Name(DiskTableFiles store, long file) {}

  private final Cache<Name, FileChannel> channels;

  /// @param descriptorsMax the limit of the process, of which tables take at most a quarter
  OpenTableFiles(long descriptorsMax) {
    this.channels =
        Caffeine.newBuilder()
            .maximumSize(Math.min(OPEN_FILES_MAX, descriptorsMax / 4))
            .executor(Runnable::run)
            .<Name, FileChannel>removalListener(
                (_, channel, _) -> DiskTableFiles.closeQuietly(Objects.requireNonNull(channel)))
            .build();
  }

  /// Returns a file's channel, which an eviction may close at any time.
  FileChannel get(DiskTableFiles store, long file, LongFunction<FileChannel> open) {
    return channels.get(new Name(store, file), name -> open.apply(name.file));
  }

  /// Forgets a closed channel, unless another has replaced it.
  void remove(DiskTableFiles store, long file, FileChannel closed) {
    channels.asMap().remove(new Name(store, file), closed);
  }

  void close(DiskTableFiles store, long file) {
    channels.invalidate(new Name(store, file));
  }

  void closeAll(DiskTableFiles store) {
    channels.asMap().keySet().removeIf(name -> name.store.equals(store));
  }
}
