package meridian.storage;

import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;

/// The rows from one position up to, but excluding, another.

public record RowSpan(RowPosition from, RowPosition to) {
  public static final RowSpan ALL = new RowSpan(RowPosition.START, RowPosition.END);

  /// Returns the span of all versions of a range's keys.
  public static RowSpan of(KeyRange keys) {
    return new RowSpan(
        RowPosition.before(keys.start()),
        keys.end().map(RowPosition::before).orElse(RowPosition.END));
  }

  public boolean isEmpty() {
    return !from.isBefore(to);
  }

  public boolean contains(RowPosition position) {
    return !position.isBefore(from) && position.isBefore(to);
  }

  public boolean overlaps(RowSpan other) {
    return !intersect(other).isEmpty();
  }

  public RowSpan intersect(RowSpan other) {
    return new RowSpan(RowPosition.max(from, other.from), RowPosition.min(to, other.to));
  }

  /// Returns the smallest span that includes both.
  public RowSpan hull(RowSpan other) {
    return new RowSpan(RowPosition.min(from, other.from), RowPosition.max(to, other.to));
  }

  /// Returns the keys that can have a version in this span.
  public KeyRange keys() {
    Key end = to.isWithinKey() ? to.key().next() : to.key();
    return new KeyRange(from.key(), Optional.of(end).filter(_ -> to.isBefore(RowPosition.END)));
  }
}
