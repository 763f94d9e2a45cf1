package meridian.sql.engine.eval;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import meridian.sql.engine.spill.SpillCodec;
import meridian.sql.engine.spill.TemporaryFiles;
import org.jspecify.annotations.Nullable;

/// A list of rows in a temporary file. Only the directory of its pages and the pages that were last
/// read are in memory.

final class Pages {
  /// A page ends with the first row that reaches this size. A lookup decodes a whole page.
  private static final int PAGE_BYTES = 4096;

  /// Enough for the rows that a window reads at once: the current one, and the ends of its frame.
  private static final int CACHED_MAX = 6;

  private final Memory.Account memory;
  private final TemporaryFiles.File file;
  private final SpillCodec codec = new SpillCodec();
  private final SequencedMap<Integer, List<@Nullable Object[]>> cached = new LinkedHashMap<>();

  /// The position of the first row of each written page, and then the number of their rows.
  private long[] starts = new long[16];

  private int count;
  private long size;

  Pages(Memory.Account owner) {
    this.memory = owner.open();
    this.file = memory.newFile();
  }

  long size() {
    return size;
  }

  /// Appends a row, and returns whether it is the first of its page.
  boolean add(@Nullable Object[] row) {
    boolean isFirst = size++ == starts[count];
    codec.write(row);
    if (codec.size() >= PAGE_BYTES) {
      flush();
    }
    return isFirst;
  }

  /// Ends the last page. Only then can its rows be read.
  void flush() {
    if (size > starts[count]) {
      memory.countSpilled(codec.size());
      file.append(codec.take());
      if (++count == starts.length) {
        starts = Arrays.copyOf(starts, 2 * count);
      }
      starts[count] = size;
    }
  }

  long startOf(int page) {
    return starts[page];
  }

  @Nullable Object[] get(long position) {
    int page = pageOf(position);
    return read(page).get((int) (position - starts[page]));
  }

  /// Returns the rows from position `start` up to `end`. It keeps its own page, so any number of
  /// iterators can take turns.
  Iterator<@Nullable Object[]> iterator(long start, long end) {
    return new Iterator<>() {
      private long position = start;
      private Iterator<@Nullable Object[]> rest = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        return position < end;
      }

      @Override
      public @Nullable Object[] next() {
        if (!rest.hasNext()) {
          int page = pageOf(position);
          rest = read(page).listIterator((int) (position - starts[page]));
        }
        position++;
        return rest.next();
      }
    };
  }

  private int pageOf(long position) {
    int found = Arrays.binarySearch(starts, 0, count, position);
    return found >= 0 ? found : -found - 2;
  }

  private List<@Nullable Object[]> read(int page) {
    List<@Nullable Object[]> rows = cached.get(page);
    if (rows == null) {
      rows = new ArrayList<>();
      for (ByteBuffer in = ByteBuffer.wrap(file.read(page)); in.hasRemaining(); ) {
        rows.add((Object[]) requireNonNull(codec.read(in)));
      }
    }
    cached.putLast(page, rows);
    if (cached.size() > CACHED_MAX) {
      cached.pollFirstEntry();
    }
    return rows;
  }

  void delete() {
    memory.close();
  }
}
