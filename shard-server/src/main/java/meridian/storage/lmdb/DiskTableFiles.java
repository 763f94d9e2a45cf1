package meridian.storage.lmdb;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.model.Invariant;
import meridian.storage.LogStore;
import meridian.storage.tables.TableFiles;

/// The files of tables in one folder. They are read with positional reads, so that an I/O error is
/// an exception and not a signal.
final class DiskTableFiles implements TableFiles {
  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final Pattern NAME = Pattern.compile("(\\d{1,18})\\.table");
  static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
  private static final int BUFFER_BYTES = 64 << 10;

  /// A file is synced in slices, so that the log's syncs never queue behind a whole table.
  private static final int SYNC_BYTES = 4 << 20;

  /// A slower read of a small block has waited for the disk, or its thread has lost its processor.
  private static final long SLOW_READ_NANOS = 60_000;

  /// Slow reads count as cache misses only while more than one in this many reads is slow.
  private static final int SLOW_READ_WEIGHT = 8;

  /// How many files must fail before the whole disk counts as unreadable.
  private static final int PROBED_FILES_MAX = 8;

  private final Path folder;
  private final int alignment;
  private final ReadRetryPause retryPause;
  private final ReserveFile reserve;
  private final SpareFiles spares;
  private final OpenTableFiles channels;
  private final AtomicLong sizeBytes = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final AtomicLong misses = new AtomicLong();
  private final AtomicInteger slowness = new AtomicInteger();
  private volatile boolean isClosed;

  DiskTableFiles(Path folder) throws IOException {
    this(folder, OpenTableFiles.OF_PROCESS);
  }

  DiskTableFiles(Path folder, OpenTableFiles channels) throws IOException {
    this.channels = channels;
    this.folder = folder;
    this.alignment = DeviceReader.alignmentIn(folder);
    this.retryPause =
        new ReadRetryPause(
            folder.toString(),
            this::isDiskReadable,
            () -> System.nanoTime() / 1_000_000,
            Thread::sleep);
    this.reserve = new ReserveFile(folder);
    this.spares = new SpareFiles(folder.resolveSibling("spare"));
    list().forEach(file -> sizeBytes.addAndGet(path(file).toFile().length()));
  }

  String location() {
    return folder.toString();
  }

  long sizeBytes() {
    return sizeBytes.get();
  }

  SpareFiles spares() {
    return spares;
  }

  long writtenBytes() {
    return writtenBytes.get();
  }

  /// Counts the reads that have probably missed the page cache.
  long misses() {
    return misses.get();
  }

  @Override
  public List<Long> list() {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> NAME.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .map(name -> Long.parseLong(name.group(1)))
          .toList();
    } catch (IOException failure) {
      throw new UncheckedIOException("Listing " + folder + " failed: " + failure, failure);
    }
  }

  @Override
  public Output create(long file) {
    return create(file, SpareFiles.FOR_MERGES);
  }

  @Override
  public Output createForMerge(long file) {
    return create(file, 0);
  }

  private Output create(long file, int sparesToKeep) {
    var _ = spares.replenish(); // Otherwise flushes would take the inodes that merges have freed.
    try {
      createEmpty(path(file), sparesToKeep);
      return new FileOutput(file, new FileOutputStream(path(file).toFile()));
    } catch (IOException failure) {
      throw writeFailure(file, failure);
    }
  }

  private void createEmpty(Path file, int sparesToKeep) throws IOException {
    try {
      Files.createFile(file, OWNER_ONLY);
    } catch (IOException failure) {
      if (!DiskLogFiles.isOutOfSpace(folder, failure) || !spares.moveTo(file, sparesToKeep)) {
        throw failure;
      }
    }
  }

  private final class FileOutput implements Output {
    private final long file;
    private final FileOutputStream raw;
    private final OutputStream buffered;
    private long unsyncedBytes;
    private boolean isFinished;
    private long bytes;

    FileOutput(long file, FileOutputStream raw) {
      this.file = file;
      this.raw = raw;
      this.buffered = new BufferedOutputStream(raw, BUFFER_BYTES);
    }

    @Override
    public void append(byte[] block, int length) {
      try {
        buffered.write(block, 0, length);
        bytes += length;
        unsyncedBytes += length;
        if (unsyncedBytes >= SYNC_BYTES) {
          sync();
        }
      } catch (IOException failure) {
        throw writeFailure(file, failure);
      }
    }

    private void sync() throws IOException {
      buffered.flush();
      raw.getChannel().force(false); // On macOS, only a channel flushes the drive's cache.
      unsyncedBytes = 0;
    }

    @Override
    public void finish() {
      try {
        sync();
        DataDirectory.sync(folder);
        isFinished = true;
      } catch (IOException failure) {
        throw writeFailure(file, failure);
      }
    }

    @Override
    public void close() {
      closeQuietly(raw);
      sizeBytes.addAndGet(isFinished ? bytes : path(file).toFile().length());
      writtenBytes.addAndGet(bytes);
    }
  }

  private RuntimeException writeFailure(long file, IOException failure) {
    return DiskLogFiles.isOutOfSpace(folder, failure)
        ? new LogStore.NoSpace("No free space for " + folder + ": free some space on its disk.")
        : new UncheckedIOException(
            "Writing " + path(file) + " failed: " + failure.getMessage(), failure);
  }

  @Override
  public byte[] read(long file, long position, int length) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        wasInterrupted |= Thread.interrupted();
        FileChannel channel = channels.get(this, file, this::openForReading);
        try {
          return read(channel, position, length);
        } catch (ClosedChannelException evictedOrInterrupted) {
          channels.remove(this, file, channel);
        }
      }
    } catch (IOException failure) {
      channels.close(this, file);
      throw new ReadError(String.valueOf(failure.getMessage()));
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private byte[] read(FileChannel channel, long position, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    long startNanos = System.nanoTime();
    while (buffer.hasRemaining()) {
      // The JDK retains a direct buffer of the largest read for each thread.
      ByteBuffer part = buffer.slice(buffer.position(), Math.min(BUFFER_BYTES, buffer.remaining()));
      if (channel.read(part, position + buffer.position()) < 0) {
        throw new Unreadable("the file is truncated");
      }
      buffer.position(buffer.position() + part.position());
    }
    timed(System.nanoTime() - startNanos - length);
    retryPause.succeeded();
    return buffer.array();
  }

  @Override
  public Source device() {
    return new DeviceReader(this::path, alignment);
  }

  @Override
  public void awaitRetry() {
    retryPause.await();
  }

  /// Whether the start or the end of a recent table can be read from the device. Old damage thus
  /// never looks like an outage for long.
  private boolean isDiskReadable() {
    var device = new DeviceReader(this::path, alignment);
    try {
      return list().stream()
          .sorted(Comparator.reverseOrder())
          .limit(PROBED_FILES_MAX)
          .anyMatch(file -> probe(device, file));
    } catch (UncheckedIOException unlisted) {
      channels.closeAll(this); // The process may lack descriptors.
      return false;
    }
  }

  private boolean probe(DeviceReader device, long file) {
    for (long position : List.of(0L, Math.max(0, path(file).toFile().length() - 1))) {
      try {
        var _ = device.readExactly(file, position, 1);
        return true;
      } catch (ReadError | Unreadable failure) {
        // Another place may be readable.
      }
    }
    return false;
  }

  private void timed(long nanos) {
    if (nanos < SLOW_READ_NANOS) {
      slowness.updateAndGet(level -> Math.max(0, level - 1));
    } else if (slowness.get() < SLOW_READ_WEIGHT * SLOW_READ_WEIGHT) {
      slowness.addAndGet(SLOW_READ_WEIGHT);
    } else {
      misses.incrementAndGet();
    }
  }

  private FileChannel openForReading(long file) {
    Invariant.check(!isClosed, "%s is closed", folder);
    try {
      return FileChannel.open(path(file));
    } catch (NoSuchFileException missing) {
      throw new Unreadable("the file is missing");
    } catch (IOException failure) {
      throw new ReadError(failure.toString());
    }
  }

  @Override
  public void delete(long file) {
    try {
      long bytes = path(file).toFile().length();
      if (Files.deleteIfExists(path(file))) {
        sizeBytes.addAndGet(-bytes);
      }
    } catch (IOException failure) {
      LOG.log(
          Level.WARNING,
          "Cannot delete {0} ({1}). The next start tries again.",
          path(file),
          failure);
    }
    channels.close(this, file);
  }

  /// Makes later reads open their files again. An open file stays readable after it was deleted or
  /// replaced, which would hide the loss until the next start.
  void reopen() {
    channels.closeAll(this);
  }

  @Override
  public long reserveBytes() {
    return reserve.sizeBytes();
  }

  @Override
  public void growReserve(long bytes) {
    reserve.grow(bytes);
  }

  @Override
  public void shrinkReserve(long bytes) {
    reserve.shrink(bytes);
  }

  @Override
  public String describe(long file) {
    return path(file).toString();
  }

  private Path path(long file) {
    return folder.resolve("%08d.table".formatted(file));
  }

  static void closeQuietly(Closeable file) {
    try {
      file.close();
    } catch (IOException harmless) {
      // The file was only read, is already synced, or is about to be deleted.
    }
  }

  @Override
  public void close() {
    isClosed = true;
    channels.closeAll(this);
  }
}
