package meridian.sql.engine.table;

import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import meridian.client.Known;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.engine.types.SqlState;
import meridian.txn.Entry;

/// The rows and index entries of a session's temporary tables, as one transaction sees them.
public final class TemporaryRows {
  private final LongConsumer reserve;
  private KeyTree keys = KeyTree.EMPTY;

  /// @param reserve throws unless all rows together may take so many bytes
  public TemporaryRows(LongConsumer reserve) {
    this.reserve = reserve;
  }

  /// Returns a copy that changes independently. That takes constant time.
  public TemporaryRows copy() {
    var copy = new TemporaryRows(reserve);
    copy.keys = keys;
    return copy;
  }

  public void restore(TemporaryRows copy) {
    keys = copy.keys;
  }

  public long bytes() {
    return keys.bytes();
  }

  public void delete(KeyRange range) {
    keys = keys.without(range);
  }

  Known read(Wanted search) {
    int limit = search.limit() > 0 ? search.limit() : Limits.PAGE_ROWS_MAX;
    List<Entry> rows = keys.scan(search.range(), limit, search.reverse());
    return new Known(rows, rows.size() < limit || search.range().isPoint());
  }

  void write(Key key, Optional<Value> value) {
    if (key.size() > Limits.KEY_BYTES_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "an index entry has %d bytes, and the limit is %d: index a hash of the value",
          key.size(), Limits.KEY_BYTES_MAX);
    }
    KeyTree changed =
        value.isPresent() ? keys.with(key, value.get()) : keys.without(KeyRange.point(key));
    reserve.accept(changed.bytes());
    keys = changed;
  }
}
