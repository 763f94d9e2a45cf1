package meridian.sql.h2.function;

import java.math.BigDecimal;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.types.IntervalValue;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueNull;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueVarchar;

/// The arguments of one call, and the session that makes it.
public record Arguments(SessionLocal session, List<Value> values) {
  Value get(int index) {
    return values.get(index);
  }

  boolean has(int index) {
    return index < values.size() && !isNull(get(index));
  }

  String text(int index) {
    return get(index).getString();
  }

  int integer(int index) {
    return get(index).getInt();
  }

  BigDecimal number(int index) {
    BigDecimal number = get(index).getBigDecimal();
    if (Math.abs((long) number.scale()) > ValueNumeric.MAXIMUM_SCALE) {
      throw new ArithmeticException();
    }
    return number;
  }

  /// The elements of an array, of which NULL has none. Any other value is its only element.
  List<Value> list(int index) {
    return get(index) instanceof ValueArray array
        ? List.of(array.getList())
        : has(index) ? List.of(get(index)) : List.of();
  }

  ZoneId zone() {
    return ZoneId.of(session.currentTimeZone().getId());
  }

  /// Returns the text that a client of this session would receive for a value.
  String output(Value value) {
    return value instanceof ValueBoolean
        ? (value.isTrue() ? "t" : "f")
        : TextFunctions.cast(value, session).getString();
  }

  /// Converts the result of a function. A stream becomes an array, and an empty Optional NULL.
  Value value(Object result) {
    return switch (result) {
      case Optional<?> optional -> optional.map(this::value).orElse(ValueNull.INSTANCE);
      case Stream<?> elements ->
          ValueArray.get(elements.map(this::value).toArray(Value[]::new), session);
      case IntervalValue interval -> ValueVarchar.get(interval.toString());
      default -> org.h2.value.ValueToObjectConverter.objectToValue(session, result, Value.UNKNOWN);
    };
  }

  static boolean isNull(Value value) {
    return value instanceof ValueNull;
  }

  static DbException invalid(String message) {
    return DbException.fromUser("22023", message);
  }
}
