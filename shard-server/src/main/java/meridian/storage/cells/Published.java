package meridian.storage.cells;

/// A value that the thread which updates the cells sets, and that any thread reads. The [Cells]
/// supply it, since only they know whether there are threads.
public interface Published<T> {
  T get();

  void set(T value);
}
