package meridian.program;

import java.util.List;
import java.util.Optional;
import meridian.model.Value;

/// An expression that comes to a value, or to none. Whole numbers are decimal text, as counters
/// are; no value counts as 0.
public sealed interface Datum {
  /// A value that is written in the program; or none.
  record Constant(Optional<Value> value) implements Datum {}

  /// What a name stands for: an argument, or what `let` or `for` gave it.
  record Name(String name) implements Datum {}

  /// What a key holds, as earlier steps have left it.
  record Get(Datum key) implements Datum {}

  /// A whole number of 64 bits. A program gives up on overflow and on division by zero.
  record Arithmetic(Operator operator, Datum left, Datum right) implements Datum {}

  /// The bytes of one after those of the other.
  record Join(Datum left, Datum right) implements Datum {}

  /// One or the other.
  record Choice(Condition condition, Datum then, Datum otherwise) implements Datum {}

  /// The bytes of the key that `Key.tuple` makes of these parts. See [Syntax#tuple].
  record Tuple(List<TuplePart> parts) implements Datum {
    public Tuple {
      parts = List.copyOf(parts);
    }
  }

  /// Of two numbers.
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

  default Datum plus(Datum other) {
    return new Arithmetic(Operator.PLUS, this, other);
  }

  default Datum plus(long other) {
    return plus(Syntax.number(other));
  }

  default Datum minus(Datum other) {
    return new Arithmetic(Operator.MINUS, this, other);
  }

  default Datum minus(long other) {
    return minus(Syntax.number(other));
  }

  default Datum times(Datum other) {
    return new Arithmetic(Operator.TIMES, this, other);
  }

  default Datum times(long other) {
    return times(Syntax.number(other));
  }

  default Datum dividedBy(Datum other) {
    return new Arithmetic(Operator.DIVIDED_BY, this, other);
  }

  default Datum modulo(Datum other) {
    return new Arithmetic(Operator.MODULO, this, other);
  }

  /// The bytes of this, and then those of the other.
  default Datum join(Datum other) {
    return new Join(this, other);
  }

  default Datum join(String text) {
    return join(Syntax.text(text));
  }

  /// Whether both are the same bytes, or both nothing.
  default Condition is(Datum other) {
    return new Condition.Equal(this, other);
  }

  default Condition is(String text) {
    return is(Syntax.text(text));
  }

  default Condition exists() {
    return new Condition.Not(is(Syntax.nothing()));
  }

  /// As numbers.
  default Condition isBelow(Datum other) {
    return new Condition.Less(this, other);
  }

  default Condition isBelow(long other) {
    return isBelow(Syntax.number(other));
  }

  default Condition isAtLeast(Datum other) {
    return new Condition.Not(isBelow(other));
  }

  default Condition isAtLeast(long other) {
    return isAtLeast(Syntax.number(other));
  }

  /// As keys are ordered, by their bytes.
  default Condition isBefore(Datum other) {
    return new Condition.Before(this, other);
  }
}
