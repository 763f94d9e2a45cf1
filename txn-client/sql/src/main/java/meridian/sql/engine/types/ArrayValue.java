package meridian.sql.engine.types;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An array of up to six dimensions, whose elements are in row-major order. An empty array has no
/// dimensions.
public record ArrayValue(List<Dimension> dimensions, List<@Nullable Object> elements) {
  public static final ArrayValue EMPTY = new ArrayValue(List.of(), List.of());
  public static final int DIMENSIONS_MAX = 6;
  public static final int ELEMENTS_MAX = 1 << 24;

  /// The subscripts from `lower` to `upper()`.
  public record Dimension(int lower, int length) {
    public Dimension {
      if ((long) lower + length > Integer.MAX_VALUE) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("array lower bound is too large: %d", lower);
      }
    }

    public int upper() {
      return lower + length - 1;
    }
  }

  /// Takes over both lists, which the caller must not change afterwards.
  public ArrayValue {
    checkDimensions(dimensions.size());
    checkSize(elements.size());
    dimensions = elements.isEmpty() ? List.of() : dimensions;
  }

  /// Returns the one-dimensional array whose first subscript is 1.
  public static ArrayValue of(List<? extends @Nullable Object> elements) {
    return new ArrayValue(
        List.of(new Dimension(1, elements.size())), Collections.unmodifiableList(elements));
  }

  public static ArrayValue of(@Nullable Object[] elements) {
    return of(Arrays.asList(elements));
  }

  public static void checkDimensions(int count) {
    if (count > DIMENSIONS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "number of array dimensions (%d) exceeds the maximum allowed (%d)",
          count, DIMENSIONS_MAX);
    }
  }

  /// Refuses to build an array of this size, before its memory is allocated.
  public static int checkSize(long size) {
    if (size > ELEMENTS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "array size exceeds the maximum allowed (%d)", ELEMENTS_MAX);
    }
    return (int) size;
  }

  public int size() {
    return elements.size();
  }

  public boolean isEmpty() {
    return elements.isEmpty();
  }

  /// Returns an array of the same shape. NULL elements are passed to `change` too.
  public ArrayValue map(Mapping change) {
    @Nullable Object[] changed = new Object[size()];
    for (int i = 0; i < changed.length; i++) {
      changed[i] = change.apply(elements.get(i));
    }
    return new ArrayValue(dimensions, Arrays.asList(changed));
  }

  /// A function from one element to another.
  public interface Mapping {
    @Nullable Object apply(@Nullable Object element);
  }
}
