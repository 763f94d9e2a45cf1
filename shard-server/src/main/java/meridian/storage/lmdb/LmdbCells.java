package meridian.storage.lmdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.storage.LogStore;
import meridian.storage.StoreUnusable;
import meridian.storage.cells.Cells;
import meridian.storage.cells.SingleWriterVariable;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;

/// Stores cells in one LMDB environment. An update is one write transaction, synced before it
/// returns. One thread updates while others may read. A read sees the last completed update and
/// releases its snapshot on return, so no pages stay pinned.
final class LmdbCells implements Cells {
  private static final System.Logger LOG = System.getLogger("meridian.storage");
  private static final boolean IS_MAC = System.getProperty("os.name", "").startsWith("Mac");

  /// With less free space than this, an I/O error counts as a full disk, because LMDB reports a
  /// short write as an I/O error. Retrying is safe even after a failed sync: the next transaction
  /// rewrites all its pages, and all earlier ones were synced.
  private static final long BYTES_LEFT_MIN = 1024 * 1024;

  /// The number of consecutive I/O errors after which a write counts as failed (rule F2). A single
  /// error may be a full disk, on which another process freed space before it was checked.
  private static final int ATTEMPTS_MAX = 3;

  // The `errno` values for lack of space (EFBIG, ENOSPC, EDQUOT), and EIO.
  private static final int FILE_TOO_LARGE = 27;
  private static final int NO_SPACE = 28;
  private static final int QUOTA_EXCEEDED = IS_MAC ? 69 : 122;
  private static final int IO_ERROR = 5;

  private static final long SMALL_BYTES = 64 * 1024 * 1024;
  private static final int FILE_MODE = 0600;
  private static final int READERS_MAX = 32;

  private final Path folder;
  private final LmdbFile file;
  private final UncleanExitCounter uncleanExits;
  private final Optional<CommitBarrier> barrier;
  private final MapLimits limits;
  private final Env<ByteBuffer> env;
  private final Dbi<ByteBuffer> dbi;

  /// Keeps reads from overlapping a resize or close of the memory map, as LMDB requires. A read
  /// takes one permit; resizing or closing takes all.
  private final Semaphore gate = new Semaphore(READERS_MAX, true);

  /// A read transaction, which is reset between reads.
  private record ReadSlot(Txn<ByteBuffer> txn, LmdbCursor view) {}

  private final Queue<ReadSlot> idle = new ArrayBlockingQueue<>(READERS_MAX);

  /// The buffer for cell names in write transactions.
  private final ByteBuffer nameIn = ByteBuffer.allocateDirect(NAME_BYTES_MAX);

  private long mapBytes;

  private volatile boolean unreadable;

  /// Whether a failed resize has left the environment without a memory map. LMDB removes the old
  /// map before it creates the new one, so starting a transaction would then crash the process.
  /// Guarded by `gate`.
  private boolean unmapped;

  /// Set after a failed write or sync. The durable state is then unknown, so further writes are
  /// refused.
  private boolean failed;

  /// Durably creates an empty environment, replacing the remains of any earlier attempt.
  static void create(Path folder, long mapBytes) throws IOException {
    Files.createDirectories(folder);
    LmdbFile file = new LmdbFile(folder);
    file.delete();
    try {
      environment(folder, mapBytes).close();
    } catch (LmdbException failure) {
      throw new IOException("cannot create " + folder + ": " + failure.getMessage(), failure);
    }
    file.sync();
  }

  /// Opens an existing environment. The pages of a small file are always verified first, since that
  /// is fast; those of a large one only after repeated unclean shutdowns.
  ///
  /// @throws StoreUnusable if the file is missing or must not be opened
  static LmdbCells open(Path folder, MapLimits limits) {
    return open(folder, limits, IS_MAC);
  }

  /// Like [#open], but always verifies all pages first.
  static LmdbCells openChecked(Path folder, MapLimits limits) {
    return open(folder, limits, IS_MAC, Long.MAX_VALUE);
  }

  static LmdbCells open(Path folder, MapLimits limits, boolean needsBarrier) {
    return open(folder, limits, needsBarrier, SMALL_BYTES);
  }

  private static LmdbCells open(
      Path folder, MapLimits limits, boolean needsBarrier, long checkedBytesMax) {
    try {
      new CommitBarrier(folder).recover();
      LmdbFile file = new LmdbFile(folder);
      LmdbFile.Meta meta = file.check();
      new DamageMark(folder).check();
      UncleanExitCounter ends = new UncleanExitCounter(folder);
      if (ends.suggestsDamage() || meta.lastPage() * meta.pageBytes() <= checkedBytesMax) {
        file.checkPages();
        ends.reset();
      }
      long mapBytes = Math.max(limits.bytesFirst(), meta.mapBytes());
      file.extend(mapBytes);
      return new LmdbCells(
          folder, file, limits, environment(folder, mapBytes), mapBytes, needsBarrier);
    } catch (IOException | LmdbException failure) {
      throw new StoreUnusable(
          "Cannot open the store in "
              + folder
              + " ("
              + failure.getMessage()
              + "). Check that the disk is mounted for writing, has free space, and that this user owns the"
              + " directory.",
          failure);
    }
  }

  /// Opens an environment without readahead, with which each page fault would read hundreds of
  /// unrelated pages. Scans use [ScanReadAhead].
  private static Env<ByteBuffer> environment(Path folder, long mapBytes) {
    NativeLibraries.load(folder);
    return Env.builder()
        .mapSize(mapBytes)
        .maxDbs(0)
        .maxReaders(READERS_MAX)
        .filePermissions(FILE_MODE)
        .flags(EnvFlags.MDB_NOTLS, EnvFlags.MDB_NORDAHEAD)
        .open(folder);
  }

  private LmdbCells(
      Path folder,
      LmdbFile file,
      MapLimits limits,
      Env<ByteBuffer> env,
      long mapBytes,
      boolean needsBarrier) {
    this.folder = folder;
    this.file = file;
    this.uncleanExits = new UncleanExitCounter(folder);
    this.barrier = needsBarrier ? Optional.of(new CommitBarrier(folder)) : Optional.empty();
    this.limits = limits;
    this.env = env;
    this.mapBytes = mapBytes;
    this.dbi = env.dbiBuilder().unnamed().defaultComparator().open();
    uncleanExits.begin();
  }

  private ReadSlot newSlot() {
    Txn<ByteBuffer> txn = env.txnRead();
    var view = new LmdbCursor(dbi, txn, ByteBuffer.allocateDirect(NAME_BYTES_MAX));
    txn.reset();
    return new ReadSlot(txn, view);
  }

  @Override
  public synchronized void update(Consumer<Writer> step) {
    if (failed) {
      throw new UncheckedIOException(
          new IOException("writing to " + folder + " has failed before"));
    }
    barrier.ifPresent(this::beginCommit);
    while (!tryUpdate(step, ATTEMPTS_MAX)) {
      grow();
    }
    barrier.ifPresent(this::endCommit);
  }

  private void beginCommit(CommitBarrier commit) {
    try {
      commit.begin();
    } catch (IOException failure) {
      throw bytesLeft() < BYTES_LEFT_MIN ? noSpace() : failure("Writing", failure);
    }
  }

  private void endCommit(CommitBarrier commit) {
    try {
      commit.end();
    } catch (IOException failure) {
      failed = true;
      throw failure("Writing", failure);
    }
  }

  @Override
  public <R> R read(Function<Reader, R> query) {
    gate.acquireUninterruptibly();
    try {
      if (env.isClosed()) {
        throw new IllegalStateException(folder + " is closed");
      }
      if (unmapped) {
        throw new UncheckedIOException(
            new IOException("enlarging " + folder + " has failed before"));
      }
      ReadSlot slot = Objects.requireNonNullElseGet(idle.poll(), this::newSlot);
      slot.txn.renew();
      try {
        slot.view.renew();
        return query.apply(slot.view);
      } finally {
        slot.txn.reset();
        idle.add(slot);
      }
    } catch (LmdbException | InternalError failure) {
      // The JVM reports an unreadable mapped page as an `InternalError`.
      unreadable = true;
      uncleanExits.recordReadFailure();
      throw failure("Reading", failure);
    } finally {
      gate.release();
    }
  }

  /// Checks all pages, and rewrites those that only the page cache still has.
  ///
  /// @param verifyContent checks the cells, once their pages are known to be safe to read
  /// @throws StoreUnusable if the cached copy is damaged too
  synchronized void scrub(Runnable verifyContent) throws IOException {
    file.checkPages();
    verifyContent.run();
    Path path = folder.resolve(LmdbFile.NAME);
    var device = new DeviceReader(_ -> path, DeviceReader.alignmentIn(folder));
    int rewritten = CatalogScrub.repair(path, file.check(), device);
    if (rewritten > 0) {
      LOG.log(
          Level.WARNING,
          "{0} pages of {1} were damaged on the disk, and have been rewritten. Check the disk.",
          rewritten,
          path);
    }
  }

  @Override
  public String location() {
    return folder.toString();
  }

  @Override
  public <T> SingleWriterVariable<T> publish(T initial) {
    return new VolatileVariable<>(initial);
  }

  @Override
  public synchronized void close() {
    gate.acquireUninterruptibly(READERS_MAX);
    try {
      if (!env.isClosed()) {
        for (ReadSlot slot : idle) {
          slot.view.close();
          slot.txn.close();
        }
        env.close();
        boolean needsUndo = failed && barrier.isPresent();
        if (!unreadable && !needsUndo) {
          uncleanExits.reset();
        }
      }
    } finally {
      gate.release(READERS_MAX);
    }
  }

  /// Runs a step in a transaction; false if the map is too small for it.
  private boolean tryUpdate(Consumer<Writer> step, int attempts) {
    long id = 0;
    try (Txn<ByteBuffer> txn = env.txnWrite()) {
      id = txn.id();
      try (LmdbCursor view = new LmdbCursor(dbi, txn, nameIn)) {
        step.accept(view);
      }
      txn.commit();
      return true;
    } catch (Env.MapFullException full) {
      return false;
    } catch (LmdbException failure) {
      if (isOutOfSpace(failure) && isUntouchedBy(id)) {
        throw noSpace();
      }
      if (code(failure) == IO_ERROR && attempts > 1 && isUntouchedBy(id)) {
        LOG.log(
            Level.WARNING,
            "A write to {0} failed and is repeated. If the disk was not full just now, check it.",
            folder);
        return tryUpdate(step, attempts - 1);
      }
      failed = true;
      throw failure("Writing", failure);
    } catch (InternalError unreadablePage) {
      failed = true;
      uncleanExits.recordReadFailure();
      throw failure("Reading", unreadablePage);
    }
  }

  /// Doubles the map.
  private void grow() {
    long larger = Math.min(2 * mapBytes, limits.bytesMax());
    if (larger <= mapBytes) {
      throw new LogStore.NoSpace(folder + " has reached its limit of " + mapBytes + " bytes.");
    }
    try {
      file.extend(larger);
    } catch (IOException refused) {
      throw new LogStore.NoSpace("No free space for " + folder + ": " + refused.getMessage());
    }
    gate.acquireUninterruptibly(READERS_MAX);
    try {
      env.setMapSize(larger);
      mapBytes = larger;
    } catch (LmdbException failure) {
      failed = true;
      unmapped = true;
      throw failure("Enlarging", failure);
    } finally {
      gate.release(READERS_MAX);
    }
  }

  private boolean isOutOfSpace(LmdbException failure) {
    return switch (code(failure)) {
      case NO_SPACE, FILE_TOO_LARGE -> true;
      case IO_ERROR -> bytesLeft() < BYTES_LEFT_MIN;
      default -> code(failure) == QUOTA_EXCEEDED;
    };
  }

  private static int code(LmdbException failure) {
    return failure instanceof LmdbNativeException known ? known.resultCode() : 0;
  }

  private long bytesLeft() {
    try {
      return DataDirectory.freeBytes(folder);
    } catch (IOException unknown) {
      return Long.MAX_VALUE;
    }
  }

  /// Whether a failed transaction left the environment unchanged and ready for the next.
  private boolean isUntouchedBy(long id) {
    try (Txn<ByteBuffer> probe = env.txnWrite()) {
      return probe.id() == id;
    } catch (LmdbException broken) {
      return false;
    }
  }

  private LogStore.NoSpace noSpace() {
    return new LogStore.NoSpace("No free space for " + folder + ": free some space on its disk.");
  }

  private UncheckedIOException failure(String what, Throwable cause) {
    return new UncheckedIOException(
        new IOException(what + " " + folder + " failed: " + cause.getMessage(), cause));
  }
}
