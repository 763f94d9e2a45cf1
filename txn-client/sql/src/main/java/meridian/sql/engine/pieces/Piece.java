package meridian.sql.engine.pieces;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.Steps;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.table.KeyValueTable;
import meridian.sql.engine.table.Storage;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.RecordType;
import org.jspecify.annotations.Nullable;

/// Some consecutive rows of a table, which a plan scans in place of the whole.
final class Piece implements Table {

  private final KeyValueTable table;

  /// The positions in the table of the values of each row. The version is the last.
  private final List<Integer> positions;

  /// The version of the last row of the previous piece.
  private Optional<byte[]> previous = Optional.empty();

  private int rowsMax;

  /// The rows, once the plan has asked for them.
  private @Nullable List<@Nullable Object[]> rows;

  private Optional<byte[]> last = Optional.empty();

  Piece(KeyValueTable table) {
    this.table = table;
    this.positions =
        Relation.concat(
            IntStream.range(0, table.columns().size()).boxed().toList(),
            List.of(ChangeableTable.VERSION));
  }

  /// Prepares a run of the plan.
  ///
  /// @param after the version of the row after which the piece begins
  void begin(Optional<byte[]> after, int size) {
    previous = after;
    rowsMax = size;
    rows = null;
    last = Optional.empty();
  }

  /// Returns the version of the last row of the run, unless no others follow it.
  Optional<byte[]> last() {
    return last;
  }

  private List<@Nullable Object[]> load(List<Range> ranges, Storage storage) {
    var loaded = new ArrayList<@Nullable Object[]>();
    Batches stored = table.readAfter(previous, ranges, positions, storage);
    for (long bytes = 0; loaded.size() < rowsMax && bytes < 2 * Steps.BYTES; ) {
      List<@Nullable Object[]> batch = stored.next(Math.min(Batches.SIZE, rowsMax - loaded.size()));
      if (!loaded.addAll(batch)) {
        return loaded;
      }
      bytes += batch.stream().mapToLong(Memory::sizeOf).sum();
    }
    last = Optional.of((byte[]) requireNonNull(loaded.getLast()[positions.size() - 1]));
    return loaded;
  }

  @Override
  public String schema() {
    return table.schema();
  }

  @Override
  public RecordType rowType() {
    return table.rowType();
  }

  @Override
  public boolean isNotNull(int column) {
    return table.isNotNull(column);
  }

  @Override
  public List<Index> indexes() {
    return List.of(table.indexes().getFirst());
  }

  @Override
  public double rowCount() {
    return table.rowCount();
  }

  /// Each scan of one run has the same ranges.
  @Override
  public Batches read(
      Index index, List<Range> ranges, boolean isReversed, List<Integer> columns, Context context) {
    if (rows == null) {
      rows = load(ranges, ((StorageContext) context).storage());
    }
    int[] places = columns.stream().mapToInt(positions::indexOf).toArray();
    return Batches.of(rows.stream().map(row -> pick(row, places)).iterator());
  }

  private static @Nullable Object[] pick(@Nullable Object[] row, int[] places) {
    @Nullable Object[] values = new Object[places.length];
    Arrays.setAll(values, i -> row[places[i]]);
    return values;
  }
}
