package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Token.Category;

/// Parses the operands of operators: constants, names, constructors, CASE, casts and subscripts.
record OperandParser(Tokens in, ExpressionParser expressions, QueryParser queries) {
  private static final Set<String> CONSTANTS = Token.words("NULL TRUE FALSE");
  private static final Set<String> AFTER_TYPE = Token.words("( PRECISION VARYING CHAR CHARACTER");

  Expr operand() {
    Expr operand = primary();
    for (int length = 0; in.take("::"); length++) {
      in.checkChain(length);
      operand = new Expr.Cast(operand.at(), operand, TypeName.parse(in), false);
    }
    return operand;
  }

  Expr primary() {
    int at = in.offset();
    return switch (in.peek().category()) {
      case STRING, BYTES, NUMBER -> new Expr.Literal(at, in.next());
      case PARAMETER -> selections(new Expr.Parameter(at, Integer.parseInt(in.next().value())));
      case WORD, QUOTED -> word(at);
      case SIGN, END -> sign(at);
    };
  }

  private Expr sign(int at) {
    if (in.isSubquery()) {
      return selections(subquery(""));
    }
    if (!in.is("(")) {
      throw in.expected("an expression");
    }
    List<Expr> fields = in.enclosed(() -> in.list(expressions::expression));
    return fields.size() == 1 ? selections(fields.getFirst()) : row(at, fields);
  }

  /// Reads any fields and subscripts.
  private Expr selections(Expr whole) {
    Expr part = whole;
    for (int length = 0; in.is(".") || in.is("["); length++) {
      in.checkChain(length);
      int at = in.offset();
      part =
          in.take(".")
              ? new Expr.Member(at, part, in.take("*") ? "*" : in.label())
              : subscripts(at, part);
    }
    return part;
  }

  Expr subscripts(int at, Expr operand) {
    var bounds = new ArrayList<Expr.Bounds>();
    boolean isSlice = false;
    while (in.take("[")) {
      Optional<Expr> first = in.is(":") ? Optional.empty() : Optional.of(expressions.expression());
      if (in.take(":")) {
        isSlice = true;
        bounds.add(
            new Expr.Bounds(
                first, in.is("]") ? Optional.empty() : Optional.of(expressions.expression())));
      } else {
        bounds.add(new Expr.Bounds(Optional.of(constant(at, Category.NUMBER, "1")), first));
      }
      in.expect("]");
    }
    return new Expr.Subscripts(at, operand, isSlice, bounds);
  }

  private Expr word(int at) {
    if (in.peek().isAny(CONSTANTS)) {
      return new Expr.Literal(at, in.next());
    }
    boolean isCall = in.peek(1).is("(");
    return switch (in.peek().key()) {
      case "DEFAULT" -> new Expr.Default(in.next().start());
      case "COLLATION" -> {
        in.refuse("COLLATION FOR", "every collation sorts by code point");
        yield named(at);
      }
      case "CASE" -> choice(in.next().start());
      case "CAST" -> cast(in.next().start());
      case "ARRAY" -> {
        in.next();
        yield isCall ? subquery("ARRAY") : array();
      }
      case "CURRENT_TIME" -> now("timetz");
      case "CURRENT_TIMESTAMP" -> now("timestamptz");
      case "LOCALTIME" -> now("time");
      case "LOCALTIMESTAMP" -> now("timestamp");
      case "CURRENT_DATE" -> now("date");
      case "CURRENT_USER", "CURRENT_ROLE", "USER" -> keyword("current_user");
      case "SESSION_USER" -> keyword("session_user");
      case "CURRENT_CATALOG" -> keyword("current_database");
      case String key when key.equals("CURRENT_SCHEMA") && !isCall -> keyword("current_schema");
      case String key when key.equals("EXISTS") && isCall -> subquery(in.next().key());
      case String key when key.equals("ROW") && isCall ->
          row(in.next().start(), in.enclosedList(expressions::expression));
      default -> isTypedLiteral() ? typedLiteral(at) : named(at);
    };
  }

  private Expr named(int at) {
    if (in.peek(1).is("(")) {
      return new CallParser(in, expressions, queries).unqualified();
    }
    List<String> name = in.qualifiedName();
    if (in.is("(")) {
      return new CallParser(in, expressions, queries).ordinary(at, name);
    }
    in.columnOffsets.add(at);
    return in.take(".", "*") ? new Expr.Star(at, name) : selections(new Expr.Name(at, name));
  }

  private Expr row(int at, List<Expr> fields) {
    if (!in.take("OVERLAPS")) {
      return new Expr.Row(at, fields);
    }
    in.take("ROW");
    var ends = new ArrayList<>(fields);
    ends.addAll(in.enclosedList(expressions::expression));
    if (fields.size() != 2 || ends.size() != 4) {
      throw new SqlError("42601", "each side of OVERLAPS must have two values").at(at);
    }
    return CallParser.builtIn(at, "overlaps", ends);
  }

  static Expr constant(int at, Category category, String value) {
    return new Expr.Literal(at, new Token(category, value, "", at, at));
  }

  Expr subquery(String keyword) {
    int at = in.offset();
    int start = in.index();
    return new Expr.Subquery(
        at, keyword, in.enclosed(queries::query), keyword + in.textSince(start));
  }

  /// Reads a keyword for the transaction's time, which is `now()` as some type.
  private Expr now(String type) {
    Token keyword = in.next();
    int at = keyword.start();
    List<Integer> precision = type.equals("date") ? List.of() : new TypeParser(in).size();
    Expr now = CallParser.builtIn(at, "now", List.of());
    return new Expr.Special(
        at,
        keyword.value(),
        List.of(new Expr.Cast(at, now, TypeParser.builtIn(type, precision), false)));
  }

  private Expr keyword(String function) {
    Token keyword = in.next();
    int at = keyword.start();
    return new Expr.Special(
        at, keyword.value(), List.of(CallParser.builtIn(at, function, List.of())));
  }

  private boolean isTypedLiteral() {
    Token next = in.peek(1);
    if (new TypeParser(in).isAtKeyword()
        && (next.isAny(AFTER_TYPE) || (next.key().startsWith("WITH") && in.peek(2).is("TIME")))) {
      return true;
    }
    int last = next.is(".") ? 2 : 0;
    Token after = in.peek(last + 1).is("(") ? in.afterGroup(last + 1) : in.peek(last + 1);
    return after.category() == Category.STRING;
  }

  private Expr typedLiteral(int at) {
    var types = new TypeParser(in);
    boolean mayHaveFields = in.is("INTERVAL") && !in.peek(1).is("(");
    TypeName type = types.element(true);
    Expr text = constant(in.offset(), Category.STRING, in.string());
    return new Expr.Cast(at, text, mayHaveFields ? types.intervalWithFields() : type, true);
  }

  private Expr cast(int at) {
    return in.enclosed(
        () -> {
          Expr operand = expressions.expression();
          in.expect("AS");
          return new Expr.Cast(at, operand, TypeName.parse(in), false);
        });
  }

  private Expr array() {
    int at = in.offset();
    in.expect("[");
    boolean isNested = in.is("[");
    List<Expr> elements =
        in.is("]")
            ? List.of()
            : in.list(() -> isNested ? in.nested(this::array) : expressions.expression());
    in.expect("]");
    return new Expr.Array(at, elements);
  }

  private Expr choice(int at) {
    Optional<Expr> operand =
        in.is("WHEN") ? Optional.empty() : Optional.of(expressions.expression());
    var tests = new ArrayList<Expr>();
    var results = new ArrayList<Expr>();
    in.expect("WHEN");
    do {
      tests.add(expressions.expression());
      in.expect("THEN");
      results.add(expressions.expression());
    } while (in.take("WHEN"));
    Optional<Expr> otherwise = in.after("ELSE", expressions::expression);
    in.expect("END");
    return new Expr.Case(at, operand, tests, results, otherwise);
  }
}
