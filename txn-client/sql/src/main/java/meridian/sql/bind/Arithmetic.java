package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Token;
import meridian.sql.types.CommonType;
import meridian.sql.types.Kind;
import meridian.sql.types.NumberRange;
import meridian.sql.types.Type;

/// Arithmetic and functions on numbers.
record Arithmetic(Binder binder) {
  static final Set<String> FUNCTIONS =
      Token.words(
          "abs mod round trunc truncate ceil ceiling floor sign power pow sqrt exp ln log log10");

  /// The least number of decimal places in a quotient.
  private static final int QUOTIENT_SCALE = 20;

  private static final Typed WIDE_ONE = Constants.number("1." + "0".repeat(QUOTIENT_SCALE));

  /// Enough decimal places for quotients and floats, and enough digits for any realistic amount.
  private static final Type WIDE = Type.numeric(140, 60);

  Typed apply(String operator, Typed first, Typed second) {
    Typed left = number(first, second.kind().isNumber() ? second.type() : Type.NUMERIC);
    Typed right = number(second, left.type());
    if (!left.stored().isNumber() || !right.stored().isNumber()) {
      return binder.typedByH2("(# " + operator + " #)", List.of(left, right));
    }
    Kind kind = left.kind().max(right.kind());
    if (kind.isFloat()
        && (left.kind() != right.kind() || kind == Kind.FLOAT8)
        && !operator.equals("%")) {
      // H2 would compute with a REAL's decimal text, or keep only seven digits.
      if (binder.isGateway() || left.stored() == Kind.FLOAT4 || right.stored() == Kind.FLOAT4) {
        left = asDouble(left);
        right = asDouble(right);
      }
    }
    Type common = CommonType.ofNumbers(left.type(), right.type());
    if ("*/".contains(operator)) {
      left = left.stored() == Kind.DECFLOAT ? inRange(binder, left) : left;
      right = right.stored() == Kind.DECFLOAT ? inRange(binder, right) : right;
    }
    if (operator.equals("%")) {
      // H2 rounds a remainder to the type of the divisor.
      boolean isExact =
          left.stored().isInteger()
              || (right.stored() == common.stored() && right.type().scale() == common.scale());
      return Typed.of(
          isExact ? right.type().as(kind) : common,
          "MOD(#, #)",
          left,
          isExact ? right : right.cast(common));
    }
    Typed result =
        operator.equals("/") ? quotient(left, right, common) : operation(operator, left, right);
    return common.stored().isFloat() && binder.isGateway() && binder.mayBeExtreme(left, right)
        ? binder.library("float" + operator, result.type(), left, right)
        : result;
  }

  /// Checks a constant text or decimal against the [NumberRange]. H2 computes with constants while
  /// it plans, before the plan gets its own checks.
  static Typed inRange(Binder binder, Typed value) {
    value.literal().ifPresent(NumberRange::check);
    return value.literal().isEmpty() && value.sql().isConstant() && binder.isIn(Place.STATEMENT)
        ? binder.library("in_range", value.kind().isNumber() ? value.type() : Type.TEXT, value)
        : value;
  }

  private Typed number(Typed value, Type type) {
    return value.isUnknown() ? binder.coercion.implicit(value, type) : value;
  }

  private static Typed asDouble(Typed value) {
    return value.stored() == Kind.FLOAT8 ? value.as(Type.FLOAT8) : value.cast(Type.FLOAT8);
  }

  /// Applies H2's operator, and derives the type as H2 does.
  private static Typed operation(String operator, Typed left, Typed right) {
    Type a = left.type();
    Type b = right.type();
    Type type = CommonType.ofNumbers(a, b);
    if (type.stored() == Kind.NUMERIC) {
      type =
          (switch (operator) {
                case "*" -> Type.numeric(a.precision() + b.precision(), a.scale() + b.scale());
                case "/" ->
                    Type.numeric(
                        a.precision() + 2 * b.precision(),
                        a.scale() - b.scale() + 2 * b.precision());
                default -> Type.numeric(type.precision() + 1, type.scale());
              })
              .as(type.kind());
    }
    return Typed.of(type, "# # #", left, operator, right)
        .marked("*/".contains(operator) ? Sql.Trait.PRODUCT : Sql.Trait.SUM);
  }

  /// Gives a quotient enough decimal places. H2 derives them from the digits of the operands'
  /// types: it would compute three for `1 / 7.0`, and 100,000 for a NUMERIC without a precision.
  private Typed quotient(Typed left, Typed right, Type common) {
    if (common.stored() == Kind.DECFLOAT
        || (common.stored() == Kind.NUMERIC && common.precision() > 1_000)) {
      return operation("/", limited(left), limited(right));
    }
    boolean isWide =
        left.stored() == Kind.NUMERIC
            && ((left.literal().isPresent() && left.type().scale() >= QUOTIENT_SCALE)
                || left.sql().parts().contains(WIDE_ONE.sql())
                || right.stored() == Kind.INT4
                || right.stored() == Kind.INT8);
    return operation(
        "/",
        common.kind().isInteger() || common.stored().isFloat() || isWide
            ? left
            : operation("*", left, WIDE_ONE),
        right);
  }

  /// Whether a NUMERIC without a precision has got one only by being rounded.
  static boolean wasUnlimited(Typed value) {
    return value.stored() == Kind.NUMERIC
        && !value.sql().startsWith("CAST(")
        && H2Text.of(value.sql()).sql().contains(WIDE.sql());
  }

  static Typed limited(Typed value) {
    return value.cast(Type.NUMERIC.as(value.kind().max(Kind.NUMERIC)), "DECFLOAT(40)");
  }

  /// Binds a function on numbers. Returns empty if H2's function of that name needs no help.
  Optional<Typed> call(String name, List<Typed> given) {
    if (name.equals("mod")) {
      return given.size() == 2
          ? Optional.of(apply("%", given.getFirst(), given.getLast()))
          : Optional.empty();
    }
    if (name.startsWith("trunc")
        && given.getFirst().isUnknown()
        && given.getFirst().literal().orElse("").matches("\\s*\\d{4}-\\d.*")) {
      // H2 truncates a timestamp to its day.
      return Optional.of(
          binder.calls.ofH2(name, given.stream().map(binder.coercion::resolved).toList()));
    }
    boolean hasPlaces = given.size() == 2 && (name.equals("round") || name.startsWith("trunc"));
    Typed value = number(given.getFirst(), hasPlaces ? Type.NUMERIC : Type.FLOAT8);
    if (!value.kind().isNumber()) {
      return Optional.empty();
    }
    if (binder.isIn(Place.TABLE)
        && binder.isGateway()
        && name.matches("round|trunc.*|ceil.*|floor")
        && value.stored().isExact()
        && value.type().scale() == 0) {
      // H2 would drop the call, which a check needs once its column gets decimal places.
      var widened = new ArrayList<>(given);
      widened.set(0, operation("+", value, Constants.number("0.0")));
      return call(name, widened);
    }
    if (hasPlaces) {
      return Optional.of(scaled(name, value, number(given.getLast(), Type.INT4)));
    }
    boolean isDecimal = given.stream().anyMatch(one -> one.kind() == Kind.NUMERIC);
    boolean isExact =
        name.matches(isDecimal ? "exp|pow.*|sqrt|ln|log.*" : "exp|pow.*") && binder.isGateway();
    List<Typed> arguments =
        given.stream()
            .map(one -> number(one, isExact && isDecimal ? Type.NUMERIC : Type.FLOAT8))
            .toList();
    Typed plain = binder.calls.ofH2(name.equals("pow") ? "power" : name, arguments);
    Kind kind = arguments.stream().map(Typed::kind).reduce(Kind.INT2, Kind::max);
    return Optional.of(
        switch (name) {
          case "abs" -> plain.as(value.type());
          case "round", "trunc", "truncate", "ceil", "ceiling", "floor", "sign" -> {
            Typed whole = plain.as(plain.type().as(kind.isFloat() ? Kind.FLOAT8 : Kind.NUMERIC));
            yield name.equals("round") ? binder.casts.roundedToEven(value).orElse(whole) : whole;
          }
          default -> {
            if (isExact && kind == Kind.NUMERIC) {
              yield binder.library(
                  name.equals("pow") ? "power" : name.replace("10", ""), Type.NUMERIC, arguments);
            }
            yield isExact && name.matches("exp|pow.*")
                ? binder.library("float_" + name.substring(0, 3), Type.FLOAT8, arguments)
                : plain.as(plain.type().as(kind == Kind.NUMERIC ? kind : Kind.FLOAT8));
          }
        });
  }

  /// Rounds to some decimal places. H2 never adds places, so the value first gets more than it
  /// needs. That also keeps H2 from dropping the call from a stored definition, whose column may be
  /// widened.
  private Typed scaled(String name, Typed value, Typed places) {
    if (value.kind().isFloat() && binder.isExactGateway()) {
      throw Operators.undefined(name, List.of(value, places));
    }
    int digits = Constants.integer(places).orElse(0);
    // Rounding to tens or more may exceed the range of an integer.
    boolean mayGrow =
        value.stored().isInteger()
            && Constants.integer(places).orElse(-1) < 0
            && binder.isGateway();
    Typed wide = mayGrow ? value.cast(Type.numeric(20, 0)) : value;
    if (digits > 0 && digits < 50) {
      if (value.stored().isExact()) {
        wide =
            value.type().scale() > digits
                ? value
                : operation("+", value, Constants.number("0." + "0".repeat(digits + 1)));
      } else if (value.kind() == Kind.NUMERIC
          && (!binder.isIn(Place.TABLE) || binder.isGateway())) {
        wide = value.cast(WIDE);
      }
    }
    Typed rounded = binder.calls.ofH2(name, List.of(wide, places));
    if (Constants.integer(places).isEmpty() && binder.isExactGateway()) {
      return rounded.cast(Type.NUMERIC); // H2 would keep the decimal places of the operand
    }
    return rounded.as(rounded.type().as(value.kind().max(Kind.NUMERIC)));
  }
}
