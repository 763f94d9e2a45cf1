package meridian.sql.engine.eval;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import meridian.sql.engine.json.JsonText;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.spill.TemporaryFiles;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// The memory and the temporary files of one run of a statement. Whoever starts the run closes it.
///
/// There are two budgets. What an operator can move to a file is *borrowed*, and it spills when
/// that budget is used up. What must stay in memory, such as an array that is being built, is
/// *held*, and the statement fails when that budget is exceeded.

public final class Memory implements AutoCloseable {
  private static final int OBJECT_BYTES = 24;
  private static final int REFERENCE_BYTES = 8;

  /// Each account may borrow this fraction of the budget even if others have used it up. It would
  /// otherwise write its rows one at a time.
  private static final int SHARES = 32;

  /// Limits what the statements of a process borrow together. Thread-safe.
  public static final class Pool {
    /// A statement reports to its pool in steps of this size, which keeps contention low.
    private static final int STEP_BYTES = 256 << 10;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    public Pool(long bytesMax) {
      this.bytesMax = bytesMax;
    }
  }

  private static final class Budget {
    final long heldMax;
    final long borrowedMax;
    final TemporaryFiles files;
    final Pool pool;
    long held;
    long borrowed;
    long reported;
    boolean hasSpilled;
    long spilledBytes;

    Budget(long heldMax, long borrowedMax, Pool pool, TemporaryFiles files) {
      this.heldMax = heldMax;
      this.borrowedMax = borrowedMax;
      this.pool = pool;
      this.files = files;
    }

    void borrow(long bytes) {
      borrowed += bytes;
      long steps = borrowed - borrowed % Pool.STEP_BYTES;
      if (steps != reported) {
        pool.bytes.addAndGet(steps - reported);
        reported = steps;
      }
    }

    boolean isUsedUp() {
      return borrowed > borrowedMax || pool.bytes.get() > pool.bytesMax;
    }
  }

  private final Budget budget;
  private final Account root;

  /// A memory without files.
  public Memory(long bytesMax) {
    this(bytesMax, bytesMax, TemporaryFiles.NONE);
  }

  public Memory(long bytesMax, TemporaryFiles files) {
    this(bytesMax / 2, bytesMax / 2, files);
  }

  public Memory(long heldBytesMax, long borrowedBytesMax, TemporaryFiles files) {
    this(heldBytesMax, borrowedBytesMax, new Pool(Long.MAX_VALUE), files);
  }

  public Memory(long heldBytesMax, long borrowedBytesMax, Pool pool, TemporaryFiles files) {
    this(new Budget(heldBytesMax, borrowedBytesMax, pool, files), null);
  }

  private Memory(Budget budget, @Nullable Account parent) {
    this.budget = budget;
    this.root = parent == null ? new Account(null) : parent.open();
  }

  /// Estimates the size of a value or a row.
  public static long sizeOf(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case String text -> 2 * OBJECT_BYTES + 2L * text.length();
      case byte[] data -> OBJECT_BYTES + data.length;
      case BigDecimal number -> 2 * OBJECT_BYTES + number.precision() / 2;
      case Object[] row -> sizeOfAll(Arrays.asList(row));
      case ArrayValue array -> sizeOfAll(array.elements());
      case RecordValue record -> sizeOfAll(record.values());
      case JsonText json -> OBJECT_BYTES + sizeOf(json.text());
      case Jsonb json -> OBJECT_BYTES + (long) REFERENCE_BYTES * json.approximateLength();
      default -> OBJECT_BYTES;
    };
  }

  private static long sizeOfAll(List<@Nullable Object> values) {
    long size = 2 * OBJECT_BYTES;
    for (Object value : values) {
      size += REFERENCE_BYTES + sizeOf(value);
    }
    return size;
  }

  public Account open() {
    return root.open();
  }

  /// What the run holds and borrows at present.
  public long bytes() {
    return budget.held + budget.borrowed;
  }

  /// What the run holds at present. Another thread may ask, and then gets a recent value.
  public long heldBytes() {
    return budget.held;
  }

  /// Whether the run has written a file. Another thread may ask, as for [#heldBytes].
  public boolean hasSpilled() {
    return budget.hasSpilled;
  }

  /// What the run has written to files so far.
  public long spilledBytes() {
    return budget.spilledBytes;
  }

  /// Returns the memory for a statement that runs within this one, and shares its budgets.
  public Memory nested() {
    return new Memory(budget, root);
  }

  /// Deletes all files, and gives back all memory.
  @Override
  public void close() {
    root.close();
  }

  /// The memory and the files of one operator, or of one of its parts.
  public final class Account {
    private final @Nullable Account parent;
    // Most accounts have neither parts nor files.
    private Set<Account> parts = Set.of();
    private List<TemporaryFiles.File> files = List.of();
    private long held;
    private long borrowed;

    private Account(@Nullable Account parent) {
      this.parent = parent;
    }

    /// Returns the account of a part, which ends when this one is released.
    public Account open() {
      var part = new Account(this);
      parts = parts.isEmpty() ? new LinkedHashSet<>(2) : parts;
      parts.add(part);
      return part;
    }

    /// Accounts for a value or a row that must stay in memory.
    public void hold(@Nullable Object value) {
      long size = sizeOf(value);
      held += size;
      budget.held += size;
      if (budget.held > budget.heldMax) {
        throw SqlState.OUT_OF_MEMORY.error(
            "the statement needs more than %d bytes of memory: select fewer rows or columns",
            budget.heldMax);
      }
    }

    /// Accounts for a value or a row that the owner can spill, and returns its size.
    public long borrow(@Nullable Object value) {
      long size = sizeOf(value);
      borrowed += size;
      budget.borrow(size);
      return size;
    }

    /// Whether the owner must spill before it borrows more.
    public boolean isFull() {
      return borrowed > budget.borrowedMax / SHARES && budget.isUsedUp();
    }

    /// How many things of this size the owner may keep without accounting for them.
    long countWithinShare(long bytes) {
      return budget.borrowedMax / SHARES / bytes;
    }

    void countSpilled(int bytes) {
      budget.spilledBytes += bytes;
    }

    TemporaryFiles.File newFile() {
      budget.hasSpilled = true;
      files = files.isEmpty() ? new ArrayList<>() : files;
      files.add(budget.files.create());
      return files.getLast();
    }

    /// Gives back its memory, deletes its files, and closes its parts. It can then be used again.
    public void release() {
      budget.held -= held;
      budget.borrow(-borrowed);
      held = 0;
      borrowed = 0;
      while (!parts.isEmpty()) {
        parts.iterator().next().close();
      }
      while (!files.isEmpty()) {
        files.removeLast().close();
      }
    }

    /// Releases it for the last time.
    public void close() {
      if (parent != null) {
        parent.parts.remove(this);
      }
      release();
    }
  }
}
