package meridian.sql.engine.system;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT8;

import java.util.List;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.types.VectorType;
import org.jspecify.annotations.Nullable;

/// A row of a system table. It is not changed once its [Contents] are complete.
final class Row {
  private final SystemRelation relation;
  private final @Nullable Object[] values;

  Row(String table) {
    this.relation = SystemRelation.named(table);
    this.values = relation.defaults().toArray();
  }

  /// Converts a number, a list, or a text form to a value of a column's type.
  static Object convert(Object value, Type<?> type) {
    return switch (value) {
      case List<?> list when type instanceof ArrayType array -> {
        List<Object> elements = list.stream().map(one -> convert(one, array.element())).toList();
        yield type instanceof VectorType ? VectorType.of(elements) : ArrayValue.of(elements);
      }
      case String text when type instanceof ArrayType -> convert(List.of(text.split(" ")), type);
      case String text when type.equals(BOOL) -> text.equals("t");
      case String text when type.category() == Category.NUMERIC ->
          convert(Long.valueOf(text), type);
      case Number n when type.equals(INT2) -> n.shortValue();
      case Number n when type.equals(INT8) -> n.longValue();
      case Number n when type.equals(FLOAT4) -> n.floatValue();
      case Number n -> n.intValue();
      default -> value;
    };
  }

  Row set(String column, Object value) {
    int position = relation.position(column);
    values[position] = convert(value, relation.columns().get(position).type());
    return this;
  }

  /// Returns a copy in which a column is NULL.
  Row without(String column) {
    var copy = new Row(relation.name());
    System.arraycopy(values, 0, copy.values, 0, values.length);
    copy.values[relation.position(column)] = null;
    return copy;
  }

  SystemRelation relation() {
    return relation;
  }

  @Nullable Object[] values() {
    return values;
  }

  Object get(String column) {
    return requireNonNull(values[relation.position(column)], column);
  }

  String text(String column) {
    return (String) get(column);
  }

  int number(String column) {
    return ((Number) get(column)).intValue();
  }

  int oid() {
    return number("oid");
  }
}
