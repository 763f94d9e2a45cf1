package meridian.sql.engine.eval;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// A hash table from keys to lists of rows, which can be larger than memory.
///
/// When memory is full, the table becomes a run in a file, sorted by hash code. Runs of similar
/// size are merged, so their number is logarithmic, and a lookup reads one page of each. Unlike
/// partitioning, this answers each lookup at once: operators keep the order of their input, and
/// compute no row that is not asked for.

public final class RowIndex {
  // The parts of an entry of a run.
  private static final int HASH = 0;
  private static final int KEY = 1;
  private static final int ROW = 2;

  private static final Comparator<@Nullable Object[]> BY_HASH =
      (left, right) -> Integer.compare(hashOf(left), hashOf(right));

  /// @param firstHashes the hash code of the first entry of each page
  private record Run(Pages pages, int[] firstHashes) {}

  private final List<Type<Object>> types;
  private final Memory.Account owner;
  private final Memory.Account memory;
  private final Context context;
  private Map<RowKey, List<@Nullable Object[]>> recent = new LinkedHashMap<>();

  /// From the oldest to the newest.
  private final List<Run> runs = new ArrayList<>();

  /// The index lasts until `owner` is released.
  public RowIndex(List<Type<Object>> types, Memory.Account owner, Context context) {
    this.types = types;
    this.owner = owner;
    this.memory = owner.open();
    this.context = context;
  }

  public boolean isEmpty() {
    return recent.isEmpty() && runs.isEmpty();
  }

  public boolean contains(RowKey key) {
    return recent.containsKey(key) || (!runs.isEmpty() && new Matches(key).hasNext());
  }

  /// Adds a key to an index that serves as a set, and returns whether it is new.
  public boolean addIfAbsent(RowKey key) {
    boolean isNew = !contains(key);
    if (isNew) {
      add(key, Frame.NO_ROW);
    }
    return isNew;
  }

  public void add(RowKey key, @Nullable Object[] row) {
    List<@Nullable Object[]> rows = recent.get(key);
    if (rows == null) {
      rows = new ArrayList<>(1);
      recent.put(key, rows);
      memory.borrow(key.values());
    }
    rows.add(row);
    memory.borrow(row);
    if (memory.isFull()) {
      spill();
    }
  }

  /// Returns the rows of a key, in the order in which they were added. They must be read before the
  /// index changes.
  public Iterator<@Nullable Object[]> get(RowKey key) {
    return runs.isEmpty() ? recent.getOrDefault(key, List.of()).iterator() : new Matches(key);
  }

  /// Adds to the count of a key, in an index that serves only for counting, and returns the sum. A
  /// count starts at 0.
  public long count(RowKey key, long change) {
    List<@Nullable Object[]> rows = recent.get(key);
    if (rows != null) {
      long count = (Long) requireNonNull(rows.getFirst()[0]) + change;
      rows.getFirst()[0] = count;
      return count;
    }
    long count = change;
    for (Iterator<@Nullable Object[]> earlier = get(key); earlier.hasNext(); ) {
      count = (Long) requireNonNull(earlier.next()[0]) + change;
    }
    add(key, new Object[] {count});
    return count;
  }

  /// Merges all runs, which pays if many lookups follow.
  public void compact() {
    if (runs.size() > 1) {
      mergeLast(runs.size());
    }
  }

  private void spill() {
    var entries = new ArrayList<@Nullable Object[]>();
    recent.forEach(
        (key, rows) ->
            rows.forEach(row -> entries.add(new Object[] {key.hashCode(), key.values(), row})));
    entries.sort(BY_HASH);
    runs.add(write(entries.iterator()));
    recent = new LinkedHashMap<>();
    memory.release();
    while (runs.size() > 1
        && runs.get(runs.size() - 2).pages().size() < 2 * runs.getLast().pages().size()) {
      mergeLast(2);
    }
  }

  private void mergeLast(int count) {
    List<Run> merged = runs.subList(runs.size() - count, runs.size());
    var sources = new ArrayList<Iterator<@Nullable Object[]>>();
    merged.forEach(run -> sources.add(run.pages().iterator(0, run.pages().size())));
    Run result = write(new Merge(sources, BY_HASH, context));
    merged.forEach(run -> run.pages().delete());
    merged.clear();
    runs.add(result);
  }

  private Run write(Iterator<@Nullable Object[]> entries) {
    var pages = new Pages(owner);
    IntStream.Builder firstHashes = IntStream.builder();
    while (entries.hasNext()) {
      @Nullable Object[] entry = entries.next();
      if (pages.add(entry)) {
        firstHashes.add(hashOf(entry));
      }
    }
    pages.flush();
    return new Run(pages, firstHashes.build().toArray());
  }

  private static int hashOf(@Nullable Object[] entry) {
    return (Integer) requireNonNull(entry[HASH]);
  }

  /// The rows of a key in each run, and then those in memory.
  private final class Matches implements Iterator<@Nullable Object[]> {
    private final RowKey key;
    private final Iterator<Run> laterRuns = runs.iterator();
    private final Iterator<@Nullable Object[]> inMemory;
    private Iterator<@Nullable Object[]> entries = Collections.emptyIterator();
    private @Nullable Object @Nullable [] found;

    Matches(RowKey key) {
      this.key = key;
      this.inMemory = recent.getOrDefault(key, List.of()).iterator();
    }

    @Override
    public boolean hasNext() {
      while (found == null && (entries.hasNext() || laterRuns.hasNext())) {
        if (!entries.hasNext()) {
          entries = candidates(laterRuns.next());
          continue;
        }
        @Nullable Object[] entry = entries.next();
        if (hashOf(entry) == key.hashCode()
            && key.equals(new RowKey(types, (Object[]) requireNonNull(entry[KEY])))) {
          found = (Object[]) requireNonNull(entry[ROW]);
        }
      }
      return found != null || inMemory.hasNext();
    }

    @Override
    public @Nullable Object[] next() {
      @Nullable Object[] row = hasNext() && found != null ? found : inMemory.next();
      found = null;
      return row;
    }

    /// The entries with this hash code can begin on the last page that starts below it.
    private Iterator<@Nullable Object[]> candidates(Run run) {
      int first = Math.max(0, pagesBelow(run, key.hashCode()) - 1);
      int end = pagesBelow(run, key.hashCode() + 1L);
      return run.pages().iterator(run.pages().startOf(first), run.pages().startOf(end));
    }

    private static int pagesBelow(Run run, long hash) {
      int low = 0;
      for (int high = run.firstHashes().length; low < high; ) {
        int middle = (low + high) >>> 1;
        if (run.firstHashes()[middle] < hash) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }
}
