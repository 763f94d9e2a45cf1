package meridian.sql.engine.eval;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// An external merge sort, which keeps the order of equal rows. Each time that memory is full, its
/// rows become a sorted run in a file.

public final class Sorter {
  private static final int FAN_IN_MAX = 128;

  /// About the memory of a decoded page of small rows.
  private static final int PAGE_MEMORY_BYTES = 1 << 15;

  private final Comparator<@Nullable Object[]> order;
  private final long wanted;
  private final Memory.Account owner;
  private final Memory.Account memory;
  private final Context context;
  private List<@Nullable Object[]> recent = new ArrayList<>();
  private long pageBytesMax = PAGE_MEMORY_BYTES;

  private @Nullable Pages runs;

  /// The position of each run in `runs`, and then the end of the last.
  private List<Long> bounds = new ArrayList<>(List.of(0L));

  /// The sorter and its result last until `owner` is released.
  public Sorter(Comparator<@Nullable Object[]> order, Memory.Account owner, Context context) {
    this(order, Long.MAX_VALUE, owner, context);
  }

  /// @param wanted how many rows of the result will be read. It holds only about twice as many.
  public Sorter(
      Comparator<@Nullable Object[]> order, long wanted, Memory.Account owner, Context context) {
    this.order = order;
    this.wanted = wanted;
    this.owner = owner;
    this.memory = owner.open();
    this.context = context;
  }

  public void add(@Nullable Object[] row) {
    recent.add(row);
    pageBytesMax = Math.max(pageBytesMax, memory.borrow(row));
    if (recent.size() / 2 > wanted && (recent.size() >= Batches.SIZE || memory.isFull())) {
      sortRecent();
      memory.release();
      recent.forEach(memory::borrow);
    }
    if (memory.isFull()) {
      spill();
    }
  }

  private void sortRecent() {
    recent.sort(order);
    if (recent.size() > wanted) {
      recent.subList((int) wanted, recent.size()).clear();
    }
  }

  private void spill() {
    Pages pages = runs == null ? new Pages(owner) : runs;
    runs = pages;
    sortRecent();
    write(recent.iterator(), pages, bounds);
    recent = new ArrayList<>();
    memory.release();
  }

  private void write(Iterator<@Nullable Object[]> run, Pages pages, List<Long> ends) {
    for (long left = wanted; left > 0 && run.hasNext(); left--) {
      pages.add(run.next());
    }
    pages.flush();
    ends.add(pages.size());
  }

  /// Returns the rows in order. No row can be added afterwards.
  public Iterator<@Nullable Object[]> sorted() {
    Pages pages = runs;
    if (pages == null) {
      sortRecent();
      return recent.iterator();
    }
    spill();
    // A merge holds one page of each run.
    int fanIn = Math.clamp(memory.countWithinShare(pageBytesMax), 2, FAN_IN_MAX);
    while (bounds.size() - 1 > fanIn) {
      var longer = new Pages(owner);
      var ends = new ArrayList<>(List.of(0L));
      for (int first = 0; first < bounds.size() - 1; first += fanIn) {
        write(merge(pages, first, Math.min(first + fanIn, bounds.size() - 1)), longer, ends);
      }
      pages.delete();
      pages = longer;
      bounds = ends;
    }
    return merge(pages, 0, bounds.size() - 1);
  }

  private Merge merge(Pages pages, int first, int end) {
    var sources = new ArrayList<Iterator<@Nullable Object[]>>();
    for (int run = first; run < end; run++) {
      sources.add(pages.iterator(bounds.get(run), bounds.get(run + 1)));
    }
    return new Merge(sources, order, context);
  }
}
