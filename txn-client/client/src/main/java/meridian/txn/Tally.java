package meridian.txn;

import java.util.List;
import meridian.model.Digest;
import meridian.model.Key;
import meridian.model.Timestamp;

/// The number of rows in a range, with a hash that shows whether they are still the same.
///
/// @param fingerprint the sum of the hashes of each key with its version. A sum does not depend on
///   how the range was divided into pages
public record Tally(long rows, long fingerprint) implements Reading.Summary {
  public static final Tally NONE = new Tally(0, 0);

  public static Tally of(List<Reading.Row> rows) {
    long fingerprint = 0;
    for (Reading.Row row : rows) {
      fingerprint += hash(row.key(), row.version());
    }
    return new Tally(rows.size(), fingerprint);
  }

  /// Returns the tally of a page that was asked for a count, in whichever form it was answered.
  static Tally of(Reading.Page page) {
    return page.summary().orElse(null) instanceof Tally counted ? counted : of(page.rows());
  }

  /// Returns one row's share of the fingerprint. Servers and clients of all releases must agree on
  /// it.
  public static long hash(Key key, Timestamp version) {
    return new Digest().add(key).add(version.packed()).value();
  }

  public Tally plus(Tally other) {
    return new Tally(rows + other.rows, fingerprint + other.fingerprint);
  }
}
