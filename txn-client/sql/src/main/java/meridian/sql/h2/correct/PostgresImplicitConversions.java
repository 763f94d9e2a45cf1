package meridian.sql.h2.correct;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import meridian.sql.h2.function.DateFunctions;
import meridian.sql.h2.function.FloatConversions;
import meridian.sql.h2.function.TextFunctions;
import meridian.sql.h2.internals.PlanTree;
import org.h2.command.query.Query;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.aggregate.Aggregate;
import org.h2.expression.aggregate.AggregateType;
import org.h2.expression.function.CoalesceFunction;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.Table;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueDouble;
import org.h2.value.ValueJson;
import org.h2.value.ValueReal;
import org.h2.value.ValueVarchar;

/// The implicit conversions of an engine with PostgreSQL's defaults.
public final class PostgresImplicitConversions {
  private static final Pattern TIME_WITH_OFFSET =
      Pattern.compile("^\\s*+(\\d++:[\\d:.]++)\\s*+(?:Z|UTC|[+-][\\d:]++)\\s*+$");

  private PostgresImplicitConversions() {}

  static Value assigned(Value value, Column column, SessionLocal session) {
    return switch (column.getType().getValueType()) {
      case Value.CHAR, Value.VARCHAR -> text(value, session);
      case Value.JSON ->
          value instanceof ValueVarchar ? ValueJson.fromJson(value.getString()) : value;
      case Value.TIME ->
          value instanceof ValueVarchar
              ? ValueVarchar.get(TIME_WITH_OFFSET.matcher(value.getString()).replaceFirst("$1"))
              : value;
      case Value.REAL ->
          DataType.isNumericType(value.getValueType()) || value instanceof ValueVarchar
              ? FloatConversions.toReal(value)
              : value;
      case Value.SMALLINT, Value.INTEGER, Value.BIGINT ->
          value instanceof ValueDouble || value instanceof ValueReal
              ? ValueDouble.get(FloatConversions.toWhole(value))
              : value;
      default -> value;
    };
  }

  /// The result of an explicit cast to TEXT.
  public static Value text(Value value, SessionLocal session) {
    if (value.getValueType() == Value.NULL
        || DataType.isCharacterStringType(value.getValueType())) {
      return value;
    }
    return TextFunctions.cast(value, session);
  }

  /// Rejects changing a column's type to text without USING, if H2 formats the old type differently
  /// from PostgreSQL. During an online change every writer converts the rows that it writes, and
  /// JDBC connections use H2's format, so the column could end up with both formats.
  public static void checkTypeChanges(Table table, List<Column> columns) {
    for (Column column : columns) {
      String name = column.getName();
      if (table.doesColumnExist(name)
          && DataType.isCharacterStringType(column.getType().getValueType())) {
        int old = table.getColumn(name).getType().getValueType();
        if (old == Value.VARBINARY || old == Value.ARRAY || old == Value.TIMESTAMP_TZ) {
          throw DbException.fromUser(
              "0A000",
              "column %s cannot be converted to text implicitly: add USING %s::text"
                  .formatted(name, name));
        }
      }
    }
  }

  /// Refuses a part of a plan that would order JSON by its text, or read bytes as UTF-8.
  public static void check(Object part) {
    if (ordersJson(part)) {
      throw DbException.fromUser(
          "0A000",
          "JSON cannot be ordered here: name its column in ORDER BY, or compare value ->> 'key'");
    }
    if (part instanceof Aggregate aggregate
        && aggregate.getAggregateType() == AggregateType.LISTAGG
        && aggregate.getSubexpression(0).getType().getValueType() == Value.VARBINARY) {
      throw DbException.fromUser(
          "0A000", "string_agg of BYTEA is not supported: aggregate encode(value, 'hex')");
    }
  }

  private static boolean ordersJson(Object part) {
    return switch (part) {
      case Query query when !query.isInPredicateResult() ->
          PlanTree.SORT.find(query).stream()
              .flatMapToInt(order -> Arrays.stream(order.getQueryColumnIndexes()))
              .mapToObj(query.getExpressions()::get)
              .anyMatch(PostgresImplicitConversions::isJson);
      case CoalesceFunction choice -> !choice.getName().equals("COALESCE") && isJson(choice);
      default -> false;
    };
  }

  private static boolean isJson(Expression value) {
    return value.getType() != null && value.getType().getValueType() == Value.JSON;
  }

  static Value forRounding(Value value, TypeInfo column, SessionLocal session) {
    int type = column.getValueType();
    return (type == Value.TIMESTAMP || type == Value.TIMESTAMP_TZ)
            && column.getScale() < 6
            && value.getValueType() != Value.NULL
        ? DateFunctions.forRounding(value.convertTo(type, session), session)
        : value;
  }
}
