package meridian.gateway.pg.wire;

import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Optional;
import meridian.sql.syntax.Literals;
import org.h2.message.DbException;
import org.h2.util.JSR310Utils;
import org.h2.value.Value;
import org.h2.value.ValueBigint;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueDouble;
import org.h2.value.ValueInteger;
import org.h2.value.ValueJson;
import org.h2.value.ValueReal;
import org.h2.value.ValueSmallint;
import org.h2.value.ValueUuid;
import org.h2.value.ValueVarbinary;
import org.h2.value.ValueVarchar;

/// Decodes values in binary format.
final class BinaryInput {
  private BinaryInput() {}

  static Value decode(byte[] bytes, int oid, TextStyle style) throws SQLException {
    var in = new WireInput(bytes, "22P03", style.encoding());
    Optional<PgType> element = PgType.elementOf(oid);
    try {
      Value value =
          element.isPresent()
              ? array(in, element.get(), 1, style)
              : scalar(in, PgType.of(oid).orElseThrow(() -> PgType.unsupported(oid)), style);
      in.end();
      return value;
    } catch (ArithmeticException | DateTimeException | DbException invalid) {
      throw in.malformed("not a value of the type with OID " + oid);
    }
  }

  private static Value scalar(WireInput in, PgType type, TextStyle style) throws SQLException {
    return switch (type) {
      case TEXT, VARCHAR, BPCHAR, NAME, CHAR ->
          ValueVarchar.get(WireInput.text(in.rest(), style.encoding()));
      case INET, CIDR -> Addresses.read(in, type);
      case BOOL -> ValueBoolean.get(in.int8() != 0);
      case INT2 -> ValueSmallint.get(in.int16());
      case INT4 -> ValueInteger.get(in.int32());
      case OID -> ValueBigint.get(Integer.toUnsignedLong(in.int32()));
      case INT8 -> ValueBigint.get(in.int64());
      case FLOAT4 -> ValueReal.get(Float.intBitsToFloat(in.int32()));
      case FLOAT8 -> ValueDouble.get(Double.longBitsToDouble(in.int64()));
      case NUMERIC -> Numerics.read(in);
      case BYTEA -> ValueVarbinary.getNoCopy(in.rest());
      case JSON, JSONB -> {
        if (type == PgType.JSONB && in.int8() != 1) {
          throw in.malformed("the version of jsonb must be 1");
        }
        yield ValueJson.fromJson(WireInput.text(in.rest(), style.encoding()));
      }
      case UUID -> ValueUuid.get(in.int64(), in.int64());
      case DATE ->
          JSR310Utils.localDateToValue(
              DateTimeFormats.EPOCH.toLocalDate().plusDays(finite(in.int32(), Integer.MAX_VALUE)));
      case TIME -> JSR310Utils.localTimeToValue(time(in));
      case TIMETZ ->
          JSR310Utils.offsetTimeToValue(time(in).atOffset(ZoneOffset.ofTotalSeconds(-in.int32())));
      case TIMESTAMP -> JSR310Utils.localDateTimeToValue(timestamp(in));
      case TIMESTAMPTZ ->
          DateTimeFormats.instant(timestamp(in).toInstant(ZoneOffset.UTC), style.zone());
      case INTERVAL -> {
        long micros = in.int64();
        int days = in.int32();
        yield new Interval(in.int32(), days, micros).toValue();
      }
      case OIDVECTOR -> array(in, PgType.OID, 0, style);
      case INT2VECTOR -> array(in, PgType.INT2, 0, style);
    };
  }

  private static LocalTime time(WireInput in) throws SQLException {
    return LocalTime.ofNanoOfDay(Math.multiplyExact(in.int64(), 1_000));
  }

  private static LocalDateTime timestamp(WireInput in) throws SQLException {
    return DateTimeFormats.EPOCH.plus(finite(in.int64(), Long.MAX_VALUE), ChronoUnit.MICROS);
  }

  private static long finite(long value, long infinity) throws SQLException {
    if (value == infinity || value == -infinity - 1) {
      throw new SQLException("infinite dates and timestamps are not supported", "0A000");
    }
    return value;
  }

  private static Value array(WireInput in, PgType type, int firstIndex, TextStyle style)
      throws SQLException {
    int dimensions = in.int32();
    in.int32(); // skip the has-NULLs flag
    int element = in.int32();
    int count = dimensions == 0 ? 0 : in.int32();
    if (element != type.oid() || count < 0) {
      throw in.malformed("not an array of " + type.sqlName());
    }
    if (dimensions != 0 && (dimensions != 1 || in.int32() != firstIndex)) {
      throw Literals.multidimensional();
    }
    Literals.checkArrayLength(count);
    var values = new ArrayList<Value>();
    while (values.size() < count) {
      values.add(Format.BINARY.decode(in.value(), element, style));
    }
    return TextInput.arrayOf(values);
  }
}
