package meridian.sql.engine.upgrade.former;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Token.Category;

/// Parses the operands of operators: constants, names, constructors, CASE, casts and subscripts.
record OperandParser(
    FormerTokens in, ExpressionParser expressions, QueryParser queries, CallParser calls) {
  private static final Set<String> KEYWORD_VALUES =
      Token.words(
          """
      CURRENT_DATE CURRENT_TIME CURRENT_TIMESTAMP LOCALTIME LOCALTIMESTAMP CURRENT_USER SESSION_USER
      CURRENT_ROLE CURRENT_CATALOG CURRENT_SCHEMA
      """);
  private static final Set<String> H2_KEYWORD_VALUES =
      Token.words("ROWNUM SYSTEM_USER CURRENT_PATH");
  private static final Set<String> RESERVED_FUNCTIONS = Token.words("LEFT RIGHT ANY SOME TABLE");
  private static final Set<String> SIZED_TYPES =
      Token.words("TIME TIMESTAMP TIMESTAMPTZ CHAR VARCHAR NUMERIC");

  Expr operand() {
    Expr operand = primary();
    for (int length = 0; ; length++) {
      in.checkChain(length);
      int at = in.offset();
      if (in.take("::")) {
        operand = new Expr.Cast(operand.at(), operand, TypeName.parse(in), false);
      } else if (in.take("[")) {
        operand = subscript(at, operand);
        in.expect("]");
      } else if (in.take(".")) {
        operand = new Expr.Member(at, operand, in.take("*") ? "*" : in.label());
      } else if (in.take("FORMAT", "JSON")) {
        operand = new Expr.Extension(at, "(# FORMAT JSON)", List.of(operand));
      } else {
        // In H2, `n DAY` is an interval.
        String fields = TypeName.fields(in);
        return fields.isEmpty()
            ? operand
            : new Expr.Cast(
                at,
                operand,
                new TypeName("interval", "INTERVAL" + fields, 0),
                operand instanceof Expr.Infix);
      }
    }
  }

  private Expr subscript(int at, Expr array) {
    Expr low = in.is(":") ? constant(at, Category.NUMBER, "0") : expressions.expression();
    if (!in.take(":")) {
      return new Expr.Subscript(at, array, low);
    }
    Expr high = in.is("]") ? constant(at, Category.NUMBER, "2147483647") : expressions.expression();
    return new Expr.Call(at, "[:]", List.of(array, low, high));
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

  private Expr primary() {
    int at = in.offset();
    return switch (in.peek().category()) {
      case STRING, BYTES, NUMBER -> new Expr.Literal(at, in.next());
      case PARAMETER -> new Expr.Parameter(at, Integer.parseInt(in.next().value()));
      case WORD, QUOTED -> word(at);
      case SIGN, END -> sign(at);
    };
  }

  private Expr sign(int at) {
    if (in.isSubquery()) {
      return subquery("");
    }
    if (in.is("(")) {
      List<Expr> fields = in.enclosedList(expressions::expression);
      return fields.size() == 1 ? fields.getFirst() : new Expr.Row(at, fields);
    }
    if (in.take("*")) {
      return star(at, List.of());
    }
    if (in.take("@")) {
      var variable = new Expr.Verbatim(at, "@" + Token.quoted(in.label()));
      return in.take(":=")
          ? new Expr.Extension(at, "SET(#, #)", List.of(variable, expressions.expression()))
          : new Expr.Extension(at, "#", List.of(variable));
    }
    throw in.expected("an expression");
  }

  private Expr star(int at, List<String> table) {
    boolean excludes = in.is("EXCEPT", "(") && !in.peek(2).is("SELECT") && in.take("EXCEPT");
    return new Expr.Star(
        at,
        table,
        excludes
            ? in.enclosedList(() -> new Expr.Name(in.offset(), in.qualifiedName()))
            : List.of());
  }

  private Expr word(int at) {
    Token word = in.peek();
    boolean isCall = in.peek(1).is("(");
    if (word.is("NULL") || word.is("TRUE") || word.is("FALSE") || word.is("UNKNOWN")) {
      return new Expr.Literal(at, in.next());
    }
    if (in.take("SET", "(", "@")) {
      var variable = new Expr.Verbatim(at, "@" + Token.quoted(in.label()));
      in.expect(",");
      var assignment =
          new Expr.Extension(at, "SET(#, #)", List.of(variable, expressions.expression()));
      in.expect(")");
      return assignment;
    }
    if (in.take("DEFAULT")) {
      return new Expr.Default(at);
    }
    if (in.take("CASE")) {
      return choice(at);
    }
    if (in.take("CAST")) {
      return in.enclosed(() -> cast(at, "AS"));
    }
    if (isCall && in.take("CONVERT")) {
      return in.enclosed(() -> cast(at, ","));
    }
    if (isCall && (word.is("EXISTS") || word.is("UNIQUE") || word.is("ARRAY"))) {
      return subquery(in.next().key());
    }
    if (in.take("UNIQUE", "NULLS")) {
      return subquery("UNIQUE NULLS " + in.expectAny("DISTINCT", "NOT DISTINCT", "ALL DISTINCT"));
    }
    if (in.take("ARRAY")) {
      return array();
    }
    if (isCall && in.take("ROW")) {
      return new Expr.Row(at, in.enclosedList(expressions::expression));
    }
    if (word.isAny(KEYWORD_VALUES) || word.isAny(H2_KEYWORD_VALUES)) {
      return keyword(at);
    }
    String sequence = in.takeAny("NEXT VALUE FOR", "CURRENT VALUE FOR");
    if (!sequence.isEmpty()) {
      return new Expr.Extension(
          at, "(" + sequence + " #)", List.of(new Expr.Name(at, in.qualifiedName())));
    }
    return isTypedLiteral() ? typedLiteral(at) : named(at, isCall);
  }

  private Expr named(int at, boolean isCall) {
    List<String> name =
        isCall && in.peek().isAny(RESERVED_FUNCTIONS) ? List.of(in.label()) : in.qualifiedName();
    if (in.is("(")) {
      Expr call = calls.call(at, name.getLast().toLowerCase(Locale.ROOT));
      return name.size() > 1 && call instanceof Expr.Call plain
          ? new Expr.Call(
              at,
              plain.name(),
              plain.arguments(),
              plain.layout(),
              plain.clauses(),
              List.copyOf(name.subList(0, name.size() - 1)))
          : call;
    }

    return in.take(".", "*") ? star(at, name) : new Expr.Name(at, name);
  }

  private Expr keyword(int at) {
    String name = in.next().key().toLowerCase(Locale.ROOT);
    in.take("(", ")");
    int start = in.index();
    if (in.is("(")) {
      in.enclosed(in::next);
    }
    return new Expr.Keyword(at, name, in.textSince(start));
  }

  private boolean isTypedLiteral() {
    int first = in.is("PG_CATALOG", ".") ? 2 : 0;
    Token word = in.peek(first);
    Token next =
        word.isAny(SIZED_TYPES) && in.peek(first + 1).is("(")
            ? in.afterGroup(first + 1)
            : in.peek(first + 1);
    return next.category() == Category.STRING
        || next.category() == Category.BYTES
        || (word.key().startsWith("TIME") && (next.is("WITH") || next.is("WITHOUT")))
        || in.is("DOUBLE", "PRECISION")
        || in.is("CHARACTER", "VARYING")
        || (word.is("INTERVAL")
            && (next.is("-") || next.is("+"))
            && in.peek(2).category() == Category.STRING);
  }

  private Expr typedLiteral(int at) {
    // H2 accepts JDBC's escapes without their braces.
    TypeName type =
        switch (in.takeAny("D", "T", "TS")) {
          case "D" -> new TypeName("date", "DATE", 0);
          case "T" -> new TypeName("time", "TIME(6)", 0);
          case "TS" -> new TypeName("timestamp", "TIMESTAMP", 0);
          default -> TypeName.parse(in);
        };
    boolean isNegative = in.takeAny("-", "+").equals("-");
    if (!in.is(Category.STRING) && !in.is(Category.BYTES)) {
      throw in.expected("a string");
    }
    var text = new Expr.Literal(in.offset(), in.next());
    if (type.name().equals("interval")) {
      type = new TypeName("interval", "INTERVAL" + TypeName.fields(in), 0);
    }
    var literal = new Expr.Cast(at, text, type, true);
    return isNegative ? new Expr.Prefix(at, "-", literal) : literal;
  }

  private Expr cast(int at, String separator) {
    Expr operand = expressions.expression();
    in.expect(separator);
    TypeName type = TypeName.parse(in);
    return in.take("FORMAT")
        ? new Expr.Extension(
            at,
            "CAST(# AS # FORMAT #)",
            List.of(operand, new Expr.Verbatim(at, type.sql()), expressions.expression()))
        : new Expr.Cast(at, operand, type, false);
  }

  private Expr array() {
    int at = in.offset();
    in.expect("[");
    List<Expr> elements =
        in.is("]")
            ? List.of()
            : in.list(() -> in.is("[") ? in.nested(this::array) : expressions.expression());
    in.expect("]");
    return new Expr.Array(at, elements);
  }

  /// Reads a CASE. H2's `CASE a WHEN 1, 2` and `CASE a WHEN > 1` become searched ones.
  private Expr choice(int at) {
    Optional<Expr> operand =
        in.is("WHEN") ? Optional.empty() : Optional.of(expressions.expression());
    var values = new ArrayList<Expr>();
    var conditions = new ArrayList<Expr>();
    var results = new ArrayList<Expr>();
    boolean isSimple = operand.isPresent();
    in.expect("WHEN");
    do {
      if (operand.isEmpty()) {
        conditions.add(expressions.expression());
      } else {
        List<Expr> tests =
            in.list(
                () -> {
                  if (expressions.isAtPredicate()) {
                    return expressions.predicate(operand.get());
                  }
                  values.add(expressions.expression());
                  return new Expr.Infix(at, "=", operand.get(), values.getLast());
                });
        conditions.add(new Expr.Logical(at, "OR", tests));
        isSimple &= tests.size() == 1 && values.size() == conditions.size();
      }
      in.expect("THEN");
      results.add(expressions.expression());
    } while (in.take("WHEN"));
    Optional<Expr> otherwise = in.after("ELSE", expressions::expression);
    in.expect("END");
    in.take("CASE");
    return new Expr.Case(
        at,
        isSimple ? operand : Optional.empty(),
        isSimple ? values : conditions,
        results,
        otherwise);
  }
}
