package meridian.sql.engine.system;

import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.VectorType.INT2VECTOR;
import static meridian.sql.engine.types.VectorType.OIDVECTOR;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The functions in `information_schema`, which its views and some drivers call.
final class InformationFunctions {
  /// PostgreSQL adds the size of a value's header to a length or a precision to form the modifier.
  private static final int HEADER = 4;

  private static final int FRACTION_DIGITS = 6;
  private static final int OCTETS_MAX = 1 << 30;

  private interface Property {
    @Nullable Integer of(String type, int modifier);
  }

  private static final List<Overload> ALL =
      Stream.concat(
              Stream.of(
                  property("_pg_char_max_length", InformationFunctions::length),
                  property("_pg_char_octet_length", InformationFunctions::octets),
                  property("_pg_numeric_precision", InformationFunctions::precision),
                  property("_pg_numeric_precision_radix", InformationFunctions::radix),
                  property("_pg_numeric_scale", InformationFunctions::scale),
                  property("_pg_datetime_precision", InformationFunctions::fractionDigits)),
              Stream.<ArrayType>of(
                      INT2VECTOR, OIDVECTOR, INT2.array(), INT4.array(), OID.array(), TEXT.array())
                  .map(InformationFunctions::expansion))
          .toList();

  private InformationFunctions() {}

  /// Any other name there is one of PostgreSQL's functions that is missing.
  static List<Overload> named(String name) {
    List<Overload> found = ALL.stream().filter(row -> row.name().equals(name)).toList();
    if (found.isEmpty() && name.startsWith("_pg_")) {
      throw SqlError.unsupported("the function information_schema." + name, "query pg_catalog");
    }
    return found;
  }

  private static Overload function(
      String name, List<Type<?>> parameters, Type<?> result, Body body) {
    return new Overload(
        Overload.Kind.FUNCTION,
        name,
        parameters,
        result,
        Overload.Volatility.IMMUTABLE,
        true,
        false,
        List.of(),
        List.of(),
        body);
  }

  private static Overload property(String name, Property property) {
    Body.Binary<Integer, Integer, Integer> body =
        (oid, modifier) ->
            property.of(
                Types.SCALARS.stream()
                    .filter(type -> type.oid() == oid)
                    .map(Type::name)
                    .findFirst()
                    .orElse(""),
                modifier);
    return function(name, List.of(OID, INT4), INT4, body);
  }

  /// Returns each element of an array as `x`, with its position from 1 as `n`.
  private static Overload expansion(ArrayType type) {
    List<Field> fields = List.of(new Field("x", type.element()), new Field("n", INT4));
    Body.SetReturning<RecordValue> body =
        call -> {
          List<@Nullable Object> elements = call.get(0, type).elements();
          return IntStream.range(0, elements.size())
              .mapToObj(i -> new RecordValue(fields, Arrays.asList(elements.get(i), i + 1)))
              .iterator();
        };
    return function("_pg_expandarray", List.of(type), RecordType.of(fields), body);
  }

  private static @Nullable Integer length(String type, int modifier) {
    return modifier >= 0 && (type.equals("varchar") || type.equals("bpchar"))
        ? modifier - HEADER
        : null;
  }

  private static @Nullable Integer octets(String type, int modifier) {
    if (!List.of("text", "varchar", "bpchar").contains(type)) {
      return null;
    }
    return modifier < 0 ? OCTETS_MAX : 4 * (modifier - HEADER);
  }

  private static @Nullable Integer precision(String type, int modifier) {
    return switch (type) {
      case "int2" -> Short.SIZE;
      case "int4" -> Integer.SIZE;
      case "int8" -> Long.SIZE;
      case "float4" -> Float.PRECISION;
      case "float8" -> Double.PRECISION;
      case "numeric" -> modifier < 0 ? null : (modifier - HEADER) >> 16;
      default -> null;
    };
  }

  private static @Nullable Integer radix(String type, int modifier) {
    return switch (type) {
      case "int2", "int4", "int8", "float4", "float8" -> 2;
      case "numeric" -> 10;
      default -> null;
    };
  }

  private static @Nullable Integer scale(String type, int modifier) {
    return switch (type) {
      case "int2", "int4", "int8" -> 0;
      case "numeric" -> modifier < 0 ? null : (modifier - HEADER) & 0xffff;
      default -> null;
    };
  }

  /// The upper half of an interval's modifier holds its fields.
  private static @Nullable Integer fractionDigits(String type, int modifier) {
    return switch (type) {
      case "date" -> 0;
      case "time", "timetz", "timestamp", "timestamptz", "interval" ->
          Math.min(modifier & 0xffff, FRACTION_DIGITS);
      default -> null;
    };
  }
}
