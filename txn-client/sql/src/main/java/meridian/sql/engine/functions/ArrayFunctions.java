package meridian.sql.engine.functions;

import static meridian.sql.engine.time.TimeTzType.TIMETZ;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLE;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLEARRAY;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.ArrayValue.Dimension;
import meridian.sql.engine.types.Members;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The operators and functions of arrays.
final class ArrayFunctions {
  private static final Type<ArrayValue> ARRAY = ANYCOMPATIBLEARRAY;

  private ArrayFunctions() {}

  static void declare(Rows rows) {
    rows.polymorphicComparisons(ANYARRAY);
    rows.minAndMax(ANYARRAY);
    rows.function("width_bucket", ANYCOMPATIBLE, ARRAY).computes(INT4, ArrayFunctions::bucket);
    rows.operator("@>", ANYARRAY, ANYARRAY)
        .computes(BOOL, call -> found(call, 1, 0).allMatch(found -> found));
    rows.operator("<@", ANYARRAY, ANYARRAY)
        .computes(BOOL, call -> found(call, 0, 1).allMatch(found -> found));
    rows.operator("&&", ANYARRAY, ANYARRAY)
        .computes(BOOL, call -> found(call, 0, 1).anyMatch(found -> found));

    rows.operator("||", ARRAY, ARRAY).computes(ARRAY, ArrayFunctions::concatenate).acceptsNulls();
    rows.function("array_cat", ARRAY, ARRAY)
        .computes(ARRAY, ArrayFunctions::concatenate)
        .acceptsNulls();
    rows.operator("||", ARRAY, ANYCOMPATIBLE)
        .computes(ARRAY, call -> add(call, 0, 1))
        .acceptsNulls();
    rows.function("array_append", ARRAY, ANYCOMPATIBLE)
        .computes(ARRAY, call -> add(call, 0, 1))
        .acceptsNulls();
    rows.operator("||", ANYCOMPATIBLE, ARRAY)
        .computes(ARRAY, call -> add(call, 1, 0))
        .acceptsNulls();
    rows.function("array_prepend", ANYCOMPATIBLE, ARRAY)
        .computes(ARRAY, call -> add(call, 1, 0))
        .acceptsNulls();

    rows.function("cardinality", ANYARRAY).returns(INT4, ArrayValue::size);
    rows.function("array_ndims", ANYARRAY)
        .returns(INT4, array -> array.isEmpty() ? null : array.dimensions().size());
    rows.function("array_dims", ANYARRAY).returns(TEXT, ArrayFunctions::dimensions);
    rows.function("array_length", ANYARRAY, INT4)
        .returns(INT4, (array, n) -> dimension(array, n).map(Dimension::length).orElse(null));
    rows.function("array_lower", ANYARRAY, INT4)
        .returns(INT4, (array, n) -> dimension(array, n).map(Dimension::lower).orElse(null));
    rows.function("array_upper", ANYARRAY, INT4)
        .returns(INT4, (array, n) -> dimension(array, n).map(Dimension::upper).orElse(null));

    rows.function("array_position", ARRAY, ANYCOMPATIBLE)
        .computes(INT4, ArrayFunctions::position)
        .acceptsNulls();
    rows.function("array_position", ARRAY, ANYCOMPATIBLE, INT4)
        .computes(INT4, ArrayFunctions::position)
        .acceptsNulls();
    rows.function("array_positions", ARRAY, ANYCOMPATIBLE)
        .computes(
            INT4.array(),
            call -> call.isNull(0) ? null : ArrayValue.of(positions(call).boxed().toList()))
        .acceptsNulls();
    rows.function("array_remove", ARRAY, ANYCOMPATIBLE)
        .computes(ARRAY, ArrayFunctions::remove)
        .acceptsNulls();
    rows.function("array_replace", ARRAY, ANYCOMPATIBLE, ANYCOMPATIBLE)
        .computes(
            ARRAY,
            call ->
                call.isNull(0)
                    ? null
                    : call.get(0, ARRAY).map(one -> isSought(call, one) ? call.value(2) : one))
        .acceptsNulls();
    rows.function("trim_array", ANYARRAY, INT4).returns(ANYARRAY, ArrayFunctions::trim);
    rows.function("array_fill", ANYELEMENT, INT4.array())
        .computes(ANYARRAY, ArrayFunctions::fill)
        .acceptsNulls();
    rows.function("array_fill", ANYELEMENT, INT4.array(), INT4.array())
        .computes(ANYARRAY, ArrayFunctions::fill)
        .acceptsNulls();

    rows.function("array_to_string", ANYARRAY, TEXT).computes(TEXT, ArrayFunctions::join).stable();
    rows.function("array_to_string", ANYARRAY, TEXT, TEXT)
        .computes(TEXT, ArrayFunctions::join)
        .acceptsNulls()
        .stable();
    for (Type<?>[] texts : List.of(new Type<?>[] {TEXT, TEXT}, new Type<?>[] {TEXT, TEXT, TEXT})) {
      rows.function("string_to_array", texts)
          .computes(TEXT.array(), call -> call.isNull(0) ? null : ArrayValue.of(split(call)))
          .acceptsNulls();
      rows.function("string_to_table", texts)
          .returnsSet(TEXT, call -> split(call).iterator())
          .acceptsNulls();
    }
    rows.function("unnest", ANYARRAY)
        .returnsSet(ANYELEMENT, call -> call.get(0, ANYARRAY).elements().iterator());
    rows.function("generate_subscripts", ANYARRAY, INT4)
        .returnsSet(INT4, ArrayFunctions::subscripts);
    rows.function("generate_subscripts", ANYARRAY, INT4, BOOL)
        .returnsSet(INT4, ArrayFunctions::subscripts);
  }

  /// For each element of one argument, whether it equals an element of the other. NULL does not.
  private static Stream<Boolean> found(Call call, int sought, int within) {
    Type<Object> type = ArrayShapes.elementType(call, 0);
    Members.checkComparable(type);
    List<@Nullable Object> others = call.get(within, ANYARRAY).elements();
    return call.get(sought, ANYARRAY).elements().stream()
        .map(
            one -> {
              call.context().checkCanceled();
              return one != null
                  && others.stream().anyMatch(other -> other != null && type.equal(one, other));
            });
  }

  private static @Nullable ArrayValue concatenate(Call call) {
    return call.hasNull()
        ? (ArrayValue) call.value(call.isNull(0) ? 1 : 0)
        : ArrayShapes.concatenate(call.get(0, ARRAY), call.get(1, ARRAY));
  }

  private static ArrayValue add(Call call, int ofArray, int ofElement) {
    ArrayValue array = call.isNull(ofArray) ? ArrayValue.EMPTY : call.get(ofArray, ARRAY);
    if (array.dimensions().size() > 1) {
      throw SqlState.DATA_EXCEPTION.error("argument must be empty or one-dimensional array");
    }
    var elements = new ArrayList<>(array.elements());
    elements.add(ofElement == 0 ? 0 : array.size(), call.value(ofElement));
    return withElements(array, elements);
  }

  /// Returns a one-dimensional array that has the same lower bound.
  private static ArrayValue withElements(ArrayValue array, List<@Nullable Object> elements) {
    return new ArrayValue(List.of(new Dimension(lower(array), elements.size())), elements);
  }

  private static int lower(ArrayValue array) {
    return array.isEmpty() ? 1 : array.dimensions().getFirst().lower();
  }

  private static Optional<Dimension> dimension(ArrayValue array, int number) {
    return number < 1 || number > array.dimensions().size()
        ? Optional.empty()
        : Optional.of(array.dimensions().get(number - 1));
  }

  private static @Nullable String dimensions(ArrayValue array) {
    return array.isEmpty()
        ? null
        : array.dimensions().stream()
            .map(one -> "[" + one.lower() + ":" + one.upper() + "]")
            .collect(Collectors.joining());
  }

  private static ArrayValue flat(Call call) {
    ArrayValue array = call.get(0, ARRAY);
    if (array.dimensions().size() > 1) {
      throw SqlError.unsupported("searching a multidimensional array", "use unnest");
    }
    return array;
  }

  private static boolean isSought(Call call, @Nullable Object element) {
    Members.checkComparable(call.type(1));
    return Members.equal(call.type(1), element, call.value(1));
  }

  private static IntStream positions(Call call) {
    ArrayValue array = flat(call);
    if (call.isNull(1) && array.elements().stream().allMatch(Objects::nonNull)) {
      return IntStream.empty();
    }
    return IntStream.range(0, array.size())
        .filter(i -> isSought(call, array.elements().get(i)))
        .map(i -> i + lower(array));
  }

  private static @Nullable Integer position(Call call) {
    if (call.isNull(0)
        || flat(call).isEmpty()
        || (call.isNull(1) && flat(call).elements().stream().allMatch(Objects::nonNull))) {
      return null;
    }
    if (call.count() > 2 && call.isNull(2)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("initial position must not be null");
    }
    int first = call.count() > 2 ? call.get(2, INT4) : Integer.MIN_VALUE;
    return positions(call).filter(position -> position >= first).boxed().findFirst().orElse(null);
  }

  private static @Nullable ArrayValue remove(Call call) {
    if (call.isNull(0)) {
      return null;
    }
    var elements = new ArrayList<>(flat(call).elements());
    elements.removeIf(one -> isSought(call, one));
    return withElements(flat(call), elements);
  }

  private static ArrayValue trim(ArrayValue array, int count) {
    int length = array.isEmpty() ? 0 : array.dimensions().getFirst().length();
    if (count < 0 || count > length) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error(
          "number of elements to trim must be between 0 and %d", length);
    }
    var dimensions = new ArrayList<Dimension>();
    array
        .dimensions()
        .forEach(
            one ->
                dimensions.add(
                    new Dimension(1, one.length() - (dimensions.isEmpty() ? count : 0))));
    return new ArrayValue(
        dimensions,
        array
            .elements()
            .subList(0, count == length ? 0 : array.size() / length * (length - count)));
  }

  private static ArrayValue fill(Call call) {
    if (call.isNull(1) || call.isNull(call.count() - 1)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error(
          "dimension array or low bound array cannot be null");
    }
    List<Integer> lengths = numbers(call.get(1, ARRAY));
    ArrayValue.checkDimensions(lengths.size());
    List<Integer> lowers =
        call.count() > 2 ? numbers(call.get(2, ARRAY)) : Collections.nCopies(lengths.size(), 1);
    if (lowers.size() != lengths.size()) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("wrong number of array subscripts");
    }
    int size = lengths.isEmpty() ? 0 : 1;
    var dimensions = new ArrayList<Dimension>();
    for (int length : lengths) {
      size = ArrayValue.checkSize(length < 0 ? Long.MAX_VALUE : (long) size * length);
      dimensions.add(new Dimension(lowers.get(dimensions.size()), length));
    }
    return new ArrayValue(dimensions, Collections.nCopies(size, call.value(0)));
  }

  private static List<Integer> numbers(ArrayValue array) {
    if (array.dimensions().size() > 1) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("wrong number of array subscripts");
    }
    if (array.elements().stream().anyMatch(Objects::isNull)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("dimension values cannot be null");
    }
    return array.elements().stream().map(Integer.class::cast).toList();
  }

  private static @Nullable String join(Call call) {
    if (call.isNull(0) || call.isNull(1)) {
      return null;
    }
    Type<Object> type = ArrayShapes.elementType(call, 0);
    var parts = new ArrayList<String>();
    for (Object element : call.get(0, ANYARRAY).elements()) {
      if (element != null) {
        parts.add(type.format(element, call.context()));
      } else if (call.count() > 2 && !call.isNull(2)) {
        parts.add(call.get(2, TEXT));
      }
    }
    return TextFunctions.join(parts, call.get(1, TEXT));
  }

  private static List<@Nullable String> split(Call call) {
    var items = new ArrayList<@Nullable String>();
    String text = call.isNull(0) ? "" : call.get(0, TEXT);
    List<String> parts =
        call.isNull(1) || text.isEmpty()
            ? text.codePoints().mapToObj(Character::toString).toList()
            : TextFunctions.split(text, call.get(1, TEXT));
    parts.forEach(part -> items.add(call.count() > 2 && part.equals(call.value(2)) ? null : part));
    return items;
  }

  private static Iterator<Integer> subscripts(Call call) {
    boolean isReversed = call.count() > 2 && call.get(2, BOOL);
    return dimension(call.get(0, ANYARRAY), call.get(1, INT4)).stream()
        .flatMapToInt(
            one ->
                IntStream.range(0, one.length())
                    .map(i -> isReversed ? one.upper() - i : one.lower() + i))
        .iterator();
  }

  /// Returns the number of sorted thresholds that a value has reached.
  private static int bucket(Call call) {
    ArrayValue thresholds = call.get(1, ARRAY);
    if (thresholds.dimensions().size() > 1) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("thresholds must be one-dimensional array");
    }
    if (thresholds.elements().stream().anyMatch(Objects::isNull)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("thresholds array must not contain NULLs");
    }
    Type<Object> type = call.type(0);
    Members.checkComparable(type);
    if (type.base().equals(TIMETZ)) { // PostgreSQL misreads such thresholds.
      throw SqlError.unsupported("width_bucket with an array of timetz", "cast the values to time");
    }
    int low = 0;
    for (int high = thresholds.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (Members.compare(type, call.value(0), thresholds.elements().get(middle)) < 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
