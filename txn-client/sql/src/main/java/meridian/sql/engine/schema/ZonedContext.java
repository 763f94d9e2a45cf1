package meridian.sql.engine.schema;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The context in which every session computes the hidden column of a type change: it has the time
/// zone of the statement that changes the type, and the default of every setting.
record ZonedContext(ZoneId zone, Context session) implements Context {
  /// Returns an expression that evaluates another in such a context.
  static Scalar pinned(Scalar value, TableDescription table, ZoneId zone) {
    List<Field> fields = TableRules.row(table).fields().orElseThrow();
    var compiled = new RowExpression(value, fields);
    List<Integer> read = Scalars.columns(value).stream().boxed().toList();
    Body.General<?> body =
        call -> {
          @Nullable Object[] row = new Object[fields.size()];
          for (int i = 0; i < read.size(); i++) {
            row[read.get(i)] = call.value(i);
          }
          return compiled.evaluate(row, new ZonedContext(zone, call.context()));
        };
    var function =
        new Overload(
            Overload.Kind.FUNCTION,
            "in_zone",
            read.stream().<Type<?>>map(position -> fields.get(position).type()).toList(),
            value.type(),
            Overload.Volatility.STABLE,
            false,
            false,
            List.of(),
            List.of(),
            body);
    return new Scalar.Call(
        function, value.type(), read.stream().map(table::reference).toArray(Scalar[]::new));
  }

  @Override
  public Instant transactionTime() {
    return session.transactionTime();
  }

  @Override
  public Instant statementTime() {
    return session.statementTime();
  }

  @Override
  public Instant clockTime() {
    return session.clockTime();
  }

  @Override
  public RandomGenerator random() {
    return session.random();
  }

  @Override
  public RandomGenerator secureRandom() {
    return session.secureRandom();
  }

  @Override
  public Optional<String> setting(String name) {
    return Optional.empty();
  }

  @Override
  public void checkCanceled() {
    session.checkCanceled();
  }
}
