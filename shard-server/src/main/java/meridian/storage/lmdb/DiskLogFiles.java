package meridian.storage.lmdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.SingleWriterVariable;
import meridian.storage.wal.LogFiles;

/// The files of a segment log on a real disk. Writes use `O_DIRECT` and `O_DSYNC` where the file
/// system supports that, and otherwise `write` and `fdatasync`.
final class DiskLogFiles implements LogFiles {
  /// Opens files and directories. Tests inject faults here.
  interface Channels {
    Channels REAL =
        (path, options) ->
            FileChannel.open(
                path,
                options,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));

    FileChannel open(Path path, Set<OpenOption> options) throws IOException;
  }

  private interface Io<T> {
    T run() throws IOException;
  }

  /// The error messages that indicate a full disk. Java reports ENOSPC, EDQUOT and EFBIG only as
  /// text.
  private static final List<String> NO_SPACE_MESSAGES =
      List.of("No space left", "uota exceeded", "File too large");

  private static final ThreadLocal<ByteBuffer> BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocate(0));

  private final Path folder;
  private final Channels channels;
  private final Optional<OpenOption> direct;
  private final ExecutorService background =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("meridian-log-files").daemon().factory());

  DiskLogFiles(Path folder, Channels channels) {
    this.folder = folder;
    this.channels = channels;
    this.direct = directOption(folder);
  }

  /// Returns the open option for direct I/O, if it is usable. It is used only on Linux, since
  /// elsewhere `O_DSYNC` may leave data in the drive's cache. The option is in the module
  /// `jdk.unsupported`, which a runtime may lack.
  private static Optional<OpenOption> directOption(Path folder) {
    try {
      Object option =
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
      long alignment = Files.getFileStore(folder).getBlockSize();
      return "Linux".equals(System.getProperty("os.name"))
              && alignment > 0
              && BLOCK_BYTES % alignment == 0
          ? Optional.of((OpenOption) option)
          : Optional.empty();
    } catch (ReflectiveOperationException | IOException | UnsupportedOperationException absent) {
      return Optional.empty();
    }
  }

  private Optional<FileChannel> openDirect(String name, OpenOption... options) {
    if (direct.isEmpty()) {
      return Optional.empty();
    }
    Set<OpenOption> all = new HashSet<>(List.of(options));
    all.add(direct.get());
    try {
      return Optional.of(channels.open(folder.resolve(name), all));
    } catch (IOException | UnsupportedOperationException refused) {
      return Optional.empty(); // The buffered fallback reports any other error.
    }
  }

  private FileChannel openBuffered(String name, OpenOption... options) throws IOException {
    return channels.open(folder.resolve(name), Set.of(options));
  }

  @Override
  public List<String> list() {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.map(path -> path.getFileName().toString()).sorted().toList();
    } catch (NoSuchFileException missing) {
      return List.of();
    } catch (IOException failure) {
      throw failed("Reading", "", failure);
    }
  }

  @Override
  public long size(String name) {
    try {
      return Files.size(folder.resolve(name));
    } catch (NoSuchFileException missing) {
      return 0;
    } catch (IOException failure) {
      throw failed("Reading", name, failure);
    }
  }

  @Override
  public byte[] read(String name, long position, int length) {
    byte[] bytes = new byte[length];
    Optional<FileChannel> uncached = openDirect(name, StandardOpenOption.READ);
    try (FileChannel file =
        uncached.isPresent() ? uncached.get() : openBuffered(name, StandardOpenOption.READ)) {
      ByteBuffer buffer = alignedBuffer(length);
      long available = Math.min(length, file.size() - position);
      for (int count = 0; count >= 0 && buffer.position() < available; ) {
        count = file.read(buffer, position + buffer.position());
      }
      buffer.get(0, bytes, 0, buffer.position());
      return bytes;
    } catch (NoSuchFileException missing) {
      return bytes;
    } catch (IOException failure) {
      throw failed("Reading", name, failure);
    }
  }

  @Override
  public Output open(String name) {
    Optional<FileChannel> synchronous =
        openDirect(
            name, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    FileChannel file =
        synchronous.orElseGet(
            () ->
                writing(
                    name,
                    () -> openBuffered(name, StandardOpenOption.CREATE, StandardOpenOption.WRITE)));
    return new Output() {
      // Whether the next write needs an explicit sync. Even with O_DSYNC the first one does,
      // because a killed process may have left the file's size unsynced.
      private boolean needsForce = true;

      @Override
      public void write(long position, byte[] bytes, int length) {
        ByteBuffer buffer = alignedBuffer(length).put(0, bytes, 0, length);
        try {
          while (buffer.hasRemaining()) {
            file.write(buffer, position + buffer.position());
          }
          if (needsForce) {
            file.force(false);
          }
          needsForce = synchronous.isEmpty();
        } catch (IOException failure) {
          throw writeFailed(name, failure);
        }
      }

      @Override
      public void close() {
        try {
          file.close();
        } catch (IOException harmless) {
          // A failed close loses nothing, because every write was synced.
        }
      }
    };
  }

  @Override
  public void rename(String from, String to) {
    writing(
        to,
        () -> Files.move(folder.resolve(from), folder.resolve(to), StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public boolean delete(String name) {
    return writing(name, () -> Files.deleteIfExists(folder.resolve(name)));
  }

  @Override
  public void syncDirectory() {
    try (FileChannel directory = openBuffered("", StandardOpenOption.READ)) {
      directory.force(true);
    } catch (IOException failure) {
      throw writeFailed("", failure);
    }
  }

  /// Reads all files with retries, to distinguish a bad disk from a transient error.
  ///
  /// @throws StoreUnusable if part of a file remains unreadable
  void checkReadable() throws IOException {
    for (String name : list()) {
      if (Files.isDirectory(folder.resolve(name))) {
        continue; // For example lost+found, if the log has its own disk.
      }
      try (FileChannel file = openBuffered(name, StandardOpenOption.READ)) {
        RetryingFileReader disk =
            new RetryingFileReader(file::read, RetryingFileReader.Pause.DEFAULT);
        for (long at = 0; at < file.size(); at += TRANSFER_BYTES_MAX) {
          disk.read(alignedBuffer((int) Math.min(TRANSFER_BYTES_MAX, file.size() - at)), at);
        }
      } catch (RetryingFileReader.Damaged damaged) {
        throw StoreUnusable.damaged(folder.resolve(name) + " is damaged: " + damaged.getMessage());
      }
    }
  }

  @Override
  public <T> Supplier<T> inBackground(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, background)::join;
  }

  @Override
  public <T> SingleWriterVariable<T> publish(T initial) {
    return new VolatileVariable<>(initial);
  }

  @Override
  public String location() {
    return folder.toString();
  }

  @Override
  public void close() {
    background.close();
  }

  private static ByteBuffer alignedBuffer(int length) {
    if (BUFFER.get().capacity() < length) {
      int capacity = Math.min(2 * length, TRANSFER_BYTES_MAX) + 2 * BLOCK_BYTES;
      BUFFER.set(ByteBuffer.allocateDirect(capacity).alignedSlice(BLOCK_BYTES));
    }
    return BUFFER.get().clear().limit(length);
  }

  private <T> T writing(String name, Io<T> change) {
    try {
      return change.run();
    } catch (IOException failure) {
      throw writeFailed(name, failure);
    }
  }

  private RuntimeException writeFailed(String name, IOException failure) {
    return isOutOfSpace(folder, failure)
        ? new LogStore.NoSpace("No free space for " + folder + ": free some space on its disk.")
        : failed("Writing", name, failure);
  }

  static boolean isOutOfSpace(Path folder, IOException failure) {
    return NO_SPACE_MESSAGES.stream().anyMatch(failure.toString()::contains)
        || isNearlyFull(folder);
  }

  /// Detects a full disk in locales whose error messages are translated.
  private static boolean isNearlyFull(Path folder) {
    try {
      return DataDirectory.freeBytes(folder) < TRANSFER_BYTES_MAX;
    } catch (IOException unknown) {
      return false;
    }
  }

  private Failure failed(String action, String name, IOException cause) {
    return new Failure(
        action + " " + folder.resolve(name) + " failed: " + cause.getMessage(), cause);
  }
}
