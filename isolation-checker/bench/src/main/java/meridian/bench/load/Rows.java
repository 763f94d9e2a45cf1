package meridian.bench.load;

import java.util.stream.LongStream;
import java.util.stream.Stream;

/// What a store holds before anything is measured.
public interface Rows {
  /// How many there are at the start.
  long loaded();

  /// One of them, as it is at the start.
  ///
  /// @param number from 0 to `loaded` - 1
  Op.Put row(long number);

  /// All rows, in the order in which they load fastest.
  default Stream<Op.Put> all() {
    return LongStream.range(0, loaded()).mapToObj(this::row);
  }
}
