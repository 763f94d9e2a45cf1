package meridian.sql.h2;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.sql.h2.correct.CharComparisonBounds;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import meridian.sql.h2.operator.JoinMemoryBudget;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.Column;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// A temporary in-memory index of a whole table on one column, for one run of one statement. A join
/// reads the table once instead of looking up many keys.
///
/// The planner may underestimate a huge table. So if the column has a stored index, that index
/// serves lookups until there have been enough to justify reading the table, or permanently if the
/// table does not fit into memory.
final class MemoryIndex extends TransientIndex {
  /// How many rows may be loaded at first. Each lookup raises this limit by `ROWS_PER_LOOKUP`.
  private static final int INITIAL_ROWS = 2_000;

  private static final int ROWS_PER_LOOKUP = 100;

  private final KvTable kv;
  private final Column column;
  private final JoinMemoryBudget memory;
  private Optional<Loaded> loaded = Optional.empty();

  MemoryIndex(KvTable table, Column column) {
    super(table, "IN_MEMORY_BY_" + column.getName(), column);
    this.kv = table;
    this.column = column;
    this.memory = table.engine().joinMemory();
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
    if (loaded.isEmpty() || loaded.get().isOutdated()) {
      unload();
      loaded = Optional.of(new Loaded());
      kv.engine().afterRun(this::unload); // H2's cached plans would retain the rows
    }
    Loaded table = loaded.get();
    return table.loadMore()
        ? SupplierCursor.of(matches(table, first, last).iterator())
        : table.stored.orElseThrow(this::tooLarge).find(session, first, last, false);
  }

  private List<Row> matches(Loaded table, @Nullable SearchRow first, @Nullable SearchRow last) {
    Value from = first == null ? null : first.getValue(column.getColumnId());
    Value to = last == null ? null : last.getValue(column.getColumnId());
    // H2 rechecks the condition on each row.
    if (from == null || to == null) {
      return table.rows;
    }
    // The bounds may differ, because H2 merges `column = value` and any range condition on the
    // column into one pair of bounds. A NULL value may survive only at the range's open end, so
    // look up NULL if either bound is NULL. A value outside the range gives `from > to`, which
    // matches no row.
    if (from.containsNull() || to.containsNull()) {
      return table.with(from.containsNull() ? from : to);
    }
    if (CharComparisonBounds.areIgnored(column, from.getValueType())
        || CharComparisonBounds.areIgnored(column, to.getValueType())) {
      return CharComparisonBounds.between(table.filled(table.sorted), from, to);
    }
    int order = from.equals(to) ? 0 : kv.session().compare(from, to);
    return order == 0 ? table.with(from) : order > 0 ? List.of() : table.between(from, to);
  }

  private void unload() {
    loaded.ifPresent(table -> memory.release(table.bytes));
    loaded = Optional.empty();
  }

  private DbException tooLarge() {
    return DbException.fromUser(
        "53200",
        "table %s does not fit into the %d MiB that a join may use: create an index on %s, or increase the heap (-Xmx)"
            .formatted(kv.getName(), JoinMemoryBudget.BYTES_MAX >> 20, column.getName()));
  }

  /// The rows that one run has loaded.
  private final class Loaded {
    private final Cursor all = kv.scan().all();
    private final Optional<KvIndex> stored =
        kv.namedIndexes().stream()
            .filter(index -> index.isFilled() && index.isFirstColumn(column))
            .findFirst();
    private final List<Row> rows = new ArrayList<>();
    private final Map<Value, List<Row>> hashed = new HashMap<>();
    private final TreeMap<Value, List<Row>> sorted = new TreeMap<>(kv.session());
    private long rowsMax = INITIAL_ROWS;
    private final long rowsExpected = kv.cachedStatistics().rows();
    private long bytes;
    private boolean isWhole;
    private final long execution = kv.getMaxDataModificationId();

    /// Whether the rows were loaded for an earlier statement of a batch, and the table has changed
    /// since.
    boolean isOutdated() {
      return execution < kv.getMaxDataModificationId() && execution <= kv.writer().lastExecution();
    }

    /// Raises the row limit by `ROWS_PER_LOOKUP`, and continues to load the table within the memory
    /// budget. The row limit applies only if the column has a stored index.
    ///
    /// @return whether all rows are loaded
    boolean loadMore() {
      rowsMax += ROWS_PER_LOOKUP;
      while (!isWhole
          && memory.hasCapacity()
          && (stored.isEmpty() || Math.max(rows.size(), rowsExpected) < rowsMax)) {
        isWhole = !all.next();
        if (!isWhole) {
          rows.add(all.get());
          int size = all.get().getMemory();
          memory.reserve(size);
          bytes += size;
        }
      }
      return isWhole;
    }

    /// Returns the rows with a value, which may be NULL for IS NULL and IS NOT DISTINCT FROM.
    List<Row> with(Value value) {
      return filled(isHashable(value) ? hashed : sorted).getOrDefault(value, List.of());
    }

    List<Row> between(Value from, Value to) {
      return filled(sorted).subMap(from, true, to, true).values().stream()
          .flatMap(List::stream)
          .toList();
    }

    private <M extends Map<Value, List<Row>>> M filled(M byValue) {
      if (byValue.isEmpty()) {
        for (Row row : rows) {
          byValue
              .computeIfAbsent(row.getValue(column.getColumnId()), any -> new ArrayList<>(1))
              .add(row);
        }
      }
      return byValue;
    }
  }

  /// Returns whether `equals` agrees with SQL equality for this value. For 1 and 1.0, it does not.
  private boolean isHashable(Value value) {
    int type = value.getValueType();
    return type == column.getType().getValueType()
        && (type == Value.INTEGER
            || type == Value.BIGINT
            || type == Value.VARCHAR
            || type == Value.UUID);
  }
}
