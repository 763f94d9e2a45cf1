package meridian.storage.lmdb;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Asks the kernel for the pages ahead of a scan. The kernel's own readahead is off, for the sake
/// of random reads, so a scan would otherwise wait for the disk at every page.
///
/// Rows that were written together are adjacent in the file. The window grows with the distance
/// that the scan has covered without a jump, so a scan of scattered pages reads nothing extra.
final class ScanReadAhead {
  /// Loads the pages of an address range in the background.
  interface Loader {
    void load(long address, long bytes);
  }

  /// The steps that a read may take before it counts as a scan.
  private static final int STEPS_MIN = 8;

  /// The shortest sequential read that gets readahead, and the longest gap within one.
  private static final long NEAR_BYTES = 24 * 1024;

  private static final long PAGE_BYTES = 4 * 1024;
  private static final int WINDOW_FACTOR = 4;
  private static final long WINDOW_BYTES_MAX = 512 * 1024;

  private final Loader loader;
  private int steps;
  private int insertionsSinceSearch;
  private long left;
  private long runStart;
  private long runEnd;
  private long requestedEnd;

  ScanReadAhead() {
    this(Kernel::load);
  }

  ScanReadAhead(Loader loader) {
    this.loader = loader;
  }

  /// Call this at the start of each read.
  void reset() {
    steps = 0;
    runEnd = 0;
  }

  void searching() {
    insertionsSinceSearch = 0;
  }

  /// Notes an insertion. Many without a search fill a gap, and the steps that verify them are no
  /// scan. Overwrites search for each key, and do read the stored pages.
  void inserting() {
    if (++insertionsSinceSearch > STEPS_MIN) {
      reset();
    }
  }

  /// Notes that the cursor is about to leave the cell with this content.
  void leaving(ByteBuffer content) {
    left = steps < STEPS_MIN ? 0 : address(content);
  }

  /// Notes that the cursor has advanced to the cell with this content.
  void advancedTo(ByteBuffer content) {
    if (steps < STEPS_MIN) {
      steps++;
      return;
    }
    long address = address(content);
    // Only arrivals on a page count: once a transaction has changed one, it sees a copy outside the
    // map.
    if (Math.abs(address - left) < PAGE_BYTES) {
      return;
    }
    if (Math.abs(address - runEnd) > NEAR_BYTES) {
      runStart = address;
      requestedEnd = address;
    }
    // A scan may skip a large content, so that one ends the run. See `beforeCopy`.
    runEnd = address;
    long window = Math.min(WINDOW_FACTOR * (address - runStart), WINDOW_BYTES_MAX);
    if (address - runStart >= NEAR_BYTES && address + window / 2 > requestedEnd) {
      long from = Math.max(address, requestedEnd);
      requestedEnd = address + window;
      loader.load(from, requestedEnd - from);
    }
  }

  /// Requests all pages of a large content at once.
  void beforeCopy(ByteBuffer content, int offset, int bytes) {
    if (bytes >= NEAR_BYTES) {
      loader.load(address(content) + offset, bytes);
    }
  }

  private static long address(ByteBuffer content) {
    // A damaged page can report a negative length.
    return content.hasRemaining() ? MemorySegment.ofBuffer(content).address() : 0;
  }

  private static final class Kernel {
    /// The same on Linux and macOS. The advice changes no memory, so any address is harmless.
    private static final int MADV_WILLNEED = 3;

    /// A multiple of every supported page size.
    private static final long ALIGNMENT = 64 * 1024;

    /// Linux shortens a request to the device's readahead limit, which by default is this.
    private static final long REQUEST_BYTES = 128 * 1024;

    /// Linked in the background, since that would stall a node's event loop.
    private static final CompletableFuture<Optional<MethodHandle>> MADVISE =
        CompletableFuture.supplyAsync(Kernel::link).exceptionally(_ -> Optional.empty());

    @SuppressWarnings("restricted") // LMDB needs native access too.
    private static Optional<MethodHandle> link() {
      Linker linker = Linker.nativeLinker();
      return linker
          .defaultLookup()
          .find("madvise")
          .map(
              function ->
                  linker.downcallHandle(
                      function, FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT)));
    }

    static void load(long address, long bytes) {
      Optional<MethodHandle> madvise = MADVISE.getNow(Optional.empty());
      long end = address + bytes;
      for (long from = address & -ALIGNMENT;
          madvise.isPresent() && from < end;
          from += REQUEST_BYTES) {
        try {
          var _ =
              (int)
                  madvise
                      .get()
                      .invokeExact(from, Math.min(REQUEST_BYTES, end - from), MADV_WILLNEED);
        } catch (RuntimeException | Error unchecked) {
          throw unchecked;
        } catch (Throwable impossible) {
          throw new LinkageError("madvise threw a checked exception", impossible);
        }
      }
    }
  }
}
