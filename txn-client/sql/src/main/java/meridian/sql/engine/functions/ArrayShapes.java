package meridian.sql.engine.functions;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.ArrayValue.Dimension;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Takes arrays apart and puts them together, in any number of dimensions.
public final class ArrayShapes {
  private ArrayShapes() {}

  static Type<Object> elementType(Call call, int index) {
    Type<?> array = call.type(index).base();
    return ((ArrayType) array).element();
  }

  /// Returns NULL if the subscripts are out of bounds, or if there are too few or too many.
  static @Nullable Object element(Call call) {
    ArrayValue array = call.get(0, ANYARRAY);
    if (array.dimensions().size() != call.count() - 1) {
      return null;
    }
    int offset = 0;
    for (int i = 1; i < call.count(); i++) {
      Dimension dimension = array.dimensions().get(i - 1);
      int subscript = call.get(i, INT4);
      if (subscript < dimension.lower() || subscript > dimension.upper()) {
        return null;
      }
      offset = offset * dimension.length() + subscript - dimension.lower();
    }
    return array.elements().get(offset);
  }

  static ArrayValue slice(Call call) {
    ArrayValue array = call.get(0, ANYARRAY);
    int given = call.count() / 2;
    if (given > array.dimensions().size()) {
      return ArrayValue.EMPTY;
    }
    var dimensions = new ArrayList<Dimension>();
    List<List<@Nullable Object>> blocks = List.of(array.elements());
    for (Dimension whole : array.dimensions()) {
      int i = dimensions.size();
      int lower = i < given ? Math.max(whole.lower(), call.get(2 * i + 1, INT4)) : whole.lower();
      int upper = i < given ? Math.min(whole.upper(), call.get(2 * i + 2, INT4)) : whole.upper();
      if (lower > upper) {
        return ArrayValue.EMPTY;
      }
      dimensions.add(new Dimension(1, upper - lower + 1));
      var parts = new ArrayList<List<@Nullable Object>>();
      for (List<@Nullable Object> block : blocks) {
        int step = block.size() / whole.length();
        for (int k = lower - whole.lower(); k <= upper - whole.lower(); k++) {
          parts.add(block.subList(k * step, (k + 1) * step));
        }
      }
      blocks = parts;
    }
    var elements = new ArrayList<@Nullable Object>();
    blocks.forEach(elements::addAll);
    return new ArrayValue(dimensions, elements);
  }

  /// Makes the arrays, which must have one shape, the items of a new first dimension.
  static ArrayValue stack(List<@Nullable Object> arrays) {
    List<Dimension> shape = null;
    var elements = new ArrayList<@Nullable Object>();
    for (Object item : arrays) {
      ArrayValue array = item == null ? ArrayValue.EMPTY : (ArrayValue) item;
      if (shape != null && !shape.equals(array.dimensions())) {
        throw SqlState.ARRAY_SUBSCRIPT_ERROR.error(
            "multidimensional arrays must have array expressions with matching dimensions");
      }
      shape = array.dimensions();
      ArrayValue.checkSize((long) elements.size() + array.size());
      elements.addAll(array.elements());
    }
    var dimensions = new ArrayList<>(List.of(new Dimension(1, arrays.size())));
    dimensions.addAll(shape == null ? List.of() : shape);
    return new ArrayValue(dimensions, elements);
  }

  /// Stacks the arrays that `array_agg` or `ARRAY(SELECT ...)` has collected.
  public static ArrayValue stackRows(List<@Nullable Object> arrays) {
    for (int i = 0; i < arrays.size(); i++) {
      if (!(arrays.get(i) instanceof ArrayValue array)) {
        throw SqlState.NULL_VALUE_NOT_ALLOWED.error("cannot accumulate null arrays");
      }
      if (array.isEmpty()
          || !array
              .dimensions()
              .equals(((ArrayValue) requireNonNull(arrays.getFirst())).dimensions())) {
        throw SqlState.ARRAY_SUBSCRIPT_ERROR.error(
            "cannot accumulate empty arrays, or arrays of different dimensionality");
      }
    }
    return stack(arrays);
  }

  /// Joins two arrays along the first dimension. One of them may lack that dimension.
  static ArrayValue concatenate(ArrayValue left, ArrayValue right) {
    if (left.isEmpty() || right.isEmpty()) {
      return left.isEmpty() ? right : left;
    }
    ArrayValue outer = left.dimensions().size() >= right.dimensions().size() ? left : right;
    List<Dimension> added =
        (left.dimensions().size() >= right.dimensions().size() ? right : left).dimensions();
    var dimensions = new ArrayList<>(outer.dimensions());
    boolean isItem = added.size() < dimensions.size();
    if (!dimensions
        .subList(1, dimensions.size())
        .equals(added.subList(isItem ? 0 : 1, added.size()))) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("cannot concatenate incompatible arrays");
    }
    Dimension first = dimensions.getFirst();
    dimensions.set(
        0, new Dimension(first.lower(), first.length() + (isItem ? 1 : added.getFirst().length())));
    ArrayValue.checkSize((long) left.size() + right.size());
    var elements = new ArrayList<>(left.elements());
    elements.addAll(right.elements());
    return new ArrayValue(dimensions, elements);
  }
}
