package meridian.sql.engine.schema;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT8;

import java.util.List;
import java.util.OptionalLong;
import meridian.sql.catalog.Definition;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Sequences;
import org.jspecify.annotations.Nullable;

/// A sequence, read as a table of one row. Its `last_value` is the last value that any client has
/// reserved, as with PostgreSQL's `CACHE`.
public record SequenceTable(String schema, RecordType rowType, Definition.Sequence sequence)
    implements Table {

  public static final List<Field> COLUMNS =
      List.of(
          new Field("last_value", INT8), new Field("log_cnt", INT8), new Field("is_called", BOOL));

  @Override
  public boolean isNotNull(int column) {
    return true;
  }

  @Override
  public List<Index> indexes() {
    return List.of(new Index("", List.of(), false));
  }

  @Override
  public double rowCount() {
    return 1;
  }

  @Override
  public Batches read(
      Index index, List<Range> ranges, boolean isReversed, List<Integer> columns, Context context) {
    OptionalLong last = Sequences.of(context).lastReserved(sequence.number());
    List<Object> row = List.of(last.orElse(sequence.first()), 0L, last.isPresent());
    return Batches.of(
        List.<@Nullable Object[]>of(columns.stream().map(row::get).toArray()).iterator());
  }
}
