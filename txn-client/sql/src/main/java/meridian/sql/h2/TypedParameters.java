package meridian.sql.h2;

import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import meridian.sql.dialect.H2Text;
import org.h2.message.DbException;
import org.h2.value.Value;

/// Tells H2 the types of the parameters that it would otherwise convert to a neighbor's type.
public final class TypedParameters {
  private static final AtomicLong EXECUTIONS = new AtomicLong();

  private TypedParameters() {}

  /// @param values by the user's numbers
  public static String sql(H2Text text, IntFunction<Value> values) {
    var types = new HashMap<Integer, String>();
    for (int number : text.inferred()) {
      type(values.apply(text.parameters().get(number - 1)))
          .ifPresent(type -> types.put(number, type));
    }
    try {
      // H2 reuses a result while the parameters of that query are unchanged, and overlooks those of
      // the WITH queries that it reads. A text that H2 has not seen has no earlier results.
      return text.hasWithAndParameters()
          ? text.typed(types) + " /* " + EXECUTIONS.incrementAndGet() + " */"
          : text.typed(types);
    } catch (SQLException unreadable) {
      throw DbException.convert(unreadable);
    }
  }

  private static Optional<String> type(Value value) {
    return Optional.ofNullable(
        switch (value.getValueType()) {
          case Value.TINYINT, Value.SMALLINT, Value.INTEGER -> "INTEGER";
          case Value.BIGINT -> "BIGINT";
          case Value.NUMERIC -> numeric(value.getBigDecimal());
          case Value.REAL -> "REAL";
          case Value.DOUBLE -> "DOUBLE PRECISION";
          case Value.DECFLOAT -> "DECFLOAT(" + precision(value.getType().getPrecision()) + ")";
          case Value.BOOLEAN -> "BOOLEAN";
          case Value.BINARY, Value.VARBINARY -> "VARBINARY";
          case Value.UUID -> "UUID";
          case Value.TIME -> "TIME(9)";
          case Value.DATE -> "DATE";
          case Value.TIMESTAMP -> "TIMESTAMP(9)";
          case Value.TIMESTAMP_TZ -> "TIMESTAMP(9) WITH TIME ZONE";
          default -> null;
        });
  }

  private static String numeric(BigDecimal number) {
    return "NUMERIC("
        + precision(Math.max(number.precision(), number.scale()))
        + ", "
        + number.scale()
        + ")";
  }

  /// Rounded up, so that similar values share a prepared statement.
  private static long precision(long digits) {
    return Math.ceilDiv(digits, 20) * 20;
  }
}
