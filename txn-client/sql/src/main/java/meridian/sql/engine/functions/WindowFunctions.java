package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.FloatType.FLOAT4;
import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLE;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;

import java.math.BigDecimal;
import java.util.List;
import meridian.sql.engine.types.FloatType;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The window functions, and `in_range`, which finds the edges of a RANGE frame over numbers.
final class WindowFunctions {
  private WindowFunctions() {}

  static void declare(Rows rows) {
    rows.function("row_number").overWindow(INT8, partition -> partition.position() + 1L);
    rows.function("rank").overWindow(INT8, partition -> partition.firstPeer() + 1L);
    rows.function("dense_rank").overWindow(INT8, partition -> partition.peerGroup() + 1L);
    rows.function("percent_rank")
        .overWindow(
            FLOAT8, partition -> partition.firstPeer() / Math.max(1.0, partition.size() - 1));
    rows.function("cume_dist")
        .overWindow(FLOAT8, partition -> (partition.lastPeer() + 1.0) / partition.size());
    rows.function("ntile", INT4).overWindow(INT4, WindowFunctions::ntile);
    declareShift(rows, "lag", -1);
    declareShift(rows, "lead", 1);
    rows.function("first_value", ANYELEMENT)
        .overWindow(ANYELEMENT, partition -> inFrame(partition, 0));
    rows.function("last_value", ANYELEMENT)
        .overWindow(ANYELEMENT, partition -> inFrame(partition, partition.frameSize() - 1));
    rows.function("nth_value", ANYELEMENT, INT4).overWindow(ANYELEMENT, WindowFunctions::nthValue);

    for (Type<?> key : List.of(INT2, INT4)) {
      IntegerType.ALL.forEach(
          offset -> declareRange(rows, key, offset, WindowFunctions::compareExactly));
    }
    declareRange(rows, INT8, INT8, WindowFunctions::compareExactly);
    declareRange(rows, NUMERIC, NUMERIC, WindowFunctions::compareExactly);
    for (Type<?> key : List.of(FLOAT4, FLOAT8)) {
      declareRange(rows, key, FLOAT8, WindowFunctions::compareFloats);
    }
  }

  private static void declareShift(Rows rows, String name, int direction) {
    Body.Window<Object> shift =
        partition -> {
          int current = partition.position();
          if (!((partition.argumentCount() > 1 ? partition.argument(1, current) : (Object) 1)
              instanceof Integer distance)) {
            return null;
          }
          long other = current + (long) direction * distance;
          if (other >= 0 && other < partition.size()) {
            return partition.argument(0, (int) other);
          }
          return partition.argumentCount() > 2 ? partition.argument(2, current) : null;
        };
    rows.function(name, ANYELEMENT).overWindow(ANYELEMENT, shift);
    rows.function(name, ANYELEMENT, INT4).overWindow(ANYELEMENT, shift);
    rows.function(name, ANYCOMPATIBLE, INT4, ANYCOMPATIBLE).overWindow(ANYCOMPATIBLE, shift);
  }

  /// The first row that has a number of buckets starts the count. The first buckets are the larger.
  private static @Nullable Integer ntile(Partition partition) {
    for (int first = 0; first <= partition.position(); first++) {
      if (partition.argument(0, first) instanceof Integer buckets) {
        if (buckets <= 0) {
          throw SqlState.INVALID_ARGUMENT_FOR_NTILE_FUNCTION.error(
              "argument of ntile must be greater than zero");
        }
        int size = partition.size() / buckets;
        int larger = partition.size() % buckets;
        int place = partition.position() - first;
        return 1 + (place < larger * (size + 1) ? place / (size + 1) : (place - larger) / size);
      }
    }
    return null;
  }

  private static @Nullable Object nthValue(Partition partition) {
    if (!(partition.argument(1, partition.position()) instanceof Integer number)) {
      return null;
    }
    if (number <= 0) {
      throw SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE_FUNCTION.error(
          "argument of nth_value must be greater than zero");
    }
    return inFrame(partition, number - 1);
  }

  private static @Nullable Object inFrame(Partition partition, int index) {
    return index >= 0 && index < partition.frameSize()
        ? partition.argument(0, partition.framePosition(index))
        : null;
  }

  /// Compares a value with a base plus or minus an offset.
  private interface Edge {
    int compare(Number value, Number base, Number offset, boolean subtracts);
  }

  private static void declareRange(Rows rows, Type<?> key, Type<?> offset, Edge edge) {
    rows.function("in_range", key, key, offset, BOOL, BOOL)
        .computes(
            BOOL,
            call -> {
              Number base = call.get(1, NUMERIC);
              Number distance = call.get(2, NUMERIC);
              boolean subtracts = call.get(3, BOOL);
              if (distance instanceof BigDecimal exact
                  ? exact.signum() < 0
                  : !(distance.doubleValue() >= 0)) {
                throw SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE.error(
                    "invalid preceding or following size in window function");
              }
              // Infinity minus infinity stands for every number.
              boolean coversAll =
                  isInfinite(base) && isInfinite(distance) && (base.doubleValue() > 0) == subtracts;
              Number value = call.get(0, NUMERIC);
              int order =
                  coversAll
                      ? (Double.isNaN(value.doubleValue()) ? 1 : 0)
                      : edge.compare(value, base, distance, subtracts);
              return call.get(4, BOOL) ? order <= 0 : order >= 0;
            });
  }

  private static boolean isInfinite(Number x) {
    return !(x instanceof BigDecimal) && Double.isInfinite(x.doubleValue());
  }

  private static int compareFloats(Number value, Number base, Number offset, boolean subtracts) {
    return FloatType.compare(
        value.doubleValue(), base.doubleValue() + (subtracts ? -1 : 1) * offset.doubleValue());
  }

  private static int compareExactly(Number value, Number base, Number offset, boolean subtracts) {
    Number step = exact(offset);
    if (subtracts) {
      step =
          step instanceof BigDecimal finite ? finite.negate() : (Number) Double.NEGATIVE_INFINITY;
    }
    return NUMERIC.compare(exact(value), NumericFunctions.add(exact(base), step));
  }

  private static Number exact(Number x) {
    return x instanceof BigDecimal || x instanceof Double ? x : BigDecimal.valueOf(x.longValue());
  }
}
