package meridian.client;

import meridian.model.Key;
import meridian.model.KeyRange;

/// Internal: a range of rows that a transaction expects to read.
///
/// @param limit the maximum number of rows, or 0 for no limit
/// @param reverse whether to start at the end of the range
public record Wanted(KeyRange range, int limit, boolean reverse) {
  /// Returns a request for a single key.
  public static Wanted key(Key key) {
    return new Wanted(KeyRange.point(key), 0, false);
  }
}
