package meridian.sql.engine.eval;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import meridian.sql.engine.catalog.Batches;
import org.jspecify.annotations.Nullable;

/// A list of rows that only grows. The older rows move to a file when memory is full.

public final class RowBuffer {
  private final Memory.Account owner;
  private final Memory.Account memory;
  private List<@Nullable Object[]> recent = new ArrayList<>();
  private @Nullable Pages spilled;
  private long size;

  /// The buffer lasts until it or `owner` is released.
  public RowBuffer(Memory.Account owner) {
    this.owner = owner;
    this.memory = owner.open();
  }

  public long size() {
    return size;
  }

  public void add(@Nullable Object[] row) {
    recent.add(row);
    size++;
    memory.borrow(row);
    if (memory.isFull()) {
      Pages pages = spilled == null ? new Pages(owner) : spilled;
      spilled = pages;
      recent.forEach(pages::add);
      pages.flush();
      recent = new ArrayList<>();
      memory.release();
    }
  }

  public @Nullable Object[] get(long position) {
    long index = position - (size - recent.size());
    return index >= 0 ? recent.get((int) index) : requireNonNull(spilled).get(position);
  }

  /// Returns the rows from the first one. It also sees those that are added later.
  public Iterator<@Nullable Object[]> iterator() {
    return new Iterator<>() {
      private long position;

      @Override
      public boolean hasNext() {
        return position < size;
      }

      @Override
      public @Nullable Object[] next() {
        return get(position++);
      }
    };
  }

  public Batches reader() {
    return Batches.of(iterator());
  }

  /// Gives back the memory and the file. The buffer cannot be used afterwards.
  public void release() {
    memory.close();
    recent = List.of();
    if (spilled != null) {
      spilled.delete();
    }
  }
}
