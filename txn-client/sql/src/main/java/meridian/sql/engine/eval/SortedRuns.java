package meridian.sql.engine.eval;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// A log in temporary files that can be searched by key. Each row begins with its key, an array of
/// bytes, and its position in the log, a `Long`. The log is a series of runs, each sorted by those
/// two. Runs are merged only once a search would have to visit many.
public final class SortedRuns {
  public static final Comparator<@Nullable Object[]> ORDER =
      Comparator.<@Nullable Object[], byte[]>comparing(SortedRuns::keyOf, Arrays::compareUnsigned)
          .thenComparingLong(SortedRuns::positionOf);

  private static final int SEARCHED_RUNS_MAX = 8;
  private static final int FAN_IN_MAX = 64;

  private final Memory.Account memory;
  private final Context context;

  /// Oldest first.
  private final List<Run> runs = new ArrayList<>();

  public SortedRuns(Memory.Account memory, Context context) {
    this.memory = memory;
    this.context = context;
  }

  public static byte[] keyOf(@Nullable Object[] row) {
    return (byte[]) requireNonNull(row[0]);
  }

  public static long positionOf(@Nullable Object[] row) {
    return (Long) requireNonNull(row[1]);
  }

  /// Adds sorted rows, whose positions follow all earlier ones.
  public void add(Iterator<@Nullable Object[]> sorted) {
    runs.add(new Run(sorted));
  }

  /// Returns the runs that have rows from a position on, oldest first.
  public List<Run> from(long position) {
    int first = runs.size();
    while (first > 0 && runs.get(first - 1).positionLast >= position) {
      first--;
    }
    List<Run> searched = runs.subList(first, runs.size());
    while (searched.size() > SEARCHED_RUNS_MAX && mergeSmallest(searched)) {
      context.checkCanceled();
    }
    return searched;
  }

  /// Merges the latest runs, except those that are larger than all after them together. Each row is
  /// thus copied a logarithmic number of times.
  private boolean mergeSmallest(List<Run> searched) {
    long later = searched.stream().mapToLong(Run::size).sum();
    int first = 0;
    for (; first < searched.size(); first++) {
      later -= searched.get(first).size();
      if (searched.get(first).size() <= later) {
        break;
      }
    }
    if (first == searched.size()) {
      return false;
    }
    List<Run> merged = searched.subList(first, Math.min(searched.size(), first + FAN_IN_MAX));
    List<Iterator<@Nullable Object[]>> sources =
        merged.stream().map(run -> run.pages.iterator(0, run.size())).toList();
    var whole = new Run(new Merge(sources, ORDER, context));
    merged.forEach(run -> run.pages.delete());
    merged.clear();
    merged.add(whole);
    return true;
  }

  /// Sorted rows, of which only the first key of each page is in memory.
  public final class Run {
    private final Pages pages = new Pages(memory);
    private final List<@Nullable Object[]> firstRows = new ArrayList<>();
    private long positionLast = -1;

    private Run(Iterator<@Nullable Object[]> sorted) {
      sorted.forEachRemaining(
          row -> {
            positionLast = Math.max(positionLast, positionOf(row));
            if (pages.add(row)) {
              firstRows.add(Arrays.copyOf(row, 2));
            }
          });
      pages.flush();
    }

    public long size() {
      return pages.size();
    }

    public @Nullable Object[] get(long index) {
      return pages.get(index);
    }

    /// Returns the index of the first row that is not before a key and a position.
    public long search(byte[] key, long position) {
      @Nullable Object[] sought = {key, position};
      int found = Collections.binarySearch(firstRows, sought, ORDER);
      if (found >= -1) {
        return pages.startOf(Math.max(0, found));
      }
      long low = pages.startOf(-found - 2);
      long high = pages.startOf(-found - 1);
      while (low < high) {
        long middle = (low + high) >>> 1;
        if (ORDER.compare(get(middle), sought) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }
}
