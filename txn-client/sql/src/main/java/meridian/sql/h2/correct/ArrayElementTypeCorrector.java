package meridian.sql.h2.correct;

import java.util.LinkedHashMap;
import meridian.sql.h2.internals.H2Field;
import meridian.sql.h2.internals.MappedExpression;
import org.h2.engine.SessionLocal;
import org.h2.expression.ArrayConstructorByQuery;
import org.h2.expression.ConcatenationOperation;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionList;
import org.h2.expression.OperationN;
import org.h2.expression.aggregate.AbstractAggregate;
import org.h2.expression.function.ArrayFunction;
import org.h2.expression.function.CastSpecification;
import org.h2.value.ExtTypeInfoRow;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueTime;

/// Keeps H2 from truncating the elements of a new array to the length that it has inferred. That
/// length can be too small: it ignores parameters, so `array['a', ?]` would keep one character of
/// the value. It also ignores the fraction of a second that an interval adds to a timestamp.
public final class ArrayElementTypeCorrector {
  private static final H2Field<TypeInfo> LIST = H2Field.of(ExpressionList.class, "type");
  private static final H2Field<TypeInfo> OPERATION = H2Field.of(OperationN.class, "type");
  private static final H2Field<TypeInfo> AGGREGATE = H2Field.of(AbstractAggregate.class, "type");
  private static final H2Field<TypeInfo> ELEMENT =
      H2Field.of(ArrayConstructorByQuery.class, "componentType");

  private ArrayElementTypeCorrector() {}

  /// Removes the limits on string length and fractional seconds, if the expression builds an array.
  ///
  /// @param hasParameters whether the statement has parameters; if not, a CHAR keeps its padding
  public static void widen(Expression expression, boolean hasParameters) {
    switch (expression) {
      case ExpressionList list when list.isArray() -> widen(LIST, list, hasParameters);
      case ArrayConstructorByQuery unused -> widen(ELEMENT, expression, hasParameters);
      case Expression e
          when (e instanceof ConcatenationOperation || e instanceof ArrayFunction) && isArray(e) ->
          widen(OPERATION, expression, hasParameters);
      case AbstractAggregate unused when isArray(expression) ->
          widen(AGGREGATE, expression, hasParameters);
      default -> {}
    }
  }

  /// Makes a cast to an array parse string operands as PostgreSQL does.
  public static void readTexts(CastSpecification cast, SessionLocal session) {
    if (isArray(cast) && cast.getType().getExtTypeInfo() instanceof TypeInfo element) {
      MappedExpression.installInCast(cast, value -> TextCoercion.array(value, element, session));
    }
  }

  private static boolean isArray(Expression expression) {
    return expression.getType() != null && expression.getType().getValueType() == Value.ARRAY;
  }

  private static void widen(H2Field<TypeInfo> field, Expression owner, boolean hasParameters) {
    field.find(owner).ifPresent(type -> field.set(owner, widened(type, hasParameters)));
  }

  private static TypeInfo widened(TypeInfo type, boolean hasParameters) {
    return switch (type.getValueType()) {
      case Value.VARCHAR -> TypeInfo.TYPE_VARCHAR;
      case Value.CHAR -> hasParameters ? TypeInfo.TYPE_VARCHAR : type;
      case Value.TIME, Value.TIMESTAMP, Value.TIMESTAMP_TZ ->
          TypeInfo.getTypeInfo(type.getValueType(), -1, ValueTime.MAXIMUM_SCALE, null);
      case Value.ARRAY ->
          type.getExtTypeInfo() instanceof TypeInfo element
              ? TypeInfo.getTypeInfo(
                  Value.ARRAY, type.getDeclaredPrecision(), 0, widened(element, hasParameters))
              : type;
      case Value.ROW -> {
        var fields = new LinkedHashMap<String, TypeInfo>();
        for (var field : ((ExtTypeInfoRow) type.getExtTypeInfo()).getFields()) {
          fields.put(field.getKey(), widened(field.getValue(), hasParameters));
        }
        yield TypeInfo.getTypeInfo(Value.ROW, 0, 0, new ExtTypeInfoRow(fields));
      }
      default -> type;
    };
  }
}
