package meridian.sql.engine.recorded;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.time.DateTimeException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.StoredTable;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.time.Time;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Finds and decodes rows, given only the definition that their table had at the time. Every method
/// throws [IllegalArgumentException] if its input does not fit the definition.
public final class RecordedRows {
  /// The digits of a time beyond its microseconds, which the engine's parser would round away.
  private static final Pattern NANOSECONDS = Pattern.compile("(?<=:\\d\\d\\.\\d{6})\\d+");

  /// A proof must name the same row whenever it is checked.
  private static final Pattern RELATIVE = Pattern.compile("(?i)now|today|tomorrow|yesterday");

  private RecordedRows() {}

  /// Returns the key of a row.
  ///
  /// @param primaryKey a value for each column of the primary key, written as [#columns] returns it
  public static Key keyOf(TableDefinition table, List<String> primaryKey) {
    StoredTable.requireUnplaced(table);
    List<Integer> places =
        table
            .index(IndexDefinition.ROWS)
            .filter(rows -> rows.computed().isEmpty())
            .orElseThrow(
                () -> new IllegalArgumentException("table " + table.name() + " has no primary key"))
            .places();
    if (places.size() != primaryKey.size()) {
      throw new IllegalArgumentException(
          "the primary key of %s is %s: specify one value for each column"
              .formatted(table.name(), table.columnNames(places)));
    }
    var key =
        new TupleWriter()
            .raw(SqlKeyLayout.index(table.number(), IndexDefinition.ROWS).unsafeBytes());
    for (int i = 0; i < places.size(); i++) {
      ColumnDefinition column = table.columnAt(places.get(i));
      if (!writeExactly(key, primaryKey.get(i), column)) {
        throw new IllegalArgumentException(
            "cannot read '%s' as a value of column %s, of type %s"
                .formatted(primaryKey.get(i), column.name(), column.type()));
      }
    }
    return Key.wrap(key.toBytes());
  }

  /// Returns false unless the column can hold the value. Rounding it would select another row.
  private static boolean writeExactly(TupleWriter out, String text, ColumnDefinition column) {
    try {
      Field field = RowDecoder.encoding(column);
      Type<Object> type = field.type().erased();
      Object value = parse(text, type);
      boolean isExact =
          field.modifier() == NO_MODIFIER
              || type.category() == Category.STRING
              || type.equal(value, type.fit(value, field.modifier(), false));
      type.storeKey(out, value, field.modifier());
      return isExact && !column.isArray();
    } catch (SqlError | IllegalArgumentException _) {
      return false;
    }
  }

  private static Object parse(String text, Type<Object> type) {
    if (type.name().equals("bytea")) {
      return Base64.getDecoder().decode(text);
    }
    if (type.category() != Category.DATETIME) {
      return type.parse(text, NeutralContext.INSTANCE);
    }
    Matcher fine = NANOSECONDS.matcher(text);
    String digits = fine.find() ? fine.group() : "";
    if (digits.length() > 3 || RELATIVE.matcher(text).find()) {
      throw new IllegalArgumentException(text);
    }
    int nanos = Integer.parseInt((digits + "000").substring(0, 3));
    Object value = type.parse(fine.replaceFirst(""), NeutralContext.INSTANCE);
    return switch (value) {
      case Timestamp time -> new Timestamp(time.micros(), nanos);
      case Time time -> new Time(time.micros(), nanos);
      default -> value;
    };
  }

  /// Returns a row's columns, as [RowDecoder#decode] does.
  public static Map<String, Optional<Object>> columns(TableDefinition table, Value row) {
    StoredTable.requireUnplaced(table);
    try {
      return new RowDecoder(table).decode(row);
    } catch (SqlError
        | ArithmeticException
        | DateTimeException
        | IndexOutOfBoundsException malformed) {
      throw new IllegalArgumentException("the value is not a row of " + table.name(), malformed);
    }
  }
}
