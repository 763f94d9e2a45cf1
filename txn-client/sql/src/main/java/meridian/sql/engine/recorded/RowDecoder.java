package meridian.sql.engine.recorded;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.time.TimestampType.TIMESTAMPTZ;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.model.Value;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.codec.TupleReader;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.time.Date;
import meridian.sql.engine.time.Interval;
import meridian.sql.engine.time.IntervalStyle;
import meridian.sql.engine.time.Timestamp;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Decodes the stored rows of one table outside of any statement. It needs no other definition, and
/// evaluates no expression of this one, which may be untrusted.
public final class RowDecoder {
  private final TableDefinition table;

  /// The encodings of the visible columns, by their places.
  private final Map<Integer, Field> encodings = new HashMap<>();

  public RowDecoder(TableDefinition table) {
    this.table = table;
    table.visibleColumns().forEach(column -> encodings.put(column.place(), encoding(column)));
  }

  public TableDefinition table() {
    return table;
  }

  /// Returns a type that shows a column's values as they are stored. Enums and addresses are texts,
  /// and JSON is not normalized.
  static Field encoding(ColumnDefinition column) {
    Field field = ColumnTypes.of(column.type(), "json");
    return ColumnTypes.element(field.type()).equals(BPCHAR)
        ? new Field("", field.type(), NO_MODIFIER)
        : field;
  }

  /// Returns the visible columns of a row, in order. Values are booleans, numbers and strings:
  /// decimals are exact text, binary data is Base64, and times follow ISO 8601. NULL is empty. An
  /// array is a list of such values.
  public Map<String, Optional<Object>> decode(Value stored) {
    var in = new TupleReader(stored.unsafeBytes());
    if (table.index(IndexDefinition.ROWS).isEmpty()) {
      in.skip(); // the row's number
    }
    var values = new HashMap<Integer, Optional<Object>>();
    for (int place = 0; place < table.placesUsed() && !in.isAtEnd(); place++) {
      if (encodings.containsKey(place)) {
        values.put(place, read(in, place));
      } else {
        in.skip();
      }
    }
    var columns = new LinkedHashMap<String, Optional<Object>>();
    for (ColumnDefinition column : table.visibleColumns()) {
      columns.put(column.name(), values.computeIfAbsent(column.place(), _ -> added(column)));
    }
    return columns;
  }

  /// Returns the value of a column in a row that was written before the column was added.
  private Optional<Object> added(ColumnDefinition column) {
    return column.added().flatMap(one -> read(new TupleReader(one.unsafeBytes()), column.place()));
  }

  private Optional<Object> read(TupleReader in, int place) {
    Field field = requireNonNull(encodings.get(place));
    return in.skipIfNull()
        ? Optional.empty()
        : optional(field.type().load(in, field.modifier()), ColumnTypes.element(field.type()));
  }

  private static Optional<Object> optional(@Nullable Object value, Type<?> scalar) {
    return Optional.ofNullable(value).map(one -> plain(one, scalar));
  }

  private static Object plain(Object value, Type<?> scalar) {
    return switch (value) {
      case ArrayValue array -> array.elements().stream().map(one -> optional(one, scalar)).toList();
      case Boolean truth -> truth;
      case Number number when scalar instanceof IntegerType -> number.longValue();
      case Number number when scalar instanceof FloatType -> number;
      case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
      case Date date when date.isFinite() -> date.toLocalDate().toString();
      case Timestamp time when time.isFinite() -> iso(time.toInstant(), scalar);
      case Interval interval -> IntervalStyle.ISO_8601.format(interval);
      default -> scalar.erased().format(value, NeutralContext.INSTANCE);
    };
  }

  private static String iso(Instant time, Type<?> type) {
    return type.equals(TIMESTAMPTZ)
        ? time.toString()
        : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
  }
}
