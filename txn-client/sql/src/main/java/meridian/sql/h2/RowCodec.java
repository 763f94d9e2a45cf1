package meridian.sql.h2;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import org.h2.api.ErrorCode;
import org.h2.engine.CastDataProvider;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.util.DateTimeUtils;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueBigint;
import org.h2.value.ValueBinary;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueChar;
import org.h2.value.ValueDate;
import org.h2.value.ValueDecfloat;
import org.h2.value.ValueDouble;
import org.h2.value.ValueInteger;
import org.h2.value.ValueJson;
import org.h2.value.ValueNull;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueReal;
import org.h2.value.ValueSmallint;
import org.h2.value.ValueTime;
import org.h2.value.ValueTimestamp;
import org.h2.value.ValueTimestampTimeZone;
import org.h2.value.ValueUuid;
import org.h2.value.ValueVarbinary;
import org.h2.value.ValueVarchar;

/// Encodes column values: order-preserving in keys, and lossless in rows. These encodings must
/// never change. Arrays, and DECFLOAT in keys, belong to format 2.
public final class RowCodec {
  private static final BigInteger NANOS_PER_DAY = BigInteger.valueOf(DateTimeUtils.NANOS_PER_DAY);
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// The number of decimal digits that fit into the longest integer element, of 255 bytes.
  private static final int DIGITS_MAX = 614;

  private RowCodec() {}

  /// Whether a column may have this type.
  static boolean isStorable(TypeInfo type) {
    return switch (type.getValueType()) {
      case Value.BOOLEAN,
          Value.SMALLINT,
          Value.INTEGER,
          Value.BIGINT,
          Value.NUMERIC,
          Value.DECFLOAT,
          Value.REAL,
          Value.DOUBLE,
          Value.CHAR,
          Value.VARCHAR,
          Value.BINARY,
          Value.VARBINARY,
          Value.DATE,
          Value.TIME,
          Value.TIMESTAMP,
          Value.TIMESTAMP_TZ,
          Value.UUID,
          Value.JSON ->
          true;
      case Value.ARRAY -> element(type).getValueType() != Value.ARRAY && isStorable(element(type));
      default -> false;
    };
  }

  /// Whether a column of this type can be part of a key.
  static boolean isOrdered(TypeInfo type) {
    return isStorable(type)
        && (type.getValueType() == Value.ARRAY ? element(type) : type).getValueType() != Value.JSON;
  }

  private static TypeInfo element(TypeInfo array) {
    return (TypeInfo) array.getExtTypeInfo();
  }

  /// Encodes a decimal number of any scale as its class, its exponent and its significant digits. A
  /// negative number has the complements, and ends with a byte above all digits.
  private static byte[] ordered(ValueDecfloat value) {
    if (!value.isFinite()) {
      return new TupleWriter()
          .integer(value.equals(ValueDecfloat.NAN) ? 3 : 2L * value.getSignum())
          .toBytes();
    }
    BigDecimal number = value.getBigDecimal().stripTrailingZeros();
    int sign = number.signum();
    byte[] digits = number.unscaledValue().abs().toString().getBytes(StandardCharsets.US_ASCII);
    for (int i = 0; sign < 0 && i < digits.length; i++) {
      digits[i] = (byte) ('0' + '9' - digits[i]);
    }
    TupleWriter out =
        new TupleWriter()
            .integer(sign)
            .integer(sign * ((long) number.precision() - number.scale()))
            .raw(digits);
    return (sign < 0 ? out.beyond() : out).toBytes();
  }

  /// Appends a value's order-preserving encoding. A search bound of a different type is rounded to
  /// the nearest value of the column's type. This excludes no row, and H2 rechecks the condition on
  /// each row.
  ///
  /// @param session supplies the time zone
  /// @return whether the value could be converted; if not, the search is unbounded in this column
  public static boolean writeKey(
      TupleWriter out, Value value, TypeInfo type, CastDataProvider session) {
    if (value.equals(ValueNull.INSTANCE)) {
      out.nullValue();
      return true;
    }
    try {
      switch (type.getValueType()) {
        case Value.SMALLINT, Value.INTEGER, Value.BIGINT -> {
          if (isInteger(value.getValueType())) {
            out.integer(value.getLong());
          } else {
            out.integer(rounded(value, 0));
          }
        }
        case Value.NUMERIC -> out.integer(rounded(value, type.getScale()));
        case Value.ARRAY -> {
          return value instanceof ValueArray array
              && writeArrayKey(out, array, element(type), session);
        }
        case Value.DECFLOAT ->
            out.bytes(ordered((ValueDecfloat) value.convertTo(TypeInfo.TYPE_DECFLOAT, session)));
        case Value.CHAR -> out.text(withoutSpacesAtEnd(value.getString()));
        case Value.VARCHAR -> out.text(value.getString());
        case Value.TIMESTAMP_TZ ->
            out.integer(instant((ValueTimestampTimeZone) value.convertTo(type, session)));
        default -> writeRow(out, value.convertTo(type, session), type);
      }
      return true;
    } catch (DbException cannotBeConverted) {
      return false;
    }
  }

  /// Refuses elements of another type, since rounding one could reorder the array.
  private static boolean writeArrayKey(
      TupleWriter out, ValueArray array, TypeInfo type, CastDataProvider session) {
    var elements = new TupleWriter();
    for (Value one : array.getList()) {
      if ((one.getValueType() != Value.NULL && one.getValueType() != type.getValueType())
          || !writeKey(
              elements,
              one,
              type.getValueType() == Value.NUMERIC ? TypeInfo.TYPE_DECFLOAT : type,
              session)) {
        return false;
      }
    }
    out.bytes(elements.toBytes());
    return true;
  }

  /// Whether an exact number or a time is more precise than the column type can represent.
  public static boolean isFiner(Value value, TypeInfo type, SessionLocal session) {
    return switch (type.getValueType()) {
      case Value.SMALLINT, Value.INTEGER, Value.BIGINT, Value.NUMERIC ->
          value.getValueType() == Value.NUMERIC
              && value.getBigDecimal().stripTrailingZeros().scale() > type.getScale();
      case Value.DATE, Value.TIME, Value.TIMESTAMP, Value.TIMESTAMP_TZ ->
          DataType.isDateTimeType(value.getValueType())
              && !session.areEqual(value, value.castTo(type, session));
      default -> false;
    };
  }

  /// Appends a value of the column's own type.
  static void writeRow(TupleWriter out, Value value, TypeInfo type) {
    if (value.equals(ValueNull.INSTANCE)) {
      out.nullValue();
      return;
    }
    switch (type.getValueType()) {
      case Value.ARRAY -> {
        var elements = new TupleWriter();
        for (Value one : ((ValueArray) value).getList()) {
          writeRow(elements, one, element(type));
        }
        out.bytes(elements.toBytes());
      }
      case Value.BOOLEAN -> out.bool(value.getBoolean());
      case Value.SMALLINT, Value.INTEGER, Value.BIGINT -> out.integer(value.getLong());
      case Value.NUMERIC -> out.integer(rounded(value, type.getScale()));
      case Value.DECFLOAT -> out.text(value.getString());
      case Value.REAL -> out.real(value.getFloat());
      case Value.DOUBLE -> out.real(value.getDouble());
      case Value.CHAR, Value.VARCHAR -> out.text(value.getString());
      case Value.BINARY, Value.VARBINARY, Value.JSON -> out.bytes(value.getBytesNoCopy());
      case Value.DATE ->
          out.integer(DateTimeUtils.absoluteDayFromDateValue(((ValueDate) value).getDateValue()));
      case Value.TIME -> out.integer(((ValueTime) value).getNanos());
      case Value.TIMESTAMP -> {
        var time = (ValueTimestamp) value;
        out.integer(nanos(time.getDateValue(), time.getTimeNanos()));
      }
      case Value.TIMESTAMP_TZ -> {
        // Encode the instant and offset as a single tuple element, like every other type, so that a
        // dropped column can be skipped without knowing its type.
        var time = (ValueTimestampTimeZone) value;
        out.bytes(
            new TupleWriter()
                .integer(instant(time))
                .integer(time.getTimeZoneOffsetSeconds())
                .toBytes());
      }
      case Value.UUID -> out.uuid(((ValueUuid) value).getHigh(), ((ValueUuid) value).getLow());
      default -> throw DbException.getUnsupportedException(type.getTraceSQL());
    }
  }

  /// The value that `writeRow` wrote.
  static Value readRow(TupleReader in, TypeInfo type) {
    if (in.skipIfNull()) {
      return ValueNull.INSTANCE;
    }
    return switch (type.getValueType()) {
      case Value.ARRAY -> {
        var values = new ArrayList<Value>();
        for (var elements = new TupleReader(in.bytes()); !elements.isAtEnd(); ) {
          values.add(readRow(elements, element(type)));
        }
        yield ValueArray.get(element(type), values.toArray(Value[]::new), null);
      }
      case Value.BOOLEAN -> ValueBoolean.get(in.bool());
      case Value.SMALLINT -> ValueSmallint.get((short) in.integer());
      case Value.INTEGER -> ValueInteger.get((int) in.integer());
      case Value.BIGINT -> ValueBigint.get(in.integer());
      case Value.NUMERIC -> ValueNumeric.get(new BigDecimal(in.big(), type.getScale()));
      case Value.DECFLOAT -> decfloat(in.text());
      case Value.REAL -> ValueReal.get(in.real32());
      case Value.DOUBLE -> ValueDouble.get(in.real64());
      case Value.CHAR -> ValueChar.get(in.text());
      case Value.VARCHAR -> ValueVarchar.get(in.text());
      case Value.BINARY -> ValueBinary.getNoCopy(in.bytes());
      case Value.VARBINARY -> ValueVarbinary.getNoCopy(in.bytes());
      case Value.JSON -> ValueJson.getInternal(in.bytes());
      case Value.DATE ->
          ValueDate.fromDateValue(DateTimeUtils.dateValueFromAbsoluteDay(in.integer()));
      case Value.TIME -> ValueTime.fromNanos(in.integer());
      case Value.TIMESTAMP -> {
        BigInteger[] time = daysAndNanos(in.big());
        yield ValueTimestamp.fromDateValueAndNanos(
            DateTimeUtils.dateValueFromAbsoluteDay(time[0].longValue()), time[1].longValue());
      }
      case Value.TIMESTAMP_TZ -> {
        var parts = new TupleReader(in.bytes());
        BigInteger instant = parts.big();
        int offset = (int) parts.integer();
        BigInteger[] time =
            daysAndNanos(instant.add(BigInteger.valueOf(offset * NANOS_PER_SECOND)));
        yield ValueTimestampTimeZone.fromDateValueAndNanos(
            DateTimeUtils.dateValueFromAbsoluteDay(time[0].longValue()),
            time[1].longValue(),
            offset);
      }
      case Value.UUID -> {
        java.util.UUID uuid = in.uuid();
        yield ValueUuid.get(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
      }
      default -> throw DbException.getUnsupportedException(type.getTraceSQL());
    };
  }

  private static Value decfloat(String text) {
    return switch (text) {
      case "Infinity" -> ValueDecfloat.POSITIVE_INFINITY;
      case "-Infinity" -> ValueDecfloat.NEGATIVE_INFINITY;
      case "NaN" -> ValueDecfloat.NAN;
      default -> ValueDecfloat.get(new BigDecimal(text));
    };
  }

  static boolean isInteger(int type) {
    return type >= Value.TINYINT && type <= Value.BIGINT;
  }

  /// Rounds a number to a scale, and returns its unscaled value.
  private static BigInteger rounded(Value value, int scale) {
    BigDecimal number = value.getBigDecimal();
    long digits = (long) number.precision() - number.scale() + scale;
    if (digits > DIGITS_MAX) {
      throw DbException.get(ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE_1, value.getTraceSQL());
    }
    if (digits < 0) {
      return BigInteger.ZERO; // rounding 1E-99999999 would take minutes
    }
    return number.setScale(scale, RoundingMode.HALF_UP).unscaledValue();
  }

  private static BigInteger instant(ValueTimestampTimeZone time) {
    return nanos(time.getDateValue(), time.getTimeNanos())
        .subtract(BigInteger.valueOf(time.getTimeZoneOffsetSeconds() * NANOS_PER_SECOND));
  }

  private static BigInteger nanos(long dateValue, long timeNanos) {
    return BigInteger.valueOf(DateTimeUtils.absoluteDayFromDateValue(dateValue))
        .multiply(NANOS_PER_DAY)
        .add(BigInteger.valueOf(timeNanos));
  }

  private static BigInteger[] daysAndNanos(BigInteger nanos) {
    BigInteger ofDay = nanos.mod(NANOS_PER_DAY);
    return new BigInteger[] {nanos.subtract(ofDay).divide(NANOS_PER_DAY), ofDay};
  }

  /// Strips trailing spaces, which comparisons of CHAR values ignore.
  private static String withoutSpacesAtEnd(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }
}
