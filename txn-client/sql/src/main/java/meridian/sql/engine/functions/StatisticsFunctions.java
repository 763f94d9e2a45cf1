package meridian.sql.engine.functions;

import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;

import java.math.BigDecimal;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.NumericType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The statistical aggregates. Those of exact numbers are exact up to their last division. Those of
/// floating-point numbers follow Youngs and Cramer, as in PostgreSQL, so that they round alike.
final class StatisticsFunctions {
  private StatisticsFunctions() {}

  static void declare(Rows rows) {
    declareSpread(rows, "var_pop", 0, false);
    declareSpread(rows, "var_samp variance", 1, false);
    declareSpread(rows, "stddev_pop", 0, true);
    declareSpread(rows, "stddev_samp stddev", 1, true);
    for (Type<?> type : List.of(FLOAT4, FLOAT8)) {
      rows.function("avg", type).aggregates(FLOAT8, () -> new Moments(m -> m.x.sum / m.n));
    }
    rows.function("regr_count", FLOAT8, FLOAT8).aggregates(INT8, AggregateFunctions.Count::new);
    declarePaired(rows, "regr_avgx", m -> m.x.sum / m.n);
    declarePaired(rows, "regr_avgy", m -> m.y.sum / m.n);
    declarePaired(rows, "regr_sxx", m -> m.x.squares);
    declarePaired(rows, "regr_syy", m -> m.y.squares);
    declarePaired(rows, "regr_sxy", m -> m.products);
    declarePaired(rows, "covar_pop", m -> m.products / m.n);
    declarePaired(rows, "covar_samp", m -> m.n < 2 ? null : m.products / (m.n - 1));
    declarePaired(
        rows,
        "corr",
        m ->
            m.x.squares == 0 || m.y.squares == 0
                ? null
                : m.products / Math.sqrt(m.x.squares * m.y.squares));
    declarePaired(rows, "regr_slope", m -> m.x.squares == 0 ? null : m.products / m.x.squares);
    declarePaired(
        rows,
        "regr_intercept",
        m -> m.x.squares == 0 ? null : (m.y.sum - m.x.sum * m.products / m.x.squares) / m.n);
    declarePaired(rows, "regr_r2", m -> m.x.squares == 0 ? null : m.determination());
  }

  /// @param lost the degrees of freedom that a sample loses
  private static void declareSpread(Rows rows, String names, int lost, boolean isRoot) {
    for (Type<?> type : List.of(INT2, INT4, INT8, NUMERIC)) {
      rows.function(names, type).aggregates(NUMERIC, () -> new ExactSpread(lost, isRoot));
    }
    DoubleUnaryOperator finish = isRoot ? Math::sqrt : x -> x;
    for (Type<?> type : List.of(FLOAT4, FLOAT8)) {
      rows.function(names, type)
          .aggregates(
              FLOAT8,
              () ->
                  new Moments(
                      m -> m.n <= lost ? null : finish.applyAsDouble(m.x.squares / (m.n - lost))));
    }
  }

  private static void declarePaired(Rows rows, String name, Body.Unary<Moments, Double> finish) {
    rows.function(name, FLOAT8, FLOAT8).aggregates(FLOAT8, () -> new Moments(finish));
  }

  /// The sum of one variable, and that of its squared distances from the mean.
  private static final class Variable {
    double sum;
    double squares;
  }

  /// The state for one argument, x, or for two, y and x.
  private static final class Moments implements Accumulator<Double> {
    private final Body.Unary<Moments, Double> finish;
    final Variable x = new Variable();
    final Variable y = new Variable();
    double n;
    double products;

    Moments(Body.Unary<Moments, Double> finish) {
      this.finish = finish;
    }

    @Override
    public void add(Call row) {
      boolean isPaired = row.count() > 1;
      double newX = row.get(row.count() - 1, NUMERIC).doubleValue();
      double newY = isPaired ? row.get(0, FLOAT8) : 0;
      boolean wasXFinite = !Double.isInfinite(x.sum) && !Double.isInfinite(newX);
      boolean wasYFinite = !Double.isInfinite(y.sum) && !Double.isInfinite(newY);
      n++;
      x.sum += newX;
      y.sum += newY;
      if (n == 1) {
        // These are zero, or NaN for a value that is not finite.
        x.squares = Math.abs(0 * newX);
        y.squares = Math.abs(0 * newY);
        products = x.squares + y.squares;
        return;
      }
      double dx = newX * n - x.sum;
      double dy = newY * n - y.sum;
      double pairs = n * (n - 1);
      x.squares =
          checked(
              x.squares + (isPaired ? dx * dx * (1 / pairs) : dx * dx / pairs), x.sum, wasXFinite);
      y.squares = checked(y.squares + dy * dy * (1 / pairs), y.sum, wasYFinite);
      products = checked(products + dx * dy * (1 / pairs), 0, wasXFinite && wasYFinite);
    }

    private static double checked(double moment, double sum, boolean wasFinite) {
      if ((Double.isInfinite(moment) || Double.isInfinite(sum)) && wasFinite) {
        throw FloatType.overflow();
      }
      return Double.isInfinite(moment) ? Double.NaN : moment;
    }

    double determination() {
      return y.squares == 0 ? 1 : products * products / (x.squares * y.squares);
    }

    @Override
    public @Nullable Double result(Call call) {
      return n == 0 ? null : finish.apply(this);
    }
  }

  private static final class ExactSpread implements Accumulator<Number> {
    private final int lost;
    private final boolean isRoot;
    private long count;
    private boolean isFinite = true;
    private BigDecimal sum = BigDecimal.ZERO;
    private BigDecimal squares = BigDecimal.ZERO;

    ExactSpread(int lost, boolean isRoot) {
      this.lost = lost;
      this.isRoot = isRoot;
    }

    @Override
    public void add(Call row) {
      Number value = row.get(0, NUMERIC);
      BigDecimal x =
          value instanceof BigDecimal exact ? exact : BigDecimal.valueOf(value.longValue());
      count++;
      isFinite &= !(value instanceof Double);
      sum = sum.add(x);
      squares = squares.add(x.multiply(x));
    }

    @Override
    public @Nullable Number result(Call call) {
      if (count <= lost) {
        return null;
      }
      if (!isFinite) {
        return Double.NaN;
      }
      BigDecimal n = BigDecimal.valueOf(count);
      BigDecimal spread = n.multiply(squares).subtract(sum.multiply(sum));
      if (spread.signum() == 0) {
        return BigDecimal.ZERO;
      }
      BigDecimal variance = Decimals.divide(spread, n.multiply(BigDecimal.valueOf(count - lost)));
      return NumericType.of(isRoot ? Decimals.sqrt(variance, variance.scale()) : variance);
    }
  }
}
