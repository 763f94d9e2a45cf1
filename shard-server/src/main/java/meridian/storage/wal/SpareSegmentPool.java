package meridian.storage.wal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.storage.LogStore;

/// A pool of allocated segment files that hold no live record. Overwriting one changes no file
/// system metadata and needs no free space. The last two spares are reserved, so that a full disk
/// can still commit the cut that frees space (rule M19).
final class SpareSegmentPool {
  static final byte[] ZEROS = new byte[LogFiles.TRANSFER_BYTES_MAX];

  /// The number of spare files reserved for a full disk. Two suffice, because batches without
  /// entries or votes can alternate between them indefinitely.
  private static final int RESERVE_FILES = 2;

  private static final int SPARES_MIN = RESERVE_FILES + 1;

  /// The maximum number of spares. One flush frees several seconds' worth of segments.
  static final int SPARES_MAX = 10;

  /// A file that can hold the next segment.
  ///
  /// @param bytes the file's size; zero if it does not exist yet
  record Spare(long file, long bytes) {}

  private final LogFiles files;

  /// The available spare files. `trim` puts the most suitable first.
  private final List<Spare> spares = new ArrayList<>();

  private final List<Supplier<Optional<Spare>>> pending = new ArrayList<>();
  private long lastFile;
  private long targetBytes;

  /// Creates a pool from the existing segment files that are not in use.
  SpareSegmentPool(LogFiles files, Collection<Segment> inUse, long targetBytes) {
    this.files = files;
    this.targetBytes = targetBytes;
    List<Long> used = inUse.stream().map(Segment::file).toList();
    List<Long> found = Segment.filesIn(files);
    lastFile = Stream.concat(used.stream(), found.stream()).reduce(0L, Math::max);
    found.stream().filter(file -> !used.contains(file)).forEach(this::recycle);
  }

  long targetBytes() {
    return targetBytes;
  }

  void recycle(long file) {
    long bytes = wholeBlocks(files.size(Segment.name(file)));
    if (bytes > 0) {
      spares.add(new Spare(file, bytes));
    } else {
      discard(file);
    }
  }

  /// Takes a spare file from the pool, or returns a new file if only the reserved ones remain.
  Spare take(long bytes) {
    awaitPending();
    return spares.size() < SPARES_MIN
        ? new Spare(++lastFile, 0)
        : takeAny(bytes).orElseGet(spares::removeFirst);
  }

  /// Takes the most suitable spare file, unless only the reserved ones remain.
  Optional<Spare> takeUnreserved() {
    awaitPending();
    return spares.size() < SPARES_MIN ? Optional.empty() : Optional.of(spares.removeFirst());
  }

  /// Takes a spare file of at least this size, even one reserved for a full disk.
  Optional<Spare> takeAny(long bytes) {
    Optional<Spare> found = spares.stream().filter(spare -> spare.bytes >= bytes).findFirst();
    found.ifPresent(spares::remove);
    return found;
  }

  /// Allocates any missing files of the reserve for a full disk.
  ///
  /// @throws LogStore.NoSpace if the reserve is incomplete and cannot be restored
  void requireReserve(long bytes) {
    awaitPending();
    while (spares.size() < RESERVE_FILES) {
      spares.add(allocate(++lastFile, wholeBlocks(bytes)));
    }
  }

  /// Allocates and deletes files in the background, so that spares of about this size are ready.
  void prepare(long bytes) {
    awaitPending();
    long size = wholeBlocks(bytes);
    targetBytes = size;
    for (long ready = spares.stream().filter(this::isSuitable).count();
        ready < SPARES_MIN;
        ready++) {
      long file = ++lastFile;
      pending.add(files.inBackground(() -> attempt(() -> allocate(file, size))));
    }
    trim();
  }

  static void fillWithZeros(LogFiles files, long file, long from, long to) {
    try (LogFiles.Output out = files.open(Segment.name(file))) {
      for (long at = from; at < to; at += ZEROS.length) {
        out.write(at, ZEROS, (int) Math.min(ZEROS.length, to - at));
      }
    }
    files.syncDirectory();
  }

  void awaitPending() {
    if (!pending.isEmpty()) {
      pending.forEach(allocation -> allocation.get().ifPresent(spares::add));
      pending.clear();
      trim();
    }
  }

  private void trim() {
    spares.sort(Comparator.comparing(this::isSuitable).thenComparingLong(Spare::bytes).reversed());
    while (spares.size() > SPARES_MAX
        || (spares.size() > SPARES_MIN && !isSuitable(spares.getLast()))) {
      discard(spares.removeLast().file);
    }
  }

  private boolean isSuitable(Spare spare) {
    return 3 * spare.bytes > targetBytes && spare.bytes < 3 * targetBytes;
  }

  private Spare allocate(long file, long bytes) {
    try {
      fillWithZeros(files, file, 0, bytes);
      return new Spare(file, bytes);
    } catch (LogStore.NoSpace | LogFiles.Failure failure) {
      files.delete(Segment.name(file));
      throw failure;
    }
  }

  private void discard(long file) {
    files.inBackground(() -> attempt(() -> files.delete(Segment.name(file))));
  }

  /// Runs background work and ignores I/O errors, since no data depends on it. If the fault
  /// persists, a commit reports it.
  static <T> Optional<T> attempt(Supplier<T> work) {
    try {
      return Optional.of(work.get());
    } catch (LogStore.NoSpace | LogFiles.Failure failure) {
      return Optional.empty();
    }
  }

  private static long wholeBlocks(long bytes) {
    return bytes - bytes % LogFiles.BLOCK_BYTES;
  }
}
