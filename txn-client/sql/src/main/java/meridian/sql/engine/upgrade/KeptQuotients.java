package meridian.sql.engine.upgrade;

import static meridian.sql.engine.types.FloatType.FLOAT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.upgrade.former.Expr;
import meridian.sql.syntax.Token;

/// Prints divisions of decimal numbers for [KeptResults]. H2 took the digits of a quotient from the
/// declared types of its operands, so this class infers these types as H2 did.
record KeptQuotients(KeptResults kept) {
  private static final int DOUBLE_DIGITS = 17;

  /// A NUMERIC with a fixed scale, or an integer type.
  private record Shape(int precision, int scale, boolean isInteger) {
    Shape combined(String operator, Shape other) {
      if (isInteger && other.isInteger) {
        return precision > other.precision ? this : other;
      }
      int places =
          switch (operator) {
            case "*" -> scale + other.scale;
            case "/" -> Math.max(0, scale - other.scale + 2 * other.precision);
            default -> Math.max(scale, other.scale);
          };
      int whole =
          switch (operator) {
            case "*" -> whole() + other.whole();
            case "/" -> whole() + other.scale;
            default -> Math.max(whole(), other.whole()) + 1;
          };
      return new Shape(whole + places, places, false);
    }

    int whole() {
      return precision - scale;
    }
  }

  String print(Expr dividend, Expr divisor) {
    Optional<Shape> fixed = combined(dividend, "/", divisor);
    return "former_%s(%s, %s, %d)"
        .formatted(
            fixed.isPresent() ? "divide" : "quotient",
            kept.decimal(dividend),
            kept.decimal(divisor),
            fixed.map(Shape::scale).orElseGet(() -> Math.max(digits(dividend), digits(divisor))));
  }

  private Optional<Shape> combined(Expr left, String operator, Expr right) {
    return shape(left).flatMap(first -> shape(right).map(next -> first.combined(operator, next)));
  }

  private Optional<Shape> shape(Expr value) {
    return switch (value) {
      case Expr.Prefix(_, _, Expr operand) -> shape(operand);
      case Expr.Infix(_, String operator, Expr left, Expr right) when operator.matches("[-+*/]") ->
          combined(left, operator, right);
      case Expr.Literal(_, Token token) when token.value().matches("\\d*\\.\\d*") -> {
        var number = new BigDecimal(token.value());
        yield Optional.of(new Shape(number.precision(), number.scale(), false));
      }
      default ->
          ofType(kept.bound(value), value instanceof Expr.Name || value instanceof Expr.Cast);
    };
  }

  /// @param isDeclared whether H2 had the same modifier
  private static Optional<Shape> ofType(Scalar value, boolean isDeclared) {
    int modifier =
        value.type() instanceof DomainType<?> domain ? domain.baseModifier() : value.modifier();
    if (value.type().base().equals(NUMERIC) && isDeclared && modifier != NO_MODIFIER) {
      List<Integer> size = ColumnTypes.parse(NUMERIC.sqlName(modifier)).modifiers();
      return Optional.of(new Shape(size.getFirst(), size.getLast(), false));
    }
    return switch (value.type().base().name()) {
      case "int2" -> Optional.of(new Shape(5, 0, true));
      case "int4" -> Optional.of(new Shape(10, 0, true));
      case "int8" -> Optional.of(new Shape(19, 0, true));
      default -> Optional.empty();
    };
  }

  /// Returns the significant digits of an operand, if one of the two has no fixed scale.
  private int digits(Expr value) {
    if (value instanceof Expr.Cast cast && cast.type().sql().matches("DECFLOAT ?\\( ?\\d+ ?\\)")) {
      return Integer.parseInt(cast.type().sql().replaceAll("\\D", ""));
    }
    return kept.type(value).equals(FLOAT8)
        ? DOUBLE_DIGITS
        : shape(value).orElseThrow(() -> FormerText.untranslatable(value)).precision();
  }
}
