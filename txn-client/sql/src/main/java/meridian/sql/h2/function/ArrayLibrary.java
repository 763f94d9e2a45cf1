package meridian.sql.h2.function;

import static meridian.sql.h2.function.Library.acceptingNull;
import static meridian.sql.h2.function.Library.strict;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
    strict("array_order", in -> in.list(0).stream().map(one -> key(in, one)));
    strict(
        "array_at",
        in -> in.list(0).stream().map(key -> flattened(((ValueRow) key).getList()[1]).findFirst()));
    strict("text_array", in -> SqlError.unchecked(() -> Literals.array(in.text(0))).stream());
    strict("array_compare", in -> compare(in, in.get(0), in.get(1)));
    strict("array_contains_all", in -> flattened(in.get(1)).allMatch(elements(in, 0)::contains));
    strict("array_contained", in -> flattened(in.get(0)).allMatch(elements(in, 1)::contains));
    strict("array_overlap", in -> flattened(in.get(0)).anyMatch(elements(in, 1)::contains));
    acceptingNull(
        "array_cat",
        in ->
            in.has(0) || in.has(1)
                ? Stream.concat(in.list(0).stream(), in.list(1).stream())
                : ValueNull.INSTANCE);
    acceptingNull("array_append", in -> Stream.concat(in.list(0).stream(), Stream.of(in.get(1))));
    acceptingNull("array_prepend", in -> Stream.concat(Stream.of(in.get(0)), in.list(1).stream()));
    ofArray("array_position", in -> positions(in).findFirst());
    ofArray("array_positions", ArrayLibrary::positions);
    ofArray(
        "array_remove", in -> in.list(0).stream().filter(one -> compare(in, one, in.get(1)) != 0));
    ofArray(
        "array_replace",
        in -> in.list(0).stream().map(one -> compare(in, one, in.get(1)) == 0 ? in.get(2) : one));
    ofArray(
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

  private static void ofArray(String name, Function<Arguments, Object> body) {
    acceptingNull(name, in -> in.has(0) ? body.apply(in) : ValueNull.INSTANCE);
  }

  static Stream<Value> flattened(Value value) {
    return value instanceof ValueArray array
        ? Stream.of(array.getList()).flatMap(ArrayLibrary::flattened)
        : Stream.of(value);
  }

  private static Set<Value> elements(Arguments in, int index) {
    return flattened(in.get(index))
        .filter(one -> !Arguments.isNull(one))
        .collect(Collectors.toCollection(() -> new TreeSet<>((a, b) -> compare(in, a, b))));
  }

  private static Stream<Integer> positions(Arguments in) {
    List<Value> elements = in.list(0);
    return IntStream.rangeClosed(1, elements.size())
        .filter(i -> compare(in, elements.get(i - 1), in.get(1)) == 0)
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
