package meridian.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// Internal: the common stream operations as plain loops, for code that runs on every request. Most
/// collections there have one or two elements, and setting up a stream costs more than the work.
public final class Loops {
  private Loops() {}

  /// Returns whether any element matches.
  public static <T> boolean any(List<T> elements, Predicate<? super T> test) {
    for (int i = 0; i < elements.size(); i++) {
      if (test.test(elements.get(i))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether any value matches.
  public static <V> boolean anyValue(Map<?, V> map, Predicate<? super V> test) {
    for (V value : map.values()) {
      if (test.test(value)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the sum of a function of each element.
  public static <T> long sum(List<T> elements, ToLongFunction<? super T> term) {
    long sum = 0;
    for (int i = 0; i < elements.size(); i++) {
      sum += term.applyAsLong(elements.get(i));
    }
    return sum;
  }

  /// Returns an unmodifiable list with a function of each element.
  public static <T, R> List<R> map(List<T> elements, Function<? super T, ? extends R> function) {
    if (elements.size() == 1) {
      return List.of(function.apply(elements.getFirst()));
    }
    if (elements.size() == 2) {
      return List.of(function.apply(elements.getFirst()), function.apply(elements.getLast()));
    }
    List<R> results = new ArrayList<>(elements.size());
    for (T element : elements) {
      results.add(function.apply(element));
    }
    return List.copyOf(results);
  }
}
