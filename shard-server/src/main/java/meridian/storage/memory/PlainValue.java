package meridian.storage.memory;

import meridian.storage.cells.Published;

/// A published value where there is only one thread.
final class PlainValue<T> implements Published<T> {
  private T value;

  PlainValue(T initial) {
    value = initial;
  }

  @Override
  public T get() {
    return value;
  }

  @Override
  public void set(T newValue) {
    value = newValue;
  }
}
