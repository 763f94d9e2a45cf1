package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Parses the standard's JSON syntax, which PostgreSQL has from release 16 on. The names of its
/// constructors are no keywords here, so a call is ordinary until one of their clauses appears.

record JsonParser(Tokens in, ExpressionParser expressions, QueryParser queries) {
  private static final Set<String> OF_OBJECTS = Token.words("JSON_OBJECT JSON_OBJECTAGG");
  private static final Set<String> OF_ARRAYS = Token.words("JSON_ARRAY JSON_ARRAYAGG");
  private static final Set<String> AFTER_ELEMENT = Token.words("FORMAT NULL ABSENT RETURNING");
  private static final Set<String> QUERIES = Token.words("SELECT WITH VALUES TABLE");

  static boolean isConstructor(Token name) {
    return name.isAny(OF_OBJECTS) || name.isAny(OF_ARRAYS);
  }

  /// Reads what follows IS or IS NOT, and returns the predicate as PostgreSQL prints it.
  String predicate() {
    in.expect("JSON");
    String kind = in.takeAny("VALUE", "SCALAR", "ARRAY", "OBJECT");
    return "IS JSON"
        + (kind.isEmpty() || kind.equals("VALUE") ? "" : " " + kind)
        + (hasUniqueKeys() ? " WITH UNIQUE KEYS" : "");
  }

  /// Reads a call that may be a constructor, from its opening parenthesis to its closing one.
  Expr.Call call(Token name, CallParser calls) {
    in.expect("(");
    if (name.is("JSON_ARRAY") && in.peek().isAny(QUERIES) && !in.is("VALUES", ")")) {
      throw SqlError.unsupported("JSON_ARRAY of a query", "use JSON_ARRAYAGG in a subquery")
          .at(in.offset());
    }

    if (in.is("RETURNING") && !name.key().endsWith("AGG")) {
      return finish(name, List.of(), List.of());
    }

    int start = in.index();
    Expr.Call plain = calls.unclosed(name.start(), List.of(name.value()));
    boolean isPlain =
        plain.arguments().isEmpty()
            || plain.arguments().stream().anyMatch(one -> one instanceof Expr.Argument)
            || in.peek(start - in.index()).isAny(Set.of("DISTINCT", "ALL", "*"))
            || (name.isAny(OF_OBJECTS)
                ? plain.arguments().size() > 1
                    || !plain.clauses().order().isEmpty()
                    || !(in.is(":") || in.is("VALUE"))
                : !in.peek().isAny(AFTER_ELEMENT));
    if (isPlain) {
      in.expect(")");
      return plain;
    }

    return name.isAny(OF_OBJECTS)
        ? object(name, plain.arguments().getFirst(), start)
        : array(name, plain);
  }

  /// @param start the index of the first key's first token
  private Expr.Call object(Token name, Expr firstKey, int start) {
    var arguments = new ArrayList<>(member(firstKey, start));
    while (name.is("JSON_OBJECT") && in.take(",")) {
      int next = in.index();
      arguments.addAll(member(expressions.expression(), next));
    }

    return finish(name, arguments, List.of());
  }

  private List<Expr> member(Expr key, int start) {
    if (!in.take(":") && !(isPrimary(key, start) && in.take("VALUE"))) {
      throw in.expected("a colon");
    }

    return List.of(key, formatted(expressions.expression()));
  }

  /// Whether the expression that has just been read has no operator outside parentheses.
  private boolean isPrimary(Expr key, int start) {
    int end = in.index();
    in.seek(start);
    boolean isEnclosed = (in.take("CAST") || in.is("(")) && in.skipGroup() && in.index() == end;
    in.seek(end);
    return isEnclosed
        || switch (key) {
          case Expr.Literal _,
              Expr.Name _,
              Expr.Parameter _,
              Expr.Member _,
              Expr.Subscripts _,
              Expr.Call _,
              Expr.Special _,
              Expr.Case _ ->
              true;
          case Expr.Cast cast -> cast.isLiteral();
          default -> false;
        };
  }

  private Expr.Call array(Token name, Expr.Call begun) {
    var elements = new ArrayList<>(begun.arguments());
    List<Query.Order> order = begun.clauses().order();
    if (order.isEmpty()) {
      elements.add(formatted(elements.removeLast()));
      while (in.take(",")) {
        elements.add(formatted(expressions.expression()));
      }

      order = queries.order();
    }

    if (name.is("JSON_ARRAY") ? !order.isEmpty() : elements.size() > 1) {
      throw in.unexpected();
    }

    return finish(name, elements, order);
  }

  private Expr formatted(Expr value) {
    int at = in.offset();
    if (!in.take("FORMAT", "JSON")) {
      return value;
    }

    in.refuse("ENCODING", "use convert_from");
    return new Expr.Special(at, "format json", List.of(value));
  }

  private Expr.Call finish(Token name, List<Expr> values, List<Query.Order> order) {
    int at = in.offset();
    String onNull = in.takeAny("NULL ON NULL", "ABSENT ON NULL");
    boolean hasUniqueKeys = name.isAny(OF_OBJECTS) && hasUniqueKeys();
    Optional<TypeName> returning = in.after("RETURNING", () -> TypeName.parse(in));
    in.refuse("FORMAT JSON", "leave it out after RETURNING");
    in.expect(")");

    var arguments = new ArrayList<>(values);
    arguments.add(
        new Expr.JsonClauses(
            at,
            onNull.isEmpty() ? Optional.empty() : Optional.of(onNull.startsWith("ABSENT")),
            hasUniqueKeys,
            returning));
    return new Expr.Call(
        name.start(),
        name.value(),
        arguments,
        new Expr.Clauses(false, order, List.of(), Optional.empty(), Optional.empty()),
        List.of());
  }

  private boolean hasUniqueKeys() {
    return in.takeAny("WITH UNIQUE KEYS", "WITH UNIQUE", "WITHOUT UNIQUE KEYS", "WITHOUT UNIQUE")
        .startsWith("WITH ");
  }
}
