package meridian.sql.engine.table;

import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import meridian.model.Value;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// Encodes the rows of a table. A row holds one tuple element for each place that the table had
/// when the row was written, after its row number if the table is not stored by a primary key.
final class RowFormat {
  private final List<TableDescription.Column> columns;
  private final boolean isNumbered;

  /// The position of the column at each place, or -1 if it has been dropped.
  private final int[] positionAt;

  private final List<Integer> all;

  /// What begins each [ChangeableTable#VERSION]: in a partition, its number.
  private final byte[] tag;

  RowFormat(TableDescription table) {
    this.columns = table.columns();
    this.tag =
        table.definition().isPartition()
            ? new TupleWriter().integer(table.definition().number()).toBytes()
            : new byte[0];
    this.isNumbered = table.definition().index(IndexDefinition.ROWS).isEmpty();
    this.positionAt = new int[table.definition().placesUsed()];
    this.all = IntStream.range(0, columns.size()).boxed().toList();
    Arrays.fill(positionAt, -1);
    all.forEach(position -> positionAt[columns.get(position).stored().place()] = position);
  }

  boolean isNumbered() {
    return isNumbered;
  }

  StoredRow encode(Value suffix, @Nullable Object[] values, BooleanSupplier isUpgraded) {
    var out = new TupleWriter(isUpgraded);
    if (isNumbered) {
      out.raw(suffix.unsafeBytes());
    }
    for (int position : positionAt) {
      Object value = position < 0 ? null : values[position];
      if (value == null) {
        out.nullValue();
      } else {
        Field field = columns.get(position).field();
        field.type().erased().store(out, value, field.modifier());
      }
    }
    return new StoredRow(suffix, Value.wrap(out.toBytes()), values);
  }

  StoredRow decode(Value suffix, Value bytes) {
    return new StoredRow(suffix, bytes, new Decoder(all).decode(suffix, bytes));
  }

  /// Decodes a value of the column [ChangeableTable#VERSION].
  StoredRow decode(byte[] version) {
    var in = new TupleReader(version, tag.length);
    Value suffix = Value.wrap(in.bytes());
    return decode(suffix, Value.wrap(in.rest()));
  }

  Value suffixOf(byte[] version) {
    return Value.wrap(new TupleReader(version, tag.length).bytes());
  }

  /// Returns the number of the partition that has a row.
  static long partitionOf(byte[] version) {
    return new TupleReader(version).integer();
  }

  byte[] version(Value suffix, Value bytes) {
    return new TupleWriter()
        .raw(tag)
        .bytes(suffix.unsafeBytes())
        .raw(bytes.unsafeBytes())
        .toBytes();
  }

  /// Decodes some columns of rows, and skips the others.
  final class Decoder {
    private final int width;
    private final int versionIndex;

    /// The index in the result for each place up to the last one that is wanted, or else -1.
    private final int[] indexAt;

    Decoder(List<Integer> positions) {
      this.width = positions.size();
      this.versionIndex = positions.indexOf(ChangeableTable.VERSION);
      int[] indexes = new int[positionAt.length];
      Arrays.fill(indexes, -1);
      int end = 0;
      for (int i = 0; i < width; i++) {
        if (i != versionIndex) {
          int place = columns.get(positions.get(i)).stored().place();
          indexes[place] = i;
          end = Math.max(end, place + 1);
        }
      }
      this.indexAt = Arrays.copyOf(indexes, end);
    }

    @Nullable Object[] decode(Value suffix, Value bytes) {
      @Nullable Object[] row = new Object[width];
      var in = new TupleReader(bytes.unsafeBytes());
      if (isNumbered) {
        in.skip();
      }
      for (int place = 0; place < indexAt.length; place++) {
        if (indexAt[place] >= 0) {
          row[indexAt[place]] = read(columns.get(positionAt[place]), in);
        } else if (!in.isAtEnd()) {
          in.skip();
        }
      }
      if (versionIndex >= 0) {
        row[versionIndex] = version(suffix, bytes);
      }
      return row;
    }
  }

  /// A row that ends before a column was written before the column was added.
  private static @Nullable Object read(TableDescription.Column column, TupleReader row) {
    TupleReader in =
        row.isAtEnd()
            ? column.stored().added().map(value -> new TupleReader(value.unsafeBytes())).orElse(row)
            : row;
    return in.isAtEnd() || in.skipIfNull()
        ? null
        : column.field().type().load(in, column.field().modifier());
  }
}
