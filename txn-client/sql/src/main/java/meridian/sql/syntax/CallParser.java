package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.syntax.Token.Category;

/// Parses function calls. The standard's special forms, such as `position(a IN b)`, become calls of
/// the functions that implement them.
record CallParser(Tokens in, ExpressionParser expressions, QueryParser queries) {
  /// Reads a call whose name has one part.
  Expr unqualified() {
    Token name = in.peek();
    int at = name.start();
    return switch (name.key()) {
      case "COALESCE", "GREATEST", "LEAST", "GROUPING", "NULLIF" -> special(in.next());
      case "EXTRACT" -> builtIn(at, in.next().value(), in.enclosed(this::extract));
      case "POSITION" -> builtIn(at, in.next().value(), in.enclosed(this::position));
      case "OVERLAY" -> builtIn(at, in.next().value(), in.enclosed(this::overlay));
      case "SUBSTRING" -> builtIn(at, in.next().value(), in.enclosed(this::substring));
      case "NORMALIZE" -> builtIn(at, in.next().value(), in.enclosed(this::normalize));
      case "TRIM" -> {
        in.next();
        yield in.enclosed(() -> trim(at));
      }
      default -> {
        if (Keywords.isFunctionName(name)) {
          yield ordinary(at, List.of(in.next().value()));
        }
        throw name.is("TREAT") || name.key().startsWith("XML")
            ? SqlError.unsupported(name.key(), UnsupportedFeatures.MANUAL).at(at)
            : in.unexpected();
      }
    };
  }

  /// Whether a name before a parenthesis begins a call without a special form.
  static boolean isOrdinary(Token name) {
    return Keywords.isFunctionName(name);
  }

  /// Reads an ordinary call, from its name to its closing parenthesis.
  Expr withoutClauses() {
    int at = in.offset();
    return bare(at, in.peek(1).is(".") ? in.qualifiedName() : List.of(in.next().value()));
  }

  /// Reads a call, from its opening parenthesis.
  Expr ordinary(int at, List<String> name) {
    Expr.Call call = bare(at, name);
    List<Query.Order> within = in.take("WITHIN", "GROUP") ? in.enclosed(queries::order) : List.of();
    Optional<Expr> filter = Optional.empty();
    if (in.take("FILTER", "(", "WHERE")) {
      filter = Optional.of(expressions.expression());
      in.expect(")");
    }
    var clauses =
        new Expr.Clauses(
            call.clauses().isDistinct(),
            call.clauses().order(),
            within,
            filter,
            in.after("OVER", expressions::window));
    return new Expr.Call(at, call.name(), call.arguments(), clauses, call.qualifier());
  }

  private Expr.Call bare(int at, List<String> name) {
    if (name.size() == 1 && JsonParser.isConstructor(in.peek(-1))) {
      return new JsonParser(in, expressions, queries).call(in.peek(-1), this);
    }

    return in.enclosed(() -> unclosed(at, name));
  }

  /// Reads what a call has between its parentheses.
  Expr.Call unclosed(int at, List<String> name) {
    String quantifier = in.takeAny("DISTINCT", "ALL");
    List<Expr> arguments;
    if (quantifier.isEmpty() && in.is("*", ")")) {
      arguments = List.of(new Expr.Star(in.next().start(), List.of()));
    } else {
      arguments = quantifier.isEmpty() && in.is(")") ? List.of() : in.list(this::argument);
    }
    List<Query.Order> order = queries.order();
    var clauses =
        new Expr.Clauses(
            quantifier.equals("DISTINCT"), order, List.of(), Optional.empty(), Optional.empty());
    return new Expr.Call(at, name.getLast(), arguments, clauses, name.subList(0, name.size() - 1));
  }

  static Expr builtIn(int at, String name, List<Expr> arguments) {
    return new Expr.Call(at, name, arguments, Expr.Clauses.NONE, List.of("pg_catalog"));
  }

  private Expr argument() {
    int at = in.offset();
    boolean isVariadic = in.take("VARIADIC");
    Optional<String> name = Optional.empty();
    if (in.peek(1).is("=>") || in.peek(1).is(":=")) {
      name = Optional.of(in.label());
      in.next();
    }
    Expr value = expressions.expression();
    if (isVariadic && in.is(",")) {
      throw in.unexpected();
    }
    return isVariadic || name.isPresent() ? new Expr.Argument(at, name, isVariadic, value) : value;
  }

  private Expr special(Token keyword) {
    List<Expr> operands = in.enclosed(() -> in.list(expressions::expression));
    if (keyword.is("NULLIF") && operands.size() != 2) {
      throw new SqlError("42601", "NULLIF takes two arguments").at(keyword.start());
    }
    return new Expr.Special(keyword.start(), keyword.value(), operands);
  }

  private List<Expr> extract() {
    Expr field = text(in.is(Category.STRING) ? in.string() : in.name());
    in.expect("FROM");
    return List.of(field, expressions.expression());
  }

  private List<Expr> position() {
    Expr part = expressions.value();
    in.expect("IN");
    return List.of(expressions.value(), part);
  }

  private List<Expr> overlay() {
    List<Expr> arguments = in.list(expressions::expression);
    if (arguments.size() == 1 && in.take("PLACING")) {
      arguments.add(expressions.expression());
      in.expect("FROM");
      arguments.add(expressions.expression());
      in.after("FOR", expressions::expression).ifPresent(arguments::add);
    }
    return arguments;
  }

  private List<Expr> substring() {
    List<Expr> arguments = in.list(expressions::expression);
    if (arguments.size() > 1) {
      return arguments;
    }
    int at = in.offset();
    if (in.take("SIMILAR")) {
      arguments.add(expressions.expression());
      in.expect("ESCAPE");
      arguments.add(expressions.expression());
    } else if (in.take("FROM")) {
      arguments.add(expressions.expression());
      in.after("FOR", expressions::expression).ifPresent(arguments::add);
    } else if (in.take("FOR")) {
      Expr length = expressions.expression();
      arguments.addAll(
          in.take("FROM")
              ? List.of(expressions.expression(), length)
              : List.of(
                  OperandParser.constant(at, Category.NUMBER, "1"),
                  new Expr.Cast(at, length, TypeParser.builtIn("int4", List.of()), false)));
    }
    return arguments;
  }

  private List<Expr> normalize() {
    var arguments = new ArrayList<>(List.of(expressions.expression()));
    if (in.take(",")) {
      arguments.add(text(in.expectAny("NFC", "NFD", "NFKC", "NFKD")));
    }
    return arguments;
  }

  private Expr trim(int at) {
    String name =
        switch (in.takeAny("LEADING", "TRAILING", "BOTH")) {
          case "LEADING" -> "ltrim";
          case "TRAILING" -> "rtrim";
          default -> "btrim";
        };
    boolean hasFrom = in.take("FROM");
    List<Expr> arguments = in.list(expressions::expression);
    if (!hasFrom && arguments.size() == 1 && in.take("FROM")) {
      arguments.addAll(0, in.list(expressions::expression));
    }
    return builtIn(at, name, arguments);
  }

  private Expr text(String value) {
    return OperandParser.constant(in.peek(-1).start(), Category.STRING, value);
  }
}
