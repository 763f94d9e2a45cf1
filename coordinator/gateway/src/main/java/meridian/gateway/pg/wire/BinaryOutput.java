package meridian.gateway.pg.wire;

import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Literals;
import org.h2.message.DbException;
import org.h2.util.JSR310Utils;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueDate;
import org.h2.value.ValueInterval;
import org.h2.value.ValueNull;
import org.h2.value.ValueTime;
import org.h2.value.ValueTimeTimeZone;
import org.h2.value.ValueTimestamp;
import org.h2.value.ValueTimestampTimeZone;
import org.h2.value.ValueVarchar;

/// Encodes values in binary format. A value that does not fit the described type is an error, and
/// is never rounded.
final class BinaryOutput {
  private BinaryOutput() {}

  static byte[] encode(Value value, int oid, TextStyle style) throws SQLException {
    Optional<PgType> element = PgType.elementOf(oid);
    try {
      WireOutput out =
          element.isPresent()
              ? array(value, element.get(), 1, style)
              : scalar(value, PgType.of(oid).orElseThrow(() -> PgType.unsupported(oid)), style);
      return out.toBytes();
    } catch (ArithmeticException | DateTimeException | DbException unfit) {
      throw mismatch(value);
    }
  }

  private static WireOutput scalar(Value value, PgType type, TextStyle style) throws SQLException {
    var out = new WireOutput();
    return switch (type) {
      case TEXT, VARCHAR, BPCHAR, NAME, CHAR, JSON ->
          out.bytes(
              style
                  .encoding()
                  .encode(TextOutput.format(value, type.oid(), TextStyle.standard(style.zone()))));
      case JSONB -> out.int8(1).bytes(encode(value, PgType.JSON.oid(), style));
      case INET, CIDR -> Addresses.write(value, type, out);
      case BOOL -> out.int8(value.getBoolean() ? 1 : 0);
      case INT2 -> out.int16(value.getBigDecimal().shortValueExact());
      case INT4 -> out.int32(value.getBigDecimal().intValueExact());
      case OID -> out.int32((int) value.getLong());
      case INT8 -> out.int64(value.getBigDecimal().longValueExact());
      case FLOAT4 -> out.int32(Float.floatToIntBits(value.getFloat()));
      case FLOAT8 -> out.int64(Double.doubleToLongBits(value.getDouble()));
      case NUMERIC -> Numerics.write(value, out);
      case BYTEA -> out.bytes(value.getBytesNoCopy());
      case UUID -> out.bytes(value.convertToUuid().getBytes());
      case DATE ->
          out.int32(
              Math.toIntExact(
                  DateTimeFormats.EPOCH
                      .toLocalDate()
                      .until(
                          JSR310Utils.valueToLocalDate(as(ValueDate.class, value), null),
                          ChronoUnit.DAYS)));
      case TIME -> out.int64(as(ValueTime.class, value).getNanos() / 1_000);
      case TIMETZ -> {
        ValueTimeTimeZone time = as(ValueTimeTimeZone.class, value);
        yield out.int64(time.getNanos() / 1_000).int32(-time.getTimeZoneOffsetSeconds());
      }
      case TIMESTAMP ->
          out.int64(
              micros(JSR310Utils.valueToLocalDateTime(as(ValueTimestamp.class, value), null)));
      case TIMESTAMPTZ -> {
        Instant instant = JSR310Utils.valueToInstant(as(ValueTimestampTimeZone.class, value), null);
        yield out.int64(micros(LocalDateTime.ofInstant(instant, ZoneOffset.UTC)));
      }
      case INTERVAL -> {
        var interval =
            Interval.of(value instanceof ValueVarchar ? value : as(ValueInterval.class, value));
        yield out.int64(interval.micros()).int32(interval.days()).int32(interval.months());
      }
      case OIDVECTOR -> array(value, PgType.OID, 0, style);
      case INT2VECTOR -> array(value, PgType.INT2, 0, style);
    };
  }

  private static long micros(LocalDateTime time) {
    return ChronoUnit.MICROS.between(DateTimeFormats.EPOCH, time.truncatedTo(ChronoUnit.MICROS));
  }

  private static WireOutput array(Value value, PgType type, int firstIndex, TextStyle style)
      throws SQLException {
    List<Value> elements = List.of(as(ValueArray.class, value).getList());
    var out = new WireOutput().int32(elements.isEmpty() ? 0 : 1);
    out.int32(elements.contains(ValueNull.INSTANCE) ? 1 : 0).int32(type.oid());
    if (!elements.isEmpty()) {
      out.int32(elements.size()).int32(firstIndex);
    }
    for (Value element : elements) {
      if (element instanceof ValueArray) {
        throw Literals.multidimensional();
      }
      out.value(Format.BINARY.encode(element, type.oid(), style));
    }
    return out;
  }

  private static <T> T as(Class<T> type, Value value) throws SQLException {
    if (!type.isInstance(value)) {
      throw mismatch(value);
    }
    return type.cast(value);
  }

  private static SQLException mismatch(Value value) {
    return new SQLException(
        "a value of type %s does not fit the type of its result column: add a cast"
            .formatted(Value.getTypeName(value.getValueType())),
        "42804");
  }
}
