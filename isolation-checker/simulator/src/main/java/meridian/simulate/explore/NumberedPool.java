package meridian.simulate.explore;

import java.util.Arrays;
import java.util.function.IntFunction;
import meridian.model.Invariant;
import org.jspecify.annotations.Nullable;

/// Assigns consecutive numbers to the few distinct components of states, so that the many global
/// states can refer to them compactly.
final class NumberedPool<T> {
  private volatile @Nullable Object[] all = new Object[64];
  private int size;

  /// @param maker creates the object, given its number
  synchronized T add(IntFunction<T> maker) {
    T made = maker.apply(size);
    if (size == all.length) {
      all = Arrays.copyOf(all, 2 * size);
    }
    all[size++] = made;
    return made;
  }

  /// Returns an object without locking. For the object to be visible, the calling thread must
  /// either have obtained it earlier or have been started after the object was added.
  @SuppressWarnings("unchecked")
  T get(int number) {
    return (T) Invariant.present(all[number], "nothing has number %s", number);
  }

  synchronized int size() {
    return size;
  }
}
