package meridian.program;

import java.util.List;
import java.util.Optional;
import meridian.model.Value;

/// An expression in a [Program] that evaluates to a value, which may be absent. Integers are
/// represented as decimal text, like counters. Numeric operations treat an absent value as 0.
public sealed interface Datum {
  /// A literal value, which may be absent.
  record Constant(Optional<Value> value) implements Datum {}

  /// A reference to an argument or to a variable bound by `let` or `for`.
  record Name(String name) implements Datum {}

  /// The value of a key, including the effects of earlier steps.
  record Get(Datum key) implements Datum {}

  /// A 64-bit integer operation. Overflow or division by zero aborts the program.
  record Arithmetic(Operator operator, Datum left, Datum right) implements Datum {}

  /// The concatenation of the bytes of `left` and `right`.
  record Join(Datum left, Datum right) implements Datum {}

  /// A conditional expression: `then` if the condition is true, and `otherwise` if it is false.
  record Choice(Condition condition, Datum then, Datum otherwise) implements Datum {}

  /// The bytes of the key that `Key.tuple` creates from the given parts. See [Syntax#tuple].
  record Tuple(List<TuplePart> parts) implements Datum {
    public Tuple {
      parts = List.copyOf(parts);
    }
  }

  /// A binary arithmetic operator.
  enum Operator {
    PLUS("+"),
    MINUS("-"),
    TIMES("*"),
    DIVIDED_BY("/"),
    MODULO("%");

    private final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }

    String symbol() {
      return symbol;
    }

    static Optional<Operator> of(String symbol) {
      return List.of(values()).stream().filter(any -> any.symbol.equals(symbol)).findFirst();
    }
  }

  /// Returns an expression for this value plus `other`.
  default Datum plus(Datum other) {
    return new Arithmetic(Operator.PLUS, this, other);
  }

  /// Returns an expression for this value plus `other`.
  default Datum plus(long other) {
    return plus(Syntax.number(other));
  }

  /// Returns an expression for this value minus `other`.
  default Datum minus(Datum other) {
    return new Arithmetic(Operator.MINUS, this, other);
  }

  /// Returns an expression for this value minus `other`.
  default Datum minus(long other) {
    return minus(Syntax.number(other));
  }

  /// Returns an expression for this value multiplied by `other`.
  default Datum times(Datum other) {
    return new Arithmetic(Operator.TIMES, this, other);
  }

  /// Returns an expression for this value multiplied by `other`.
  default Datum times(long other) {
    return times(Syntax.number(other));
  }

  /// Returns an expression for this value divided by `other`, rounded toward zero.
  default Datum dividedBy(Datum other) {
    return new Arithmetic(Operator.DIVIDED_BY, this, other);
  }

  /// Returns an expression for the remainder of this value divided by `other`, as with Java's `%`.
  default Datum modulo(Datum other) {
    return new Arithmetic(Operator.MODULO, this, other);
  }

  /// Returns an expression for the bytes of this value followed by those of `other`.
  default Datum join(Datum other) {
    return new Join(this, other);
  }

  /// Returns an expression for the bytes of this value followed by `text` in UTF-8.
  default Datum join(String text) {
    return join(Syntax.text(text));
  }

  /// Returns a condition that this value and `other` have the same bytes or are both absent.
  default Condition is(Datum other) {
    return new Condition.Equal(this, other);
  }

  /// Returns a condition that this value equals `text` in UTF-8.
  default Condition is(String text) {
    return is(Syntax.text(text));
  }

  /// Returns a condition that this value is present.
  default Condition exists() {
    return new Condition.Not(is(Syntax.nothing()));
  }

  /// Returns a condition that this value is numerically less than `other`.
  default Condition isBelow(Datum other) {
    return new Condition.Less(this, other);
  }

  /// Returns a condition that this value is numerically less than `other`.
  default Condition isBelow(long other) {
    return isBelow(Syntax.number(other));
  }

  /// Returns a condition that this value is numerically greater than or equal to `other`.
  default Condition isAtLeast(Datum other) {
    return new Condition.Not(isBelow(other));
  }

  /// Returns a condition that this value is numerically greater than or equal to `other`.
  default Condition isAtLeast(long other) {
    return isAtLeast(Syntax.number(other));
  }

  /// Returns a condition that this value precedes `other` in key order, which compares unsigned
  /// bytes.
  default Condition isBefore(Datum other) {
    return new Condition.Before(this, other);
  }
}
