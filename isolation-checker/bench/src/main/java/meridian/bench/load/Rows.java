package meridian.bench.load;

/// What a store holds before anything is measured.
public interface Rows {
  /// How many there are at the start.
  long loaded();

  /// One of them, as it is at the start.
  ///
  /// @param number from 0 to `loaded` - 1
  Op.Put row(long number);
}
