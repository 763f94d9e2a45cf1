package meridian.sql.stats;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;

/// The distribution of a column's values, which are given in their stored encoding.
///
/// @param quantiles equally spaced values in ascending order, NULL first; empty if unknown
public record ColumnStatistics(long distinct, List<Key> quantiles) {
  static final int VALUE_BYTES_MAX = 32;
  static final ColumnStatistics UNKNOWN = new ColumnStatistics(1_000, List.of());

  public static Key shortened(byte[] value) {
    return Key.wrap(Arrays.copyOf(value, Math.min(value.length, VALUE_BYTES_MAX)));
  }

  /// Estimates the fraction of rows with a value, or with an average one if it is unknown.
  public double shareOf(Optional<Key> value) {
    if (quantiles.isEmpty() || value.isEmpty() || value.get().size() == VALUE_BYTES_MAX) {
      return 1.0 / distinct;
    }
    int count = Collections.frequency(quantiles, value.get());
    return count > 1
        ? (double) count / quantiles.size()
        : 1.0 / Math.max(distinct, quantiles.size());
  }

  /// Estimates the fraction of rows in a range, which needs quantiles.
  public double shareBetween(Optional<Key> low, Optional<Key> high) {
    long within =
        quantiles.stream()
            .filter(
                one -> one.compareTo(low.orElse(one)) >= 0 && one.compareTo(high.orElse(one)) <= 0)
            .count();
    return Math.max(0.25, (double) within) / quantiles.size();
  }
}
