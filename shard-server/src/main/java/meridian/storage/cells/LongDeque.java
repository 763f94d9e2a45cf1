package meridian.storage.cells;

import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/// A double-ended queue of primitive `long` values.
public final class LongDeque {
  private long[] ring = new long[16];
  private int head;
  private int size;

  public int size() {
    return size;
  }

  public long get(int index) {
    return ring[at(index)];
  }

  public void forEach(LongConsumer visitor) {
    for (int i = 0; i < size; i++) {
      visitor.accept(get(i));
    }
  }

  public long[] toArray() {
    long[] numbers = new long[size];
    int untilWrap = Math.min(size, ring.length - head);
    System.arraycopy(ring, head, numbers, 0, untilWrap);
    System.arraycopy(ring, 0, numbers, untilWrap, size - untilWrap);
    return numbers;
  }

  public void replaceAll(LongUnaryOperator change) {
    for (int i = 0; i < size; i++) {
      ring[at(i)] = change.applyAsLong(get(i));
    }
  }

  public void addLast(long... numbers) {
    ensureCapacity(numbers.length);
    for (long number : numbers) {
      ring[at(size)] = number;
      size++;
    }
  }

  /// Prepends numbers, keeping their order.
  public void addFirst(long... numbers) {
    ensureCapacity(numbers.length);
    head = at(ring.length - numbers.length);
    size += numbers.length;
    for (int i = 0; i < numbers.length; i++) {
      ring[at(i)] = numbers[i];
    }
  }

  /// Removes the first `count` numbers and returns them in order.
  public long[] removeFirst(int count) {
    long[] removed = new long[count];
    Arrays.setAll(removed, i -> ring[at(i)]);
    head = at(count);
    size -= count;
    return removed;
  }

  /// Removes the last `count` numbers and returns them in order.
  public long[] removeLast(int count) {
    long[] removed = new long[count];
    int from = size - count;
    Arrays.setAll(removed, i -> ring[at(from + i)]);
    size -= count;
    return removed;
  }

  private int at(int i) {
    return (head + i) & (ring.length - 1);
  }

  private void ensureCapacity(int more) {
    if (size + more > ring.length) {
      long[] larger = new long[Integer.highestOneBit(size + more) << 1];
      for (int i = 0; i < size; i++) {
        larger[i] = ring[at(i)];
      }
      ring = larger;
      head = 0;
    }
  }
}
