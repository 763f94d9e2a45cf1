package meridian.gateway.pg.catalog;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import meridian.sql.bind.Binder;
import meridian.sql.bind.Environment;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Rewrites the operations of a stored expression that have H2's results, so that PostgreSQL
/// computes the same values from a dump.
final class KeptResults {
  /// The digits of the plain decimal `$2` as `1.5E`, and the exponent that belongs to them. `$1` is
  /// its value.
  private static final String MANTISSA =
      "regexp_replace(replace($2, '.', '') || '0', '^(-?)0*([1-9])(\\d*[1-9]|0)0*$', '\\1\\2.\\3E')";

  private static final String EXPONENT =
      "(strpos($2 || '.', '.') - length(regexp_replace($2, '[1-9].*', '')) - CASE WHEN abs($1) < 1 THEN 1 ELSE 2 END)::text";

  /// The first condition holds where the SQL shell restores the dump, with JDBC's rules. It then
  /// stores only the cast again.
  private static final String NUMBER_TEXT =
      "CASE WHEN ascii(true::text) = ascii('T') THEN ($1)::text WHEN ($1)::text ~ '[IN]' THEN ($1)::text ";

  /// As by [Double#toString].
  private static final String FLOAT_TEXT =
      (NUMBER_TEXT
              + "WHEN $1 = 0 OR (abs($1) >= 0.001 AND abs($1) < 10000000) THEN regexp_replace($2, '^(-?\\d+)$', '\\1.0') ELSE "
              + MANTISSA
              + " || "
              + EXPONENT
              + " END")
          .replace("$2", "($1)::text::numeric::text");

  /// As by `BigDecimal.toString`, without trailing zeros.
  private static final String DECIMAL_TEXT =
      (NUMBER_TEXT
              + "WHEN $1 = 0 OR (abs($1) >= 0.000001 AND $1 % 10 <> 0) THEN regexp_replace($2, '\\.0*$|(\\.\\d*[1-9])0+$', '\\1') ELSE replace("
              + MANTISSA
              + ", '.0E', 'E') || CASE WHEN abs($1) < 1 THEN '' ELSE '+' END || "
              + EXPONENT
              + " END")
          .replace("$2", "($1)::text");

  /// A float with all its digits, of which PostgreSQL's own cast keeps 15.
  private static final String DECIMAL = "(($1)::text)::numeric";

  private static final Map<Kind, String> TEXTS =
      Map.of(
          Kind.BOOL,
          "upper(($1)::text)",
          Kind.FLOAT4,
          FLOAT_TEXT,
          Kind.FLOAT8,
          FLOAT_TEXT,
          Kind.DECFLOAT,
          DECIMAL_TEXT,
          Kind.BYTEA,
          "convert_from($1, 'UTF8')",
          Kind.JSON,
          "regexp_replace(($1)::text, '(\"(?:[^\"\\\\]|\\\\.)*\")| ', '\\1', 'g')");

  private final ExpressionPrinter printer;
  private final Query query;
  private final Environment environment;
  private final boolean isInTable;

  /// Computed on first use, since most definitions need no types.
  private Optional<Function<Expr, Type>> types = Optional.empty();

  KeptResults(ExpressionPrinter printer, Query query, Environment environment, boolean isInTable) {
    this.printer = printer;
    this.query = query;
    this.environment = environment;
    this.isInTable = isInTable;
  }

  boolean isInTable() {
    return isInTable;
  }

  /// Returns an operation with the operands that PostgreSQL needs for H2's result.
  Expr rewritten(Expr expression) {
    return switch (expression) {
      case Expr.Cast cast
          when cast.type().dimensions() == 0 && !(cast.operand() instanceof Expr.Literal) ->
          new Expr.Cast(
              cast.at(),
              replaced(cast.operand(), converted(cast.operand(), cast.type().element())),
              cast.type(),
              cast.isLiteral());
      case Expr.Infix infix -> infix(infix);
      case Expr.Call call -> call(call);
      default -> expression;
    };
  }

  /// Prints a value for a conversion to one of H2's types, unless PostgreSQL converts it alike.
  Optional<String> converted(Expr value, String type) {
    if (type.startsWith("CHARACTER")) {
      return text(value);
    }
    if (type.matches("SMALLINT|INTEGER|BIGINT")) {
      return isWhole(value) ? Optional.empty() : ofFloat(value, "floor(" + DECIMAL + " + 0.5)");
    }
    if (!type.matches("(NUMERIC|DECIMAL).*|DECFLOAT")) {
      return Optional.empty();
    }
    // Every text of a float gives the same number.
    return ofFloat(
        value instanceof Expr.Cast inner && inner.type().element().equals("CHARACTER VARYING")
            ? inner.operand()
            : value,
        DECIMAL);
  }

  private static boolean isWhole(Expr value) {
    return value instanceof Expr.Cast cast
        ? isWhole(cast.operand())
        : value instanceof Expr.Call call
            && ((call.arguments().size() == 1
                    && call.name().matches("floor|ceil.*|trunc.*|round|meridian_round_even"))
                || CallPrinter.isLibraryCall(call, "float_to_whole"));
  }

  private Expr infix(Expr.Infix infix) {
    String operator = infix.operator();
    Expr left = infix.left();
    Expr right = infix.right();
    if (operator.startsWith("~~")) {
      return new Expr.Infix(infix.at(), operator, unpadded(left), right);
    }
    if (!isInTable) {
      return infix;
    }
    if (stored(left) == Kind.TIMESTAMPTZ && stored(right) == Kind.DAYS) {
      return new Expr.Verbatim(
          infix.at(),
          printer.fill(
              "(((# AT TIME ZONE 'UTC') " + operator + " #) AT TIME ZONE 'UTC')",
              List.of(left, right)));
    }
    boolean isJoin = operator.equals("||") && stored(infix).isText();
    boolean isDecimal =
        stored(infix) == Kind.DECFLOAT
            || (stored(left) == Kind.FLOAT4 && stored(right) == Kind.NUMERIC);
    UnaryOperator<Expr> operand =
        one ->
            isJoin
                ? replaced(one, text(one))
                : isDecimal ? replaced(one, ofFloat(one, DECIMAL)) : one;
    return new Expr.Infix(infix.at(), operator, operand.apply(left), operand.apply(right));
  }

  private Expr call(Expr.Call call) {
    List<Expr> arguments = call.arguments();
    return switch (call.name()) {
      case "round" ->
          arguments.size() == 1
              ? replaced(
                  call, ofFloat(arguments.getFirst(), "(round(" + DECIMAL + "))::double precision"))
              : call;
      // A restored dump has this for the text of a boolean, which must not be enclosed again.
      case "upper" ->
          arguments.getFirst() instanceof Expr.Cast(_, Expr truth, var type, _)
                  && type.element().equals("CHARACTER VARYING")
                  && stored(truth) == Kind.BOOL
              ? replaced(call, text(truth))
              : call;
      case "concat", "concat_ws" -> call.mapArguments(one -> replaced(unpadded(one), text(one)));
      case "octet_length", "~~", "~~*" -> call.mapArguments(this::unpadded);
      default -> call;
    };
  }

  private Expr unpadded(Expr value) {
    return stored(value) == Kind.BPCHAR
        ? new Expr.Verbatim(value.at(), filled("($1)::text", value))
        : value;
  }

  private Optional<String> text(Expr value) {
    return isInTable
        ? Optional.ofNullable(TEXTS.get(stored(value))).map(form -> filled(form, value))
        : Optional.empty();
  }

  private Optional<String> ofFloat(Expr value, String form) {
    return stored(value).isFloat() ? Optional.of(filled(form, value)) : Optional.empty();
  }

  private String filled(String form, Expr value) {
    return form.replace("$1", printer.print(value));
  }

  private static Expr replaced(Expr value, Optional<String> text) {
    return text.isPresent() ? new Expr.Verbatim(value.at(), text.get()) : value;
  }

  boolean isArray(Expr value) {
    return stored(value) == Kind.ARRAY;
  }

  private Kind stored(Expr value) {
    return type(value).stored();
  }

  Type type(Expr value) {
    if (types.isEmpty()) {
      types = Optional.of(Binder.types(query, environment));
    }
    return types.get().apply(value);
  }
}
