package meridian.program;

/// A boolean expression in a [Program].
public sealed interface Condition {
  /// Tests whether the operands have the same bytes or are both absent.
  record Equal(Datum left, Datum right) implements Condition {}

  /// Tests whether `left` is numerically less than `right`.
  record Less(Datum left, Datum right) implements Condition {}

  /// Tests whether `left` precedes `right` in key order, which compares unsigned bytes.
  record Before(Datum left, Datum right) implements Condition {}

  /// The negation of a condition.
  record Not(Condition condition) implements Condition {}

  /// The short-circuiting conjunction of two conditions.
  record And(Condition left, Condition right) implements Condition {}

  /// The short-circuiting disjunction of two conditions.
  record Or(Condition left, Condition right) implements Condition {}

  /// Returns the short-circuiting conjunction of this condition and `other`.
  default Condition and(Condition other) {
    return new And(this, other);
  }

  /// Returns the short-circuiting disjunction of this condition and `other`.
  default Condition or(Condition other) {
    return new Or(this, other);
  }
}
