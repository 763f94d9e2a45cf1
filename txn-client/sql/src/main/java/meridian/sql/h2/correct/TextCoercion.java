package meridian.sql.h2.correct;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.h2.function.DateFunctions;
import meridian.sql.h2.function.DecimalMath;
import meridian.sql.h2.function.Functions;
import meridian.sql.h2.function.JsonFunctions;
import meridian.sql.h2.function.TextFunctions;
import meridian.sql.h2.internals.MappedExpression;
import meridian.sql.syntax.Literals;
import meridian.sql.types.PostgresTimeZones;
import org.h2.engine.CastDataProvider;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionColumn;
import org.h2.expression.function.CastSpecification;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Column;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueJson;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarbinary;
import org.h2.value.ValueVarchar;

/// Parses strings that are assigned to binary, JSON or date columns. H2 would store the characters
/// of `\x00ff`, turn `{"a": 1}` into a JSON string, and place `04-03-21` in the year 4. It also
/// formats values for text columns, where H2 would write `TRUE` and `5.0`.
public final class TextCoercion {
  private static final Pattern SLASHES = Pattern.compile("^(\\d{4})/(\\d\\d?)/");

  private TextCoercion() {}

  public static void convert(
      Column[] columns, Row row, SessionLocal session, boolean hasPostgresDefaults) {
    for (int i = 0; i < columns.length; i++) {
      Value value = row.getValue(i);
      if (value == null && hasConvertedDefault(columns[i])) {
        value = columns[i].getDefaultExpression().getValue(session);
      }
      if (value != null) {
        if (hasPostgresDefaults) {
          value = PostgresImplicitConversions.assigned(value, columns[i], session);
        }
        ComputedColumnScaleGuard.check(value, columns[i]);
        TypeInfo type = columns[i].getType();
        value = read(assigned(value, columns[i]), type, columns[i].getName(), session);
        row.setValue(
            i,
            hasPostgresDefaults
                ? PostgresImplicitConversions.forRounding(value, type, session)
                : value);
      }
    }
  }

  private static Value read(Value value, TypeInfo type, String column, CastDataProvider session) {
    if (type.getExtTypeInfo() instanceof TypeInfo element && value.getValueType() != Value.NULL) {
      return arrayOfColumn(value, element, column, session);
    }
    if (DataType.isNumericType(type.getValueType())) {
      return DecimalMath.inRange(value);
    }
    if (!DataType.isCharacterStringType(value.getValueType())) {
      return value;
    }
    return switch (type.getValueType()) {
      case Value.BINARY, Value.VARBINARY -> bytes(value.getString());
      case Value.JSON -> JsonFunctions.ofText(value);
      case Value.TIMESTAMP -> localTime(value.getString(), column, session);
      case Value.DATE, Value.TIMESTAMP_TZ -> date(value.getString());
      case Value.VARCHAR ->
          checkedLength(withoutExcessBlanks(value, type.getPrecision()), type, column);
      case Value.CHAR -> checkedLength(value, type, column);
      default -> value;
    };
  }

  /// H2 would wrap a single value in an array, and turn an inner array into a text.
  private static Value arrayOfColumn(
      Value value, TypeInfo element, String column, CastDataProvider session) {
    if (value instanceof ValueArray given
        && Stream.of(given.getList()).anyMatch(ValueArray.class::isInstance)) {
      throw DbException.fromUser(
          "0A000", "a multidimensional array is not supported in column " + column + ": use jsonb");
    }
    if (array(value, element, session) instanceof ValueArray array) {
      return array;
    }
    throw DbException.fromUser(
        "42804", "column " + column + " is an array: write ARRAY[...] or '{...}'");
  }

  /// The value that an assignment to a column stores.
  ///
  /// @param name the name of the column in errors
  public static Value stored(Value value, Column column, String name, CastDataProvider session) {
    return read(assigned(value, column), column.getType(), name, session)
        .convertForAssignTo(column.getType(), session, name);
  }

  /// Returns whether H2 would format a default incorrectly, as in `varchar(5) DEFAULT false`, or
  /// fail to parse a string default, as for a column that has become JSON.
  private static boolean hasConvertedDefault(Column column) {
    Expression given = column.getDefaultExpression();
    if (given == null || column.isGenerated()) {
      return false;
    }
    int type = given.getType().getValueType();
    int target = column.getType().getValueType();
    return DataType.isCharacterStringType(target)
        ? TextFunctions.hasOwnText(type)
        : (target == Value.JSON || target == Value.ARRAY || target == Value.VARBINARY)
            && DataType.isCharacterStringType(type);
  }

  private static Value assigned(Value value, Column column) {
    return DataType.isCharacterStringType(column.getType().getValueType())
        ? TextFunctions.asText(checkedBytes(value))
        : value;
  }

  /// Adds the checks of a column assignment to a cast. A cast to a date or time rejects an
  /// ambiguous year. If `replacesColumn` is set, a cast to text rejects bytes that are not valid
  /// UTF-8.
  ///
  /// @param replacesColumn whether the statement discards the original values
  public static void checkOperand(CastSpecification cast, boolean replacesColumn) {
    int type = cast.getType().getValueType();
    if (DataType.isDateTimeType(type)) {
      MappedExpression.installInCast(cast, DateFunctions::checkedYear);
    } else if (replacesColumn && DataType.isCharacterStringType(type)) {
      MappedExpression.installInCast(cast, TextCoercion::checkedBytes);
    }
  }

  /// Rejects bytes that are not valid UTF-8, which H2 would silently replace when converting them
  /// to text.
  private static Value checkedBytes(Value value) {
    if (DataType.isBinaryStringType(value.getValueType())
        && !Arrays.equals(
            value.getBytesNoCopy(), value.getString().getBytes(StandardCharsets.UTF_8))) {
      throw DbException.fromUser(
          "0A000", "bytes that are not UTF-8 cannot be stored as text: use encode(value, 'hex')");
    }
    return value;
  }

  /// Recomputes a row's values for the temporary columns of an online type change, using Meridian's
  /// assignment conversions instead of H2's.
  public static void convertGuards(Column[] columns, Row row, SessionLocal session) {
    for (Column guard : columns) {
      if (guard.isGenerated()
          && SchemaChangeGuards.isGuard(guard.getName())
          && guard.getDefaultExpression() instanceof ExpressionColumn source) {
        Value value = row.getValue(source.getColumn().getColumnId());
        row.setValue(
            guard.getColumnId(),
            stored(value, guard, guard.getName(), ZonedCastProvider.of(guard, session)));
      }
    }
  }

  /// Truncates an overlong string if the excess consists only of spaces, as the SQL standard
  /// requires.
  private static Value withoutExcessBlanks(Value value, long length) {
    String text = value.getString();
    return text.length() > length && text.chars().skip(length).allMatch(one -> one == ' ')
        ? ValueVarchar.get(text.substring(0, (int) length))
        : value;
  }

  /// Refuses a text that fits its column only in characters. It cannot be stored, because H2 cuts a
  /// column's values to its length in UTF-16 code units when it collects them in an array.
  private static Value checkedLength(Value value, TypeInfo type, String column) {
    String text = value.getString();
    if (text.stripTrailing().length() > type.getPrecision()
        && text.codePointCount(0, text.length()) <= type.getPrecision()) {
      throw DbException.fromUser(
          "0A000",
          "a value exceeds the length %d of column %s, in which a character beyond U+FFFF counts twice: make the column longer, or use TEXT"
              .formatted(type.getPrecision(), column));
    }
    return value;
  }

  private static Value date(String text) {
    return Functions.forH2(
        () -> {
          Literals.checkYear(text);
          return ValueVarchar.get(
              PostgresTimeZones.withOffset(SLASHES.matcher(text).replaceFirst("$1-$2-")));
        });
  }

  /// Parses a string for a TIMESTAMP column, and rejects it if its offset would change the result.
  /// H2 converts such a string to the session's zone, in comparisons too, whereas PostgreSQL
  /// ignores the offset.
  private static Value localTime(String text, String column, CastDataProvider session) {
    Value given = date(text);
    Value local = ValueVarchar.get(DateFunctions.withoutOffset(given.getString()));
    if (!local.equals(given)
        && !local
            .convertTo(Value.TIMESTAMP, session)
            .equals(given.convertTo(Value.TIMESTAMP, session))) {
      throw DbException.fromUser(
          "0A000",
          "'%s' is not in the session's time zone, and the TIMESTAMP column %s cannot keep its offset: leave the offset out, or cast the text to TIMESTAMPTZ to convert it"
              .formatted(text, column));
    }
    return given;
  }

  /// Reads the operand of a cast to an array. H2 would make one element of `{a,b}`, and would not
  /// read the elements as JSON or bytes.
  static Value array(Value value, TypeInfo element, CastDataProvider session) {
    Stream<Value> elements;
    if (DataType.isCharacterStringType(value.getValueType())) {
      elements =
          Functions.forH2(() -> Literals.array(value.getString())).stream()
              .map(one -> one.map(ValueVarchar::get).orElse(ValueNull.INSTANCE));
    } else if (value instanceof ValueArray array
        && (DataType.isCharacterStringType(array.getComponentType().getValueType())
            || DataType.isCharacterStringType(element.getValueType()))) {
      elements = Stream.of(array.getList());
    } else {
      return value;
    }
    UnaryOperator<Value> read =
        switch (element.getValueType()) {
          case Value.BINARY, Value.VARBINARY -> text -> bytes(text.getString());
          case Value.JSON -> text -> ValueJson.fromJson(text.getString());
          case Value.TIMESTAMP ->
              text ->
                  ValueVarchar.get(
                      DateFunctions.withoutOffset(DateFunctions.checkedYear(text).getString()));
          case Value.DATE, Value.TIMESTAMP_TZ -> DateFunctions::checkedYear;
          default -> TextFunctions::asText;
        };
    return ValueArray.get(
        elements
            .map(one -> one.getValueType() == Value.NULL ? one : read.apply(one))
            .toArray(Value[]::new),
        session);
  }

  private static Value bytes(String text) {
    return Functions.forH2(() -> ValueVarbinary.getNoCopy(Literals.bytea(text)));
  }
}
