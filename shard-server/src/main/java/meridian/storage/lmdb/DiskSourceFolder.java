package meridian.storage.lmdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import meridian.files.FileTrees;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.Cells;
import meridian.storage.upgrade.SourceFolder;

/// A [SourceFolder] on a real disk.
final class DiskSourceFolder implements SourceFolder {
  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final long PROGRESS_NANOS = 5_000_000_000L;

  private final Path folder;
  private final MapLimits limits;
  private final LmdbFile file;

  private long convertedBytes;
  private long reportedNanos = System.nanoTime();

  DiskSourceFolder(Path folder, MapLimits limits) {
    this.folder = folder;
    this.limits = limits;
    this.file = new LmdbFile(folder);
  }

  @Override
  public String location() {
    return folder.toString();
  }

  @Override
  public boolean hasLmdbFile() {
    return file.exists();
  }

  @Override
  public long lmdbBytes() {
    try {
      return file.bytesUsed();
    } catch (IOException failure) {
      throw unchecked(failure);
    }
  }

  @Override
  public long lmdbCommit() {
    return file.check().txn();
  }

  @Override
  public Cells openLmdbFile() {
    return LmdbCells.openChecked(folder, limits);
  }

  @Override
  public <T> T readLmdbFile(Function<Cells, T> reader) {
    try (LmdbCells cells = LmdbCells.open(folder, limits)) {
      return reader.apply(cells);
    } catch (UncheckedIOException failure) {
      file.checkPages();
      throw new StoreUnusable(
          Objects.requireNonNullElse(failure.getCause(), failure).getMessage()
              + ". All of its file can be read, so the next start may succeed. If it does not, "
              + StoreUnusable.START_EMPTY,
          failure);
    }
  }

  @Override
  public Optional<String> read(String name) {
    try {
      return Optional.of(Files.readString(folder.resolve(name), StandardCharsets.ISO_8859_1));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  @Override
  public void create(String name, String text) {
    try {
      Files.writeString(
          folder.resolve(name), text, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    } catch (IOException failure) {
      throw unchecked(failure);
    }
  }

  @Override
  public void delete(String name) {
    try {
      FileTrees.delete(folder.resolve(name));
    } catch (IOException failure) {
      throw unchecked(failure);
    }
  }

  @Override
  public void sync() {
    try {
      DataDirectory.sync(folder);
    } catch (IOException failure) {
      throw unchecked(failure);
    }
  }

  @Override
  public long freeBytes() {
    try {
      return DataDirectory.freeBytes(folder);
    } catch (IOException failure) {
      throw unchecked(failure);
    }
  }

  @Override
  public boolean isOutOfSpace(RuntimeException failure) {
    return failure instanceof LogStore.NoSpace
        || (failure instanceof UncheckedIOException
            && failure.getCause() instanceof IOException cause
            && DiskLogFiles.isOutOfSpace(folder, cause));
  }

  @Override
  public void inform(String message) {
    LOG.log(Level.INFO, message);
  }

  @Override
  public void warn(String message) {
    LOG.log(Level.WARNING, message);
  }

  @Override
  public void countProgress(long bytes) {
    convertedBytes += bytes;
    if (System.nanoTime() - reportedNanos >= PROGRESS_NANOS) {
      reportedNanos = System.nanoTime();
      inform("Converted %d MiB of the state in %s.".formatted(convertedBytes >> 20, folder));
    }
  }

  /// Wraps an I/O error without changing its message.
  static UncheckedIOException unchecked(IOException failure) {
    return new UncheckedIOException(failure.getMessage(), failure);
  }
}
