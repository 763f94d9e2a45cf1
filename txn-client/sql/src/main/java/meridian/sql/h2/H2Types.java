package meridian.sql.h2;

import java.util.List;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;
import org.h2.util.HasSQL;
import org.h2.value.DataType;
import org.h2.value.ExtTypeInfoRow;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueRow;

/// Converts H2's types to the binder's.
public final class H2Types {
  /// Precisions are rounded up to a multiple of this, so that similar values share a plan.
  private static final int PRECISION_STEP = 20;

  /// Stands for a parameter whose type the binder is to infer.
  public static final Value UNDECLARED = ValueRow.EMPTY;

  private H2Types() {}

  /// The type of a parameter's value. A string, like a literal, takes the type of its context.
  public static Type ofParameter(Value value) {
    return switch (value.getValueType()) {
      case Value.NULL, Value.VARCHAR, Value.CHAR -> Type.UNKNOWN;
      case Value.ROW -> value.equals(UNDECLARED) ? Type.UNDECLARED : general(of(value.getType()));
      case Value.TINYINT, Value.SMALLINT, Value.INTEGER -> Type.INT4;
      default -> general(of(value.getType()));
    };
  }

  private static Type general(Type type) {
    if (type.isArray()) {
      return (type.element().kind() == Kind.UNKNOWN ? Type.TEXT : general(type.element())).array();
    }
    return type.stored() == Kind.NUMERIC
        ? Type.numeric(
            Math.ceilDiv(type.precision(), PRECISION_STEP) * PRECISION_STEP, type.scale())
        : type.unlimited();
  }

  static Type of(TypeInfo type) {
    int length =
        type.getPrecision() < org.h2.engine.Constants.MAX_STRING_LENGTH
            ? (int) type.getPrecision()
            : 0;
    return switch (type.getValueType()) {
      case Value.UNKNOWN, Value.NULL -> Type.UNKNOWN;
      case Value.BOOLEAN -> Type.BOOL;
      case Value.TINYINT, Value.SMALLINT -> Type.of(Kind.INT2);
      case Value.INTEGER -> Type.INT4;
      case Value.BIGINT -> Type.INT8;
      case Value.NUMERIC -> Type.numeric(length, type.getScale());
      case Value.DECFLOAT -> Type.NUMERIC;
      case Value.REAL -> Type.of(Kind.FLOAT4);
      case Value.DOUBLE -> Type.FLOAT8;
      case Value.CHAR ->
          new Type(Kind.BPCHAR, Kind.BPCHAR, length, 0, "CHAR(" + length + ")", List.of());
      case Value.VARCHAR, Value.VARCHAR_IGNORECASE, Value.CLOB -> sized(Kind.TEXT, length, 0);
      case Value.BINARY, Value.VARBINARY, Value.BLOB -> Type.BYTEA;
      case Value.DATE -> Type.DATE;
      case Value.TIME -> sized(Kind.TIME, 0, type.getScale());
      case Value.TIME_TZ -> sized(Kind.TIMETZ, 0, type.getScale());
      case Value.TIMESTAMP -> sized(Kind.TIMESTAMP, 0, type.getScale());
      case Value.TIMESTAMP_TZ -> sized(Kind.TIMESTAMPTZ, 0, type.getScale());
      case Value.INTERVAL_YEAR, Value.INTERVAL_MONTH, Value.INTERVAL_YEAR_TO_MONTH ->
          Type.of(Kind.MONTHS);
      case Value.INTERVAL_DAY,
          Value.INTERVAL_DAY_TO_HOUR,
          Value.INTERVAL_DAY_TO_MINUTE,
          Value.INTERVAL_DAY_TO_SECOND ->
          Type.of(Kind.DAYS);
      case Value.UUID -> Type.of(Kind.UUID);
      case Value.JSON -> Type.JSON;
      case Value.ARRAY ->
          (type.getExtTypeInfo() instanceof TypeInfo element ? of(element) : Type.UNKNOWN).array();
      case Value.ROW ->
          Type.row(
              ((ExtTypeInfoRow) type.getExtTypeInfo())
                  .getFields().stream()
                      .map(field -> new Type.Member(field.getKey(), of(field.getValue())))
                      .toList());
      default ->
          DataType.isIntervalType(type.getValueType())
              ? Type.of(Kind.HOURS)
              : new Type(
                  Kind.OTHER, Kind.OTHER, 0, 0, type.getSQL(HasSQL.DEFAULT_SQL_FLAGS), List.of());
    };
  }

  private static Type sized(Kind kind, int precision, int scale) {
    return new Type(kind, kind, precision, scale, Type.of(kind).sql(), List.of());
  }
}
