package meridian.sql.h2;

import java.util.Optional;
import meridian.sql.codec.TupleWriter;
import meridian.sql.h2.correct.CharComparisonBounds;
import meridian.sql.h2.internals.TransientIndex;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.result.SearchRow;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// An index on columns, read in PostgreSQL's default order of one of them: with NULL highest.
final class NullsHighestIndex extends TransientIndex {
  private final KvIndex index;
  private final int position;

  /// @param position the column's place in the index. The query has equalities on all before it
  NullsHighestIndex(KvIndex index, int position) {
    super(index);
    this.index = index;
    this.position = position;
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow from, @Nullable SearchRow to, boolean reverse) {
    var scan =
        new NullsHighestScan(
            index,
            sharedPrefix(from, to),
            row -> ValueNull.INSTANCE.equals(row.getValue(columnIds[position])));
    return scan.read(reverse ? index.range(to, from) : index.range(from, to), reverse);
  }

  private Optional<byte[]> sharedPrefix(@Nullable SearchRow from, @Nullable SearchRow to) {
    var prefix = new TupleWriter().raw(index.prefix());
    for (int i = 0; i < position; i++) {
      Value value = from == null ? null : from.getValue(columnIds[i]);
      if (value == null
          || to == null
          || !value.equals(to.getValue(columnIds[i]))
          || CharComparisonBounds.areIgnored(columns[i], value.getValueType())
          || !RowCodec.writeKey(prefix, value, columns[i].getType(), index.session())) {
        return Optional.empty();
      }
    }
    return Optional.of(prefix.toBytes());
  }
}
