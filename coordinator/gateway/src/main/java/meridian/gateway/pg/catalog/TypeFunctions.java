package meridian.gateway.pg.catalog;

import meridian.gateway.pg.wire.PgType;
import org.jspecify.annotations.Nullable;

/// The functions of the information schema that decode a type modifier, such as
/// `_pg_numeric_scale`.
public final class TypeFunctions {
  private TypeFunctions() {}

  public static @Nullable Integer charMaxLength(int oid, int modifier) {
    return modifier >= 0 && (type(oid) == PgType.VARCHAR || type(oid) == PgType.BPCHAR)
        ? modifier - Types.HEADER_BYTES
        : null;
  }

  public static @Nullable Integer numericPrecision(int oid, int modifier) {
    return switch (type(oid)) {
      case INT2, INT4, INT8 -> type(oid).size() * Byte.SIZE;
      case FLOAT4 -> Float.PRECISION;
      case FLOAT8 -> Double.PRECISION;
      case NUMERIC -> modifier < 0 ? null : (modifier - Types.HEADER_BYTES) >> 16;
      default -> null;
    };
  }

  public static @Nullable Integer numericPrecisionRadix(int oid, int modifier) {
    return switch (type(oid)) {
      case INT2, INT4, INT8, FLOAT4, FLOAT8 -> 2;
      case NUMERIC -> 10;
      default -> null;
    };
  }

  public static @Nullable Integer numericScale(int oid, int modifier) {
    return switch (type(oid)) {
      case INT2, INT4, INT8 -> 0;
      case NUMERIC -> modifier < 0 ? null : (modifier - Types.HEADER_BYTES) & 0xffff;
      default -> null;
    };
  }

  public static @Nullable Integer datetimePrecision(int oid, int modifier) {
    return switch (type(oid)) {
      case DATE -> 0;
      case TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ, INTERVAL ->
          modifier < 0 ? Types.DEFAULT_FRACTION_DIGITS : modifier;
      default -> null;
    };
  }

  private static PgType type(int oid) {
    return PgType.of(oid).orElse(PgType.TEXT);
  }
}
