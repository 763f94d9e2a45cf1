package meridian.sql.engine.functions;

import static meridian.sql.engine.functions.Overload.Volatility.VOLATILE;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Members;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The functions that rearrange an array along its first dimension.
final class ArrayOrders {
  private ArrayOrders() {}

  static void declare(Rows rows) {
    rows.function("array_reverse", ANYARRAY)
        .returns(ANYARRAY, array -> arranged(array, items(array).reversed()));
    rows.function("array_sort", ANYARRAY).computes(ANYARRAY, ArrayOrders::sorted);
    rows.function("array_sort", ANYARRAY, BOOL)
        .computes(ANYARRAY, ArrayOrders::sorted)
        .named("array", "descending");
    rows.function("array_sort", ANYARRAY, BOOL, BOOL)
        .computes(ANYARRAY, ArrayOrders::sorted)
        .named("array", "descending", "nulls_first");
    rows.function("array_shuffle", ANYARRAY)
        .computes(ANYARRAY, call -> arranged(call.get(0, ANYARRAY), shuffled(call)))
        .volatility(VOLATILE);
    rows.function("array_sample", ANYARRAY, INT4)
        .computes(ANYARRAY, ArrayOrders::sample)
        .volatility(VOLATILE);
  }

  /// Returns the elements for each subscript of the first dimension.
  private static List<List<@Nullable Object>> items(ArrayValue array) {
    var items = new ArrayList<List<@Nullable Object>>();
    int width = array.isEmpty() ? 1 : array.size() / array.dimensions().getFirst().length();
    for (int start = 0; start < array.size(); start += width) {
      items.add(array.elements().subList(start, start + width));
    }

    return items;
  }

  private static ArrayValue arranged(ArrayValue array, List<List<@Nullable Object>> items) {
    return shaped(array.dimensions(), items);
  }

  private static ArrayValue shaped(
      List<ArrayValue.Dimension> dimensions, List<List<@Nullable Object>> items) {
    var elements = new ArrayList<@Nullable Object>();
    items.forEach(elements::addAll);
    return new ArrayValue(dimensions, elements);
  }

  private static ArrayValue sorted(Call call) {
    ArrayValue array = call.get(0, ANYARRAY);
    List<List<@Nullable Object>> items = items(array);
    if (items.size() < 2) {
      return array;
    }

    Type<Object> type = ArrayShapes.elementType(call, 0);
    if (!type.isComparable()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "could not identify a comparison function for type %s", type);
    }

    boolean isDescending = call.count() > 1 && call.get(1, BOOL);
    boolean hasNullsFirst = call.count() > 2 ? call.get(2, BOOL) : isDescending;

    // Within an item of several dimensions, NULL is always the highest value.
    boolean hasNullsLowest = array.dimensions().size() == 1 && hasNullsFirst != isDescending;
    Comparator<List<@Nullable Object>> order =
        (left, right) -> {
          call.context().checkCanceled();
          int sign = 0;
          for (int i = 0; sign == 0 && i < left.size(); i++) {
            sign = Members.compare(type, left.get(i), right.get(i));
          }

          return hasNullsLowest && (left.getFirst() == null || right.getFirst() == null)
              ? -sign
              : sign;
        };
    items.sort(isDescending ? order.reversed() : order);
    return arranged(array, items);
  }

  private static List<List<@Nullable Object>> shuffled(Call call) {
    List<List<@Nullable Object>> items = items(call.get(0, ANYARRAY));
    Collections.shuffle(items, call.context().random());
    return items;
  }

  private static ArrayValue sample(Call call) {
    List<List<@Nullable Object>> items = shuffled(call);
    int count = call.get(1, INT4);
    if (count < 0 || count > items.size()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "sample size must be between 0 and %d", items.size());
    }

    if (count == 0) {
      return ArrayValue.EMPTY;
    }

    var dimensions = new ArrayList<>(call.get(0, ANYARRAY).dimensions());
    dimensions.set(0, new ArrayValue.Dimension(1, count));
    return shaped(dimensions, items.subList(0, count));
  }
}
