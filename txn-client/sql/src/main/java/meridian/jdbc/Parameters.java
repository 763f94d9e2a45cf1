package meridian.jdbc;

import static meridian.jdbc.JavaUtilDateConverter.zone;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.Types;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.Map;
import meridian.model.Limits;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Kind;
import meridian.sql.types.NumberRange;
import meridian.sql.types.Type;
import org.h2.jdbc.JdbcConnection;
import org.h2.message.DbException;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueTime;
import org.h2.value.ValueTimestamp;
import org.h2.value.ValueTimestampTimeZone;
import org.h2.value.ValueToObjectConverter;
import org.jspecify.annotations.Nullable;

/// The parameters of a statement. Each is converted to an immutable value when it is set: the
/// caller may reuse its object, and the statement may run several times.
final class Parameters {
  /// One more than the maximum row size. A stream that reaches this length is rejected without
  /// being read to its end.
  private static final int LENGTH_MAX = Limits.VALUE_BYTES_MAX + 1;

  private static final int MICROSECOND_DIGITS = 6;

  private final @Nullable Value[] values;

  /// The instants that date and timestamp parameters denote, by parameter number. `values` holds
  /// such a parameter as a local time. It has an entry here only if that local time would denote a
  /// different instant in the session's time zone.
  private final Map<Integer, Value> instants = new HashMap<>();

  Parameters(int count) {
    this.values = new Value[count];
  }

  private Parameters(@Nullable Value[] values) {
    this.values = values;
  }

  Parameters copy() {
    var copy = new Parameters(values.clone());
    copy.instants.putAll(instants);
    return copy;
  }

  /// Returns a copy adapted to where each parameter occurs in the statement. That context
  /// determines whether a timestamp is a local time or an instant, and the precision of times and
  /// timestamps.
  Parameters adaptedTo(Map<Integer, Type> expected) {
    if (!hasTimes()) {
      return this;
    }
    var placed = new Parameters(values.clone());
    expected.forEach(
        (number, type) -> {
          Value value =
              type.kind() == Kind.TIMESTAMPTZ
                  ? instants.getOrDefault(number, get(number))
                  : get(number);
          boolean isRounded =
              (value instanceof ValueTime
                      || value instanceof ValueTimestamp
                      || value instanceof ValueTimestampTimeZone)
                  && (type.kind().hasDate() || type.kind().isTime())
                  && type.scale() <= MICROSECOND_DIGITS;
          placed.values[number - 1] =
              isRounded
                  ? value.castTo(
                      TypeInfo.getTypeInfo(value.getValueType(), 0, MICROSECOND_DIGITS, null), null)
                  : value;
        });
    return placed;
  }

  private boolean hasTimes() {
    for (Value value : values) {
      if (value != null && DataType.isDateTimeType(value.getValueType())) {
        return true;
      }
    }
    return !instants.isEmpty();
  }

  boolean hasValuesOf(Parameters other) {
    return Arrays.equals(values, other.values);
  }

  void clear() {
    Arrays.fill(values, null);
    instants.clear();
  }

  void checkComplete() throws SQLException {
    for (int i = 0; i < values.length; i++) {
      if (values[i] == null) {
        throw new SQLException("parameter " + (i + 1) + " is not set", "90012", 90012);
      }
    }
  }

  /// @param number the parameter's number, starting at 1
  Value get(int number) {
    Value value = values[number - 1];
    return value == null ? ValueNull.INSTANCE : value;
  }

  void checkNumber(int number) throws SQLException {
    if (number < 1 || number > values.length) {
      throw new SQLException(
          "there is no parameter %d: the statement has %d".formatted(number, values.length),
          "90008",
          90008);
    }
  }

  /// Implements the `set` methods of a prepared statement.
  void set(JdbcConnection h2, String method, Object[] given) throws SQLException {
    int number = (Integer) given[0];
    checkNumber(number);
    try {
      boolean isNull = method.equals("setNull") || given[1] == null;
      values[number - 1] = isNull ? ValueNull.INSTANCE : value(h2, method, given);
      instants.remove(number);
      if (!isNull && given[1] instanceof Date time) {
        JavaUtilDateConverter.otherInstant(h2, time, zone(given), get(number))
            .ifPresent(one -> instants.put(number, one));
      }
    } catch (IOException e) {
      throw new SQLException(
          "parameter " + number + " cannot be read: " + e.getMessage(), "58030", e);
    } catch (DbException e) {
      throw DbException.toSQLException(e);
    } catch (SqlError e) {
      throw e.in("");
    }
  }

  private static Value value(JdbcConnection h2, String method, Object[] given)
      throws SQLException, IOException {
    if (given.length == 2 && given[1] instanceof Value ofGateway) {
      return ofGateway;
    }
    Object third = given.length > 2 ? given[2] : null;
    boolean isObject = method.equals("setObject");
    long length = !isObject && third instanceof Number most ? most.longValue() : -1;
    Object content =
        content(given[1], length < 0 ? LENGTH_MAX : (int) Math.min(length, LENGTH_MAX));
    if (method.equals("setAsciiStream") && content instanceof byte[] ascii) {
      content = new String(ascii, StandardCharsets.US_ASCII);
    }
    if (content instanceof BigDecimal number) {
      NumberRange.check(number);
    }
    Value value =
        content instanceof Date time
            ? JavaUtilDateConverter.local(h2, time, zone(given))
            : ValueToObjectConverter.objectToValue(h2.getSession(), content, Value.UNKNOWN);
    if (!isObject || third == null) {
      return value;
    }
    int type = third instanceof SQLType named ? named.getVendorTypeNumber() : (Integer) third;
    if (type == Types.TIMESTAMP_WITH_TIMEZONE && content instanceof Date time) {
      value = JavaUtilDateConverter.otherInstant(h2, time, zone(given), value).orElse(value);
    }
    return switch (type) {
      // The target column or cast determines the type.
      case Types.OTHER, Types.JAVA_OBJECT -> value;
      case Types.CLOB, Types.NCLOB -> value.convertTo(Value.VARCHAR, h2);
      case Types.BLOB, Types.BINARY -> value.convertTo(Value.VARBINARY, h2);
      case Types.NUMERIC, Types.DECIMAL ->
          ValueNumeric.getAnyScale(
              given.length > 3
                  ? value.getBigDecimal().setScale((Integer) given[3], RoundingMode.HALF_UP)
                  : value.getBigDecimal());
      default -> value.convertTo(DataType.convertSQLTypeToValueType(type), h2);
    };
  }

  /// Returns the content of a stream or large object, or any other object unchanged.
  private static Object content(Object given, int most) throws SQLException, IOException {
    Object content =
        switch (given) {
          case InputStream in -> in.readNBytes(most);
          case Reader in -> text(in, most);
          case Blob blob -> blob.getBinaryStream().readNBytes(most);
          case Clob clob -> text(clob.getCharacterStream(), most);
          default -> null;
        };
    if ((content instanceof byte[] bytes && bytes.length == LENGTH_MAX)
        || (content instanceof String text && text.length() == LENGTH_MAX)) {
      throw new SQLException(
          "a stream is longer than the %d bytes that a row may have: store it in parts"
              .formatted(Limits.VALUE_BYTES_MAX),
          "54000");
    }
    return content == null ? given : content;
  }

  private static String text(Reader in, int length) throws IOException {
    var text = new StringBuilder();
    var some = new char[Math.min(length, 8_192)];
    int read = 0;
    while (read >= 0 && text.length() < length) {
      text.append(some, 0, read);
      read = in.read(some, 0, Math.min(some.length, length - text.length()));
    }
    return text.toString();
  }
}
