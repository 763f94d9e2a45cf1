package meridian.sql.h2.correct;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.stream.IntStream;
import meridian.sql.h2.internals.H2Field;
import org.h2.command.ddl.CreateTable;
import org.h2.command.ddl.CreateTableData;
import org.h2.command.query.Query;
import org.h2.command.query.SelectUnion;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.Subquery;
import org.h2.expression.function.CastSpecification;
import org.h2.expression.function.CoalesceFunction;
import org.h2.message.DbException;
import org.h2.table.Column;
import org.h2.table.QueryExpressionTable;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;

/// Prevents silent rounding in the NUMERIC columns that CREATE TABLE AS derives from expressions.
/// PostgreSQL gives such a column no fixed scale, whereas H2 gives it one and rounds later values
/// to fit. This class marks these columns, and rejects any value that a marked column would round.
/// Declaring them as NUMERIC without a precision would not work, because that type drops the
/// trailing zeros of `round(x, 2)`.
///
/// The mark is stored as the column's SQL comment, which dumps keep and earlier drivers accept. The
/// comment includes the column's type, so it stops counting as a mark if the type changes.
///
/// A computed time or timestamp gets microsecond precision, and a computed text any length, as in
/// PostgreSQL.
public final class ComputedColumnScaleGuard {
  private static final H2Field<CreateTableData> DATA = H2Field.of(CreateTable.class, "data");

  /// A column with at least this scale is not marked, and may round: PostgreSQL rounds a quotient
  /// too, to at least this many digits.
  private static final int QUOTIENT_SCALE = 16;

  private static final int MICROSECONDS = 6;

  /// The number of significant digits that PostgreSQL keeps when it converts a double to NUMERIC.
  private static final MathContext FLOAT_DIGITS = new MathContext(15);

  private ComputedColumnScaleGuard() {}

  /// Defines the columns that the statement gives no type, as H2 would, and marks them.
  ///
  /// @param query the statement's query, which must not be prepared yet: preparing replaces a cast
  ///   of a constant by its value
  public static void define(CreateTable table, Query query, SessionLocal session) {
    List<Column> columns = DATA.get(table).columns;
    List<Boolean> isDeclared =
        IntStream.range(0, query.getColumnCount()).mapToObj(i -> isDeclared(query, i)).toList();
    query.prepare();
    boolean isUnnamed = columns.isEmpty();
    for (int i = 0; i < isDeclared.size(); i++) {
      Expression value = query.getExpressions().get(i);
      TypeInfo type = isDeclared.get(i) ? value.getType() : widened(value.getType());
      if (isUnnamed) {
        columns.add(new Column(value.getColumnNameForView(session, i, false), type));
      } else if (i < columns.size() && columns.get(i).getType().getValueType() == Value.UNKNOWN) {
        columns.set(i, new Column(columns.get(i).getName(), type));
      } else {
        continue;
      }
      if (!isDeclared.get(i)
          && type.getValueType() == Value.NUMERIC
          && type.getScale() < QUOTIENT_SCALE) {
        columns.get(i).setComment(mark(type));
      }
    }
  }

  /// Removes the length of a text, and widens a time or timestamp type to microseconds. H2 gives
  /// the sum of a timestamp and an interval the timestamp's scale, which would round the sum.
  private static TypeInfo widened(TypeInfo type) {
    if (type.getValueType() == Value.VARCHAR) {
      return TypeInfo.TYPE_VARCHAR;
    }
    return isTime(type) && type.getScale() < MICROSECONDS
        ? TypeInfo.getTypeInfo(type.getValueType(), -1, MICROSECONDS, null)
        : type;
  }

  private static boolean isTime(TypeInfo type) {
    return DataType.isDateTimeType(type.getValueType()) && type.getValueType() != Value.DATE;
  }

  /// Refuses a value that a marked column would round.
  static void check(Value value, Column column) {
    int type = value.getValueType();
    if (!isMarked(column)
        || !(DataType.isNumericType(type) || DataType.isCharacterStringType(type))) {
      return;
    }
    BigDecimal number = value.getBigDecimal();
    number = type == Value.DOUBLE ? number.round(FLOAT_DIGITS) : number;
    int scale = column.getType().getScale();
    if (number.stripTrailingZeros().scale() > scale) {
      throw DbException.fromUser(
          "0A000",
          "CREATE TABLE AS has given the column %s %d decimal places, and a value has more: round the value, or change the column's type to NUMERIC with ALTER TABLE"
              .formatted(column.getName(), scale));
    }
  }

  private static String mark(TypeInfo type) {
    return type.getTraceSQL() + " from CREATE TABLE AS: refuses values with more decimal places";
  }

  private static boolean isMarked(Column column) {
    return column.getComment() != null && column.getComment().equals(mark(column.getType()));
  }

  /// Whether an output column has a declared scale in PostgreSQL.
  private static boolean isDeclared(Query query, int column) {
    return query instanceof SelectUnion union
        ? isDeclared(union.getLeft(), column) && isDeclared(union.getRight(), column)
        : isDeclared(query.getExpressions().get(column));
  }

  private static boolean isDeclared(Expression value) {
    return switch (value.getNonAliasExpression()) {
      case CastSpecification unused -> true;
      case Subquery scalar -> isDeclared(scalar.getQuery(), 0);
      case CoalesceFunction choice ->
          IntStream.range(0, choice.getSubexpressionCount())
              .allMatch(i -> isDeclared(choice.getSubexpression(i)));
      case ExpressionColumn reference when reference.getColumn() != null ->
          isDeclared(reference.getColumn());
      default -> false;
    };
  }

  private static boolean isDeclared(Column column) {
    return column.getTable() instanceof QueryExpressionTable source
        ? (column.getType().getValueType() == Value.NUMERIC
                || column.getType().getValueType() == Value.VARCHAR
                || isTime(column.getType()))
            && source.getQuery() != null
            && isDeclared(source.getQuery(), column.getColumnId())
        : !isMarked(column);
  }
}
