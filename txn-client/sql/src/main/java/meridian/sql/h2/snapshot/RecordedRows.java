package meridian.sql.h2.snapshot;

import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.Key;
import meridian.sql.catalog.StoredTable;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleWriter;
import meridian.sql.h2.KvTable;
import meridian.sql.h2.RowCodec;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.util.TimeZoneProvider;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueVarbinary;
import org.h2.value.ValueVarchar;

/// Finds and decodes rows, given only the definition that their table had at the time. Every method
/// throws [IllegalArgumentException] if its input does not fit the definition.
public final class RecordedRows implements AutoCloseable {
  private final RowDecoder decoder;
  private Optional<TableDefinition> installed = Optional.empty();

  public RecordedRows() {
    try {
      decoder = new RowDecoder();
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
    // A proof must name the same row wherever it is checked.
    decoder.engine().setTimeZone(TimeZoneProvider.UTC);
  }

  /// Returns the key of a row.
  ///
  /// @param primaryKey a value for each column of the primary key, written as [#columns] returns it
  public Key keyOf(TableDefinition definition, List<String> primaryKey) {
    KvTable table = install(definition);
    Column[] columns =
        table
            .primary()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "table " + definition.name() + " has no primary key"))
            .getColumns();
    if (columns.length != primaryKey.size()) {
      throw new IllegalArgumentException(
          "the primary key of %s is %s: specify one value for each column"
              .formatted(definition.name(), Stream.of(columns).map(Column::getName).toList()));
    }
    var suffix = new TupleWriter();
    for (int i = 0; i < columns.length; i++) {
      if (!writeExactly(suffix, primaryKey.get(i), columns[i].getType())) {
        throw new IllegalArgumentException(
            "cannot read '%s' as a value of column %s, of type %s"
                .formatted(
                    primaryKey.get(i), columns[i].getName(), columns[i].getType().getTraceSQL()));
      }
    }
    return table.format().key(suffix.toBytes());
  }

  /// Returns false unless the type can hold the value. Rounding it would select another row.
  private boolean writeExactly(TupleWriter out, String text, TypeInfo type) {
    SessionLocal session = decoder.engine().session();
    try {
      Value value =
          switch (type.getValueType()) {
            case Value.NUMERIC -> ValueNumeric.get(new BigDecimal(text));
            case Value.BINARY, Value.VARBINARY ->
                ValueVarbinary.get(Base64.getDecoder().decode(text));
            case Value.CHAR, Value.VARCHAR, Value.ARRAY -> ValueVarchar.get(text);
            default -> ValueVarchar.get(text).convertTo(type, session);
          };
      return !RowCodec.isFiner(value, type, session)
          && RowCodec.writeKey(out, value, type, session);
    } catch (DbException | IllegalArgumentException malformed) {
      return false;
    }
  }

  /// Returns a row's columns, as [RowDecoder#decode] does.
  public Map<String, Optional<Object>> columns(
      TableDefinition definition, meridian.model.Value row) {
    install(definition);
    try {
      return decoder.decode(definition.name(), row);
    } catch (DbException | ArithmeticException | DateTimeException malformed) {
      throw new IllegalArgumentException(
          "the value is not a row of " + definition.name(), malformed);
    }
  }

  private KvTable install(TableDefinition definition) {
    if (!installed.equals(Optional.of(definition))) {
      installed = Optional.empty();
      try {
        decoder.install(StoredTable.layoutOf(definition));
      } catch (SQLException | DbException invalid) {
        throw new IllegalArgumentException(
            "the definition of " + definition.name() + " is invalid", invalid);
      }
      installed = Optional.of(definition);
    }
    return decoder.engine().table(definition.name()).orElseThrow();
  }

  @Override
  public void close() {
    try {
      decoder.close();
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }
}
