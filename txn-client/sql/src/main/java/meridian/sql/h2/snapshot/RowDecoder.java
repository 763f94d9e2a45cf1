package meridian.sql.h2.snapshot;

import java.sql.SQLException;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.h2.Engine;
import meridian.sql.h2.KvTable;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.util.JSR310Utils;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueDecfloat;

/// Decodes stored rows outside of any statement, for change data capture.
public final class RowDecoder implements AutoCloseable {
  private static final int PLAIN_ZEROS_MAX = 1_000;

  private final Engine engine = new Engine();

  public RowDecoder() throws SQLException {}

  Engine engine() {
    return engine;
  }

  /// Returns the catalog used for decoding.
  public Catalog catalog() {
    return engine.catalog();
  }

  public void install(Catalog definitions) throws SQLException {
    engine.install(definitions);
  }

  /// The visible columns of a row, in order. Values are booleans, numbers and strings: decimals are
  /// exact text, binary data is Base64, and times follow ISO 8601. NULL is empty. An array is a
  /// list of such values.
  public Map<String, Optional<Object>> decode(String tableName, meridian.model.Value stored) {
    var table =
        (KvTable)
            engine.database().getSchema(Engine.SCHEMA).getTableOrView(engine.session(), tableName);
    Row row = table.format().decode(stored);
    var columns = new LinkedHashMap<String, Optional<Object>>();
    for (Column column : table.getColumns()) {
      Value value = row.getValue(column.getColumnId());
      if (!SchemaChangeGuards.isGuard(column.getName())) {
        columns.put(column.getName(), optional(value));
      }
    }
    return columns;
  }

  private Optional<Object> optional(Value value) {
    return value.getValueType() == Value.NULL ? Optional.empty() : Optional.of(plain(value));
  }

  private Object plain(Value value) {
    return switch (value.getValueType()) {
      case Value.ARRAY -> Stream.of(((ValueArray) value).getList()).map(this::optional).toList();
      case Value.BOOLEAN -> value.getBoolean();
      case Value.SMALLINT, Value.INTEGER, Value.BIGINT -> value.getLong();
      case Value.DECFLOAT -> decimal((ValueDecfloat) value);
      case Value.REAL -> value.getFloat();
      case Value.DOUBLE -> value.getDouble();
      case Value.BINARY, Value.VARBINARY ->
          Base64.getEncoder().encodeToString(value.getBytesNoCopy());
      case Value.TIMESTAMP ->
          DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
              JSR310Utils.valueToLocalDateTime(value, engine.session()));
      case Value.TIMESTAMP_TZ -> JSR310Utils.valueToInstant(value, engine.session()).toString();
      default -> value.getString();
    };
  }

  /// Formats a number in plain notation. For a NUMERIC without a precision, H2 stores 100 as 1E+2.
  private static String decimal(ValueDecfloat number) {
    return number.isFinite() && Math.abs(number.getBigDecimal().scale()) < PLAIN_ZEROS_MAX
        ? number.getBigDecimal().toPlainString()
        : number.getString();
  }

  @Override
  public void close() throws SQLException {
    engine.close();
  }
}
