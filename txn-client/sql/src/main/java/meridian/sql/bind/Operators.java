package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.CommonType;
import meridian.sql.types.IntervalValue;
import meridian.sql.types.Kind;
import meridian.sql.types.Signatures;
import meridian.sql.types.Type;

/// Resolves an operator by the types of its operands.
record Operators(Binder binder) {
  Typed prefix(String operator, Typed operand) {
    return switch (operator) {
      case "NOT" -> Comparisons.not(binder.coercion.implicit(operand, Type.BOOL));
      case "+" -> operand.isUnknown() ? binder.coercion.implicit(operand, Type.NUMERIC) : operand;
      case "-" -> negated(prefix("+", operand));
      case "@" -> binder.calls.scalar("abs", List.of(operand));
      default -> listed(operator, List.of(operand));
    };
  }

  Typed negated(Typed value) {
    Optional<String> literal = value.literal();
    if (literal.isPresent() && value.kind() == Kind.INTERVAL) {
      return Intervals.constant(IntervalValue.parse(literal.get()).negated());
    }
    if (literal.isPresent()
        && value.kind().isNumber()
        && Character.isDigit(literal.get().charAt(0))) {
      return Constants.number("-" + literal.get());
    }
    return value.type().isMixedInterval()
        ? binder.library("interval_times", value.type(), value, -1)
        : value.wrapped("(- #)");
  }

  Typed infix(String operator, Typed left, Typed right) {
    if (Comparisons.OPERATORS.contains(operator)) {
      return binder.comparisons.compare(operator, left, right);
    }
    List<Typed> both = List.of(left, right);
    return switch (operator) {
      case "+", "-", "*", "/", "%" -> {
        if (left.kind().isNetwork() || right.kind().isNetwork()) {
          throw SqlError.unsupported(
              "arithmetic on a network address", "compute it in the application");
        }
        if (left.kind() == Kind.JSON) {
          yield listed(operator, both);
        }
        yield DateArithmetic.applies(left) || DateArithmetic.applies(right)
            ? binder.dates.apply(operator, left, right)
            : binder.arithmetic.apply(operator, left, right);
      }
      case "^" -> binder.calls.scalar("power", both);
      case "||" -> concatenation(left, right);
      case "~~", "~~*" -> binder.calls.scalar(operator, both);
      case "~" -> binder.calls.scalar("regexp_like", List.of(searched(left), right));
      case "~*" ->
          binder.calls.scalar("regexp_like", List.of(searched(left), right, Typed.string("i")));
      case "!~", "!~*", "!~~", "!~~*" -> Comparisons.not(infix(operator.substring(1), left, right));
      // A gateway writes a nested object or array with blanks.
      case "->>", "#>>" ->
          listed(
              binder.isGateway() ? operator + "jsonb" : operator,
              List.of(indexable(left, right), right));
      case "->" -> listed(operator, List.of(indexable(left, right), right));
      case "OVERLAPS" -> overlaps(left, right);
      case "@@" ->
          throw SqlError.unsupported("full-text search (@@)", "use ILIKE or a regular expression");
      default ->
          left.kind() == Kind.OTHER && operator.equals("&&")
              ? Typed.of(Type.BOOL, "(# && #)", left, right)
              : listed(operator, both);
    };
  }

  private Typed listed(String operator, List<Typed> operands) {
    if (!Signatures.has(operator)) {
      throw SqlError.unsupported("the operator " + operator, "see docs/sql/differences.md");
    }
    return binder.calls.listed(operator, operands).orElseThrow(() -> undefined(operator, operands));
  }

  static SqlError undefined(String operator, List<Typed> operands) {
    return new SqlError(
        "42883",
        operator
            + " is not defined for "
            + operands.stream().map(Typed::type).toList()
            + ": add a cast");
  }

  private Typed concatenation(Typed left, Typed right) {
    List<Typed> both = List.of(left, right);
    if (left.type().isArray() || right.type().isArray()) {

      List<Typed> typed = List.of(asElement(left, right), asElement(right, left));
      return (binder.prefersLibrary() ? binder.calls.listed("||", typed) : Optional.<Typed>empty())
          .orElseGet(() -> binder.typedByH2("(# || #)", typed));
    }
    Kind common = CommonType.of(left.type(), right.type()).map(Type::kind).orElse(Kind.TEXT);
    if (common == Kind.JSON
        && both.stream().allMatch(one -> one.literal().map(Coercion::isJson).orElse(true))) {
      return listed("json_concat", both);
    }
    boolean isBinary = common == Kind.BYTEA;
    Object[] operands =
        both.stream()
            .map(
                one ->
                    isBinary ? binder.coercion.implicit(one, Type.BYTEA) : binder.casts.text(one))
            .toArray();
    return Typed.of(isBinary ? Type.BYTEA : Type.TEXT, "# || #", operands)
        .marked(Sql.Trait.CONCATENATION);
  }

  /// In H2, an untyped operand beside an array is an element.
  private Typed asElement(Typed value, Typed array) {
    boolean isArray = value.literal().orElse(binder.isGateway() ? "{" : "").startsWith("{");
    return value.isUnknown() && !value.isNull() && !isArray
        ? binder.coercion.implicit(value, array.type().element())
        : value;
  }

  private Typed overlaps(Typed left, Typed right) {
    var bounds = new ArrayList<Typed>();
    for (Typed period : List.of(left, right)) {
      if (period.members().size() != 2) {
        throw undefined("OVERLAPS", List.of(left, right));
      }
      Typed start = period.members().getFirst();
      Typed end = period.members().getLast();
      bounds.addAll(List.of(start, end.kind() == Kind.INTERVAL ? infix("+", start, end) : end));
    }
    return binder.library("overlaps", Type.BOOL, binder.coercion.unify(bounds).values());
  }

  /// For a position, JSONB takes a scalar for an array of one element.
  private Typed indexable(Typed json, Typed key) {
    return json.kind() == Kind.JSON
            && key.kind().isInteger()
            && (binder.isIn(Place.STATEMENT) || Constants.integer(key).orElse(0) <= 0)
            && binder.isGateway()
        ? binder.library("json_enclose_scalar", Type.JSON, json)
        : json;
  }

  /// Unlike the functions, the operators for regular expressions see the padding of a CHAR.
  private Typed searched(Typed text) {
    return text.kind() == Kind.BPCHAR && binder.isGateway() ? binder.casts.output(text) : text;
  }
}
