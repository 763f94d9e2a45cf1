package meridian.sql.engine.table;

import java.util.List;
import java.util.function.Consumer;
import meridian.client.Snapshot;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.engine.tree.TableDescription;
import meridian.txn.Entry;
import org.jspecify.annotations.Nullable;

/// Reads all rows of a table from a snapshot, without a statement. It holds one page at a time.
public record SnapshotRows(Snapshot snapshot, TableDescription table) {
  /// Passes on the values that each row has at some positions.
  public void forEach(List<Integer> positions, Consumer<@Nullable Object[]> action) {
    RowFormat.Decoder decoder = new RowFormat(table).new Decoder(positions);
    for (KeyRange range : table.definition().keys().rows()) {
      for (List<Entry> page : snapshot.scan(range).pages()) {
        page.forEach(entry -> action.accept(decoder.decode(Value.EMPTY, entry.value())));
      }
    }
  }
}
