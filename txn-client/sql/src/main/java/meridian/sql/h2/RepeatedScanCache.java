package meridian.sql.h2;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.sql.h2.correct.CharComparisonBounds;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.Index;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Caches a scan that H2 repeats for each row of an outer query, with an equality on one column.
/// Caching starts only after one scan has run to its end and shown that the rows fit into memory,
/// so it never reads a row that the query would not have read anyway. The rows are then kept,
/// indexed by that column, for the rest of the execution.
final class RepeatedScanCache extends TransientIndex {
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  private final Engine engine;
  private final Index scan;
  private final Column column;
  private Optional<ScanCache> seen = Optional.empty();

  /// The cache of one execution.
  private final class ScanCache {
    final long execution = engine.executionId();
    final TreeMap<Value, List<Row>> byValue = new TreeMap<>(engine.session());
    boolean fits;
    boolean isLoaded;
  }

  RepeatedScanCache(Engine engine, Index scan, Column column) {
    super(scan.getTable(), "SCAN_BY_" + column.getName(), column);
    this.engine = engine;
    this.scan = scan;
    this.column = column;
  }

  Index scan() {
    return scan;
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
    session.checkCanceled();
    Value from = first == null ? null : first.getValue(column.getColumnId());
    Value to = last == null ? null : last.getValue(column.getColumnId());
    if (from == null
        || to == null
        || (!from.containsNull() && !to.containsNull() && session.compare(from, to) < 0)) {
      return scan.find(session, null, null, false);
    }
    // Choose which bound to look up. The two can differ, because H2 merges the equality with any
    // range condition on the column. Returning extra rows is harmless, since H2 rechecks each row.
    boolean isWider =
        !from.containsNull() && CharComparisonBounds.areIgnored(column, to.getValueType());
    Value sought = to.containsNull() || isWider ? to : from;
    if (seen.isEmpty()) {
      engine.afterRun(() -> seen = Optional.empty()); // H2's cached plans would retain the rows
    }
    ScanCache known =
        seen.filter(one -> one.execution == engine.executionId()).orElseGet(ScanCache::new);
    seen = Optional.of(known);
    if (!known.fits) {
      return new SupplierCursor(scanned(session, sought, known));
    }
    if (!known.isLoaded) {
      known.byValue.clear();
      for (Cursor all = scan.find(session, null, null, false); all.next(); ) {
        known.byValue.computeIfAbsent(key(all.get()), unused -> new ArrayList<>(1)).add(all.get());
      }
      known.isLoaded = true;
    }
    List<Row> rows =
        CharComparisonBounds.areIgnored(column, sought.getValueType())
            ? CharComparisonBounds.between(known.byValue, sought, sought)
            : known.byValue.getOrDefault(sought, List.of());
    return SupplierCursor.of(rows.iterator());
  }

  private Supplier<Optional<Row>> scanned(SessionLocal session, Value sought, ScanCache known) {
    Cursor all = scan.find(session, null, null, false);
    return new Supplier<>() {
      private long bytes;

      @Override
      public Optional<Row> get() {
        while (all.next()) {
          bytes += all.get().getMemory();
          if (session.compare(key(all.get()), sought) == 0) {
            return Optional.of(all.get());
          }
        }
        known.fits = bytes < BYTES_MAX;
        return Optional.empty();
      }
    };
  }

  private Value key(Row row) {
    return row.getValue(column.getColumnId());
  }
}
