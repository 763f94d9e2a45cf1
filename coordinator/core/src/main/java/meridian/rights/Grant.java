package meridian.rights;

import java.util.Comparator;
import meridian.model.Key;
import meridian.model.KeyRange;

/// A right to all keys that begin with a prefix. The empty prefix matches every key.
public record Grant(Right right, Key prefix) implements Comparable<Grant> {
  private static final Comparator<Grant> ORDER =
      Comparator.comparing(Grant::prefix).thenComparing(Grant::right);

  /// Whether this grant reaches the end of a range, given that it covers one of its keys.
  boolean reachesEndOf(KeyRange keys) {
    return keys.isPoint() || keys.intersect(KeyRange.prefix(prefix)).end().equals(keys.end());
  }

  @Override
  public int compareTo(Grant other) {
    return ORDER.compare(this, other);
  }
}
