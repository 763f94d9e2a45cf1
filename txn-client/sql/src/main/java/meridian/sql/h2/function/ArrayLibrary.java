package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.acceptingNull;
import static meridian.sql.h2.function.Library.strict;
import static meridian.sql.h2.function.Library.strictInFirst;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.syntax.Literals;
import meridian.sql.syntax.SqlError;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;

/// Functions on arrays. In comparisons of whole arrays NULL is an ordinary element, and the
/// highest.
final class ArrayLibrary {
  private ArrayLibrary() {}

  static void register() {
    registerComparing("", (in, element) -> element);
    registerComparing(
        "_interval", (in, element) -> in.value(IntervalLibrary.interval(element).length()));
    registerComparing(
        "_json", (in, element) -> in.value(Objects.requireNonNull(JsonOrder.sortKey(element))));
    strict("intervals", in -> mapped(in, IntervalLibrary::interval));
    strict(
        "array_pad",
        in ->
            mapped(
                in,
                one -> {
                  String text = one.getString();
                  int missing = in.integer(1) - text.codePointCount(0, text.length());
                  return text + " ".repeat(Math.max(0, missing));
                }));
    strict(
        "element",
        in -> {
          Value[] elements = ((ValueArray) in.get(0)).getList();
          return in.integer(1) < 1 || in.integer(1) > elements.length
              ? ValueNull.INSTANCE
              : elements[in.integer(1) - 1];
        });
    strict(
        "array_slice",
        in ->
            in.list(0).stream()
                .limit(Math.max(in.integer(2), 0))
                .skip(Math.max(in.integer(1), 1) - 1L));
    strict("array_length", in -> length(in.get(0), in.integer(1)));
    strict(
        "array_dims",
        in ->
            Stream.iterate(1, dimension -> dimension + 1)
                .map(dimension -> length(in.get(0), dimension))
                .takeWhile(Optional::isPresent)
                .map(size -> "[1:" + size.orElseThrow() + "]")
                .reduce(String::concat));
    strict("array_lower", in -> length(in.get(0), in.integer(1)).map(any -> 1));
    strict(
        "array_at",
        in -> in.list(0).stream().map(key -> flattened(((ValueRow) key).getList()[1]).findFirst()));
    strict("text_array", in -> SqlError.unchecked(() -> Literals.array(in.text(0))).stream());
    strict("array_compare", in -> compare(in, in.get(0), in.get(1)));
    acceptingNull(
        "array_cat",
        in ->
            in.has(0) || in.has(1)
                ? Stream.concat(in.list(0).stream(), in.list(1).stream())
                : ValueNull.INSTANCE);
    acceptingNull("array_append", in -> Stream.concat(in.list(0).stream(), Stream.of(in.get(1))));
    acceptingNull("array_prepend", in -> Stream.concat(Stream.of(in.get(0)), in.list(1).stream()));
    strictInFirst(
        "array_to_string",
        in ->
            in.has(1)
                ? TextLibrary.joined(
                    in.text(1),
                    flattened(in.get(0))
                        .map(one -> Arguments.isNull(one) && in.has(2) ? in.get(2) : one)
                        .filter(one -> !Arguments.isNull(one))
                        .map(in::output))
                : ValueNull.INSTANCE);
  }

  /// Adds the functions that compare elements, for one way to find an element's key.
  private static void registerComparing(
      String suffix, BiFunction<Arguments, Value, Value> ofValue) {
    BiFunction<Arguments, Value, Value> key =
        (in, element) -> Arguments.isNull(element) ? element : ofValue.apply(in, element);
    BiFunction<Arguments, Integer, Stream<Value>> keys =
        (in, index) -> flattened(in.get(index)).map(one -> key.apply(in, one));
    BiPredicate<Arguments, Value> isSought =
        (in, one) -> compare(in, key.apply(in, one), key.apply(in, in.get(1))) == 0;
    strict(
        "array_order" + suffix, in -> in.list(0).stream().map(one -> key(in, key.apply(in, one))));
    strict(
        "array_contains_all" + suffix,
        in -> keys.apply(in, 1).allMatch(setOf(in, keys.apply(in, 0))::contains));
    strict(
        "array_contained" + suffix,
        in -> keys.apply(in, 0).allMatch(setOf(in, keys.apply(in, 1))::contains));
    strict(
        "array_overlap" + suffix,
        in -> keys.apply(in, 0).anyMatch(setOf(in, keys.apply(in, 1))::contains));
    strictInFirst("array_position" + suffix, in -> positions(in, isSought).findFirst());
    strictInFirst("array_positions" + suffix, in -> positions(in, isSought));
    strictInFirst(
        "array_remove" + suffix, in -> in.list(0).stream().filter(one -> !isSought.test(in, one)));
    strictInFirst(
        "array_replace" + suffix,
        in -> in.list(0).stream().map(one -> isSought.test(in, one) ? in.get(2) : one));
  }

  private static Stream<Object> mapped(Arguments in, Function<Value, Object> change) {
    return in.list(0).stream().map(one -> Arguments.isNull(one) ? one : change.apply(one));
  }

  static Stream<Value> flattened(Value value) {
    return value instanceof ValueArray array
        ? Stream.of(array.getList()).flatMap(ArrayLibrary::flattened)
        : Stream.of(value);
  }

  private static Set<Value> setOf(Arguments in, Stream<Value> values) {
    return values
        .filter(one -> !Arguments.isNull(one))
        .collect(Collectors.toCollection(() -> new TreeSet<>((a, b) -> compare(in, a, b))));
  }

  private static Stream<Integer> positions(Arguments in, BiPredicate<Arguments, Value> isSought) {
    List<Value> elements = in.list(0);
    return IntStream.rangeClosed(1, elements.size())
        .filter(i -> isSought.test(in, elements.get(i - 1)))
        .boxed();
  }

  private static Optional<Integer> length(Value value, int dimension) {
    if (!(value instanceof ValueArray array) || array.getList().length == 0 || dimension < 1) {
      return Optional.empty();
    }
    return dimension == 1
        ? Optional.of(array.getList().length)
        : length(array.getList()[0], dimension - 1);
  }

  private static int compare(Arguments in, Value a, Value b) {
    if (a instanceof ValueArray x && b instanceof ValueArray y) {
      return Arrays.compare(x.getList(), y.getList(), (p, q) -> compare(in, p, q));
    }
    return Arguments.isNull(a) || Arguments.isNull(b)
        ? Boolean.compare(Arguments.isNull(a), Arguments.isNull(b))
        : in.session().compare(a, b);
  }

  /// Returns a row without NULL that sorts like an element.
  private static Value key(Arguments in, Value element) {
    boolean isNull = Arguments.isNull(element);
    return ValueRow.get(
        new Value[] {in.value(isNull), in.value(isNull ? Stream.empty() : Stream.of(element))});
  }
}
