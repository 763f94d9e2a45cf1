package meridian.sql.engine.functions;

import static meridian.sql.engine.types.SqlState.ARRAY_SUBSCRIPT_ERROR;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.ArrayValue.Dimension;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Assigns to elements and slices of arrays. An array of one dimension grows to include the
/// subscripts, and the elements between are NULL.
public final class ArrayEdits {
  /// The subscripts of one dimension of a slice, either of which may be omitted.
  record Bounds(OptionalInt lower, OptionalInt upper) {}

  private ArrayEdits() {}

  public static ArrayValue withElement(
      ArrayValue array, List<Integer> subscripts, @Nullable Object element) {
    if (!array.isEmpty() && subscripts.size() != array.dimensions().size()) {
      throw wrongNumber();
    }
    return withBlock(
        array,
        subscripts.stream().map(subscript -> new Dimension(subscript, 1)).toList(),
        Collections.singletonList(element));
  }

  /// The slice takes the first elements of `source`, whatever its shape.
  static ArrayValue withSlice(ArrayValue array, List<Bounds> slice, ArrayValue source) {
    List<Dimension> whole = array.dimensions();
    if (!array.isEmpty() && slice.size() > whole.size()) {
      throw wrongNumber();
    }
    var block = new ArrayList<Dimension>();
    for (Bounds bounds : slice) {
      int i = block.size();
      if (array.isEmpty() && (bounds.lower().isEmpty() || bounds.upper().isEmpty())) {
        throw ARRAY_SUBSCRIPT_ERROR.error("array slice subscript must provide both boundaries");
      }
      int lower = bounds.lower().orElseGet(() -> whole.get(i).lower());
      long length = bounds.upper().orElseGet(() -> whole.get(i).upper()) - (long) lower + 1;
      if (length < 1 && !array.isEmpty()) {
        throw ARRAY_SUBSCRIPT_ERROR.error("upper bound cannot be less than lower bound");
      }
      // For PostgreSQL, a negative length is too large.
      block.add(new Dimension(lower, ArrayValue.checkSize(length < 0 ? Long.MAX_VALUE : length)));
    }
    whole.stream().skip(slice.size()).forEach(block::add);
    return withBlock(array, block, source.elements());
  }

  private static ArrayValue withBlock(
      ArrayValue array, List<Dimension> block, List<@Nullable Object> source) {
    List<Dimension> shape = array.isEmpty() ? block : including(array.dimensions(), block);
    int count = size(block);
    if (source.size() < count) {
      throw ARRAY_SUBSCRIPT_ERROR.error("source array too small");
    }
    @Nullable Object[] elements = new Object[size(shape)];
    if (!array.isEmpty()) {
      int start = offset(shape, array.dimensions(), 0);
      System.arraycopy(array.elements().toArray(), 0, elements, start, array.size());
    }
    for (int i = 0; i < count; i++) {
      elements[offset(shape, block, i)] = source.get(i);
    }
    return new ArrayValue(shape, Arrays.asList(elements));
  }

  private static List<Dimension> including(List<Dimension> whole, List<Dimension> block) {
    var shape = new ArrayList<Dimension>();
    for (Dimension old : whole) {
      Dimension part = block.get(shape.size());
      int lower = Math.min(old.lower(), part.lower());
      long length = Math.max(old.upper(), part.upper()) - (long) lower + 1;
      if (whole.size() > 1 && length > old.length()) {
        throw ARRAY_SUBSCRIPT_ERROR.error("array subscript out of range");
      }
      shape.add(new Dimension(lower, ArrayValue.checkSize(length)));
    }
    return shape;
  }

  /// Returns the position in an array of the element that has position `index` in a block of it.
  private static int offset(List<Dimension> shape, List<Dimension> block, int index) {
    int offset = 0;
    int stride = 1;
    int rest = index;
    for (int i = shape.size() - 1; i >= 0; i--) {
      Dimension part = block.get(i);
      offset += (part.lower() - shape.get(i).lower() + rest % part.length()) * stride;
      rest /= part.length();
      stride *= shape.get(i).length();
    }
    return offset;
  }

  private static int size(List<Dimension> shape) {
    return shape.stream()
        .mapToInt(Dimension::length)
        .reduce(1, (size, length) -> ArrayValue.checkSize((long) size * length));
  }

  private static SqlError wrongNumber() {
    return ARRAY_SUBSCRIPT_ERROR.error("wrong number of array subscripts");
  }
}
