package meridian.sql.engine.table;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import meridian.model.Value;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Partitions;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// The rows of a partitioned table, which are those of its partitions. As a [StoredRow] of that
/// table, each has its [version][ChangeableTable#VERSION] in place of the end of its key.
public record PartitionedRows(KeyValueTable table) {
  /// A row as its partition has it.
  public record Located(Partitions.Relative leaf, StoredRow row) {}

  public static KeyValueTable tableOf(Partitions.Relative relative) {
    return (KeyValueTable) relative.table();
  }

  public Partitions partitions() {
    return table.description().partitions().orElseThrow();
  }

  Collection<Partitions.Relative> leaves() {
    return partitions().leaves().values();
  }

  /// Returns a row of a partition as one of the table.
  public StoredRow lift(Partitions.Relative leaf, StoredRow row) {
    return new StoredRow(
        Value.wrap(tableOf(leaf).format.version(row.suffix(), row.bytes())),
        Value.EMPTY,
        leaf.convertBack(row.values(), table.description().columns().size()));
  }

  public Located locate(StoredRow row) {
    return locate(row.suffix().unsafeBytes());
  }

  Located locate(byte[] version) {
    Partitions.Relative leaf =
        Objects.requireNonNull(partitions().leaves().get(RowFormat.partitionOf(version)));
    return new Located(leaf, tableOf(leaf).row(version));
  }

  /// Reads one partition after the other.
  Batches read(List<Integer> columns, Context context) {
    Iterator<Partitions.Relative> next = leaves().iterator();
    Batches[] current = {_ -> List.of()};
    return max -> {
      List<@Nullable Object[]> batch = current[0].next(max);
      while (batch.isEmpty() && next.hasNext()) {
        Partitions.Relative leaf = next.next();
        current[0] =
            leaf.table()
                .read(
                    leaf.table().indexes().getFirst(),
                    List.of(Table.Range.ALL),
                    false,
                    leaf.convert(columns),
                    context);
        batch = current[0].next(max);
      }
      return batch;
    };
  }
}
