package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Parses operators, with PostgreSQL's precedence.
final class ExpressionParser {
  /// The levels of precedence, from the loosest.
  private enum Level {
    NONE,
    OR,
    AND,
    NOT,
    IS,
    COMPARISON,
    MATCH,
    OTHER,
    SUM,
    PRODUCT,
    POWER,
    ZONE,
    COLLATE,
    SIGN
  }

  private static final Set<String> MATCHES = Token.words("BETWEEN IN LIKE ILIKE SIMILAR");
  private static final Set<String> PUNCTUATION = Token.words("( ) [ ] { } , ; . : :: := =>");
  private static final Set<String> QUANTIFIERS = Token.words("ANY SOME ALL");
  private static final Set<String> AFTER_LABEL =
      Token.words(
          ", ; ) INTO FROM WHERE GROUP HAVING WINDOW UNION INTERSECT EXCEPT ORDER LIMIT OFFSET FETCH FOR");
  private static final Set<String> COLLATIONS = Token.words("default C POSIX ucs_basic");

  private final Tokens in;
  private final OperandParser operands;
  private final QueryParser queries;

  ExpressionParser(Tokens in, QueryParser queries) {
    this.in = in;
    this.operands = new OperandParser(in, this, queries);
    this.queries = queries;
  }

  Expr expression() {
    return above(Level.NONE);
  }

  Statement.Term term() {
    int start = in.index();
    return new Statement.Term(expression(), in.textSince(start), "");
  }

  /// Reads an expression without comparisons, so that a keyword such as IN can follow it.
  Expr value() {
    return above(Level.MATCH);
  }

  /// Reads a column's default, which ends before AND and OR.
  Expr restricted() {
    return above(Level.NOT);
  }

  Expr operand() {
    return operands.operand();
  }

  Expr.Window window() {
    return new WindowParser(in, this, queries).window();
  }

  private Expr above(Level floor) {
    return in.nested(
        () -> {
          Expr left = prefixed();
          int length = 0;
          for (Level level = level(); level.compareTo(floor) > 0; level = level()) {
            if (floor == Level.NONE && isAtLabel()) {
              break;
            }
            in.checkChain(++length);
            left = operation(left, level);
            if (level() == level && isNonAssociative(left, level)) {
              throw in.unexpected();
            }
          }
          return left;
        });
  }

  /// Where no operand follows, a word such as AND is the name of a result column.
  private boolean isAtLabel() {
    Token after = in.peek(1);
    return Keywords.isBareLabel(in.peek())
        && (after.isAny(AFTER_LABEL) || after.category() == Token.Category.END);
  }

  /// Whether an operation ends with an operand, and no other of its level may follow.
  private static boolean isNonAssociative(Expr operation, Level level) {
    Expr plain = operation instanceof Expr.Prefix not ? not.operand() : operation;
    return (level == Level.IS || level == Level.COMPARISON || level == Level.MATCH)
        && (plain instanceof Expr.Infix || plain instanceof Expr.Between);
  }

  private Expr prefixed() {
    int at = in.offset();
    if (in.take("NOT")) {
      return new Expr.Prefix(at, "NOT", above(Level.NOT));
    }
    if (in.is("-") || in.is("+")) {
      return new Expr.Prefix(at, in.next().key(), above(Level.SIGN));
    }
    if (level() == Level.OTHER && !in.is("OVERLAPS")) { // which is also the name of a function
      String operator = in.take("OPERATOR") ? qualifiedOperator() : in.next().key();
      return new Expr.Prefix(at, operator, above(Level.OTHER));
    }
    return operand();
  }

  private Level level() {
    Token next = in.peek();
    return switch (next.key()) {
      case "OR" -> Level.OR;
      case "AND" -> Level.AND;
      case "IS", "ISNULL", "NOTNULL" -> Level.IS;
      case "=", "<>", "<", "<=", ">", ">=" -> Level.COMPARISON;
      case "NOT" -> in.peek(1).isAny(MATCHES) ? Level.MATCH : Level.NONE;
      case "BETWEEN", "IN", "LIKE", "ILIKE" -> Level.MATCH;
      case "SIMILAR" -> in.peek(1).is("TO") ? Level.MATCH : Level.NONE;
      case "OPERATOR", "OVERLAPS" -> in.peek(1).is("(") ? Level.OTHER : Level.NONE;
      case "+", "-" -> Level.SUM;
      case "*", "/", "%" -> Level.PRODUCT;
      case "^" -> Level.POWER;
      case "AT" -> in.peek(1).is("TIME") || in.peek(1).is("LOCAL") ? Level.ZONE : Level.NONE;
      case "COLLATE" -> Level.COLLATE;
      default ->
          next.category() == Token.Category.SIGN && !next.isAny(PUNCTUATION)
              ? Level.OTHER
              : Level.NONE;
    };
  }

  private Expr operation(Expr left, Level level) {
    int at = in.offset();
    String operator = in.next().key();
    return switch (operator) {
      case "AND", "OR" -> {
        var all = new ArrayList<>(List.of(left));
        do {
          all.add(above(level));
        } while (in.take(operator));
        yield new Expr.Logical(at, operator, all);
      }
      case "NOT" -> new Expr.Prefix(at, "NOT", negatedMatch(left));
      case "ISNULL" -> new Expr.Test(at, left, "IS NULL");
      case "NOTNULL" -> new Expr.Test(at, left, "IS NOT NULL");
      case "IS" -> test(at, left);
      case "BETWEEN" -> {
        boolean isSymmetric = in.takeAny("SYMMETRIC", "ASYMMETRIC").equals("SYMMETRIC");
        Expr low = above(Level.IS);
        in.expect("AND");
        yield new Expr.Between(at, left, low, value(), isSymmetric);
      }
      case "IN" ->
          in.isSubquery()
              ? new Expr.Quantified(at, "=", left, false, operands.subquery(""))
              : new Expr.In(at, left, in.enclosed(() -> in.list(this::expression)));
      case "LIKE", "ILIKE" -> {
        Expr match = infix(at, operator.equals("LIKE") ? "~~" : "~~*", left, level);
        yield match instanceof Expr.Infix like && in.take("ESCAPE")
            ? escaped(like, value())
            : match;
      }
      case "SIMILAR" -> {
        in.expect("TO");
        var pattern = new ArrayList<>(List.of(value()));
        in.after("ESCAPE", this::value).ifPresent(pattern::add);
        yield new Expr.Infix(at, "~", left, new Expr.Call(at, "similar_to_escape", pattern));
      }
      case "OPERATOR" -> infix(at, qualifiedOperator(), left, level);
      case "AT" -> {
        if (in.take("LOCAL")) {
          yield CallParser.builtIn(at, "timezone", List.of(left));
        }

        in.expect("TIME", "ZONE");
        yield new Expr.Call(at, "timezone", List.of(above(level), left));
      }
      case "COLLATE" -> new Expr.Collate(at, left, collation());
      default -> infix(at, operator, left, level);
    };
  }

  private Expr escaped(Expr.Infix like, Expr escape) {
    int at = like.at();
    return new Expr.Infix(
        at,
        like.operator(),
        like.left(),
        new Expr.Call(at, "like_escape", List.of(like.right(), escape)));
  }

  /// Reads what follows the keyword OPERATOR.
  private String qualifiedOperator() {
    return in.enclosed(
        () -> {
          String schema = in.peek(1).is(".") ? in.name() + in.next().key() : "";
          return schema + in.next().key();
        });
  }

  /// Reads the name after COLLATE.
  String collation() {
    int at = in.peek(-1).start();
    String name = in.qualifiedName().getLast();
    if (!COLLATIONS.contains(name)) {
      throw SqlError.unsupported("the collation " + name, "all text has the collation C").at(at);
    }
    return name;
  }

  /// Reads what follows an infix NOT. `a NOT LIKE ANY (b)` means `NOT (a LIKE ALL (b))`.
  private Expr negatedMatch(Expr left) {
    boolean isIn = in.is("IN");
    Expr match = operation(left, Level.MATCH);
    return !isIn && match instanceof Expr.Quantified some
        ? new Expr.Quantified(some.at(), some.operator(), left, !some.isAll(), some.set())
        : match;
  }

  private Expr infix(int at, String operator, Expr left, Level level) {
    if (!in.peek().isAny(QUANTIFIERS) || !in.peek(1).is("(")) {
      return new Expr.Infix(at, operator, left, above(level));
    }
    boolean isAll = in.next().is("ALL");
    return new Expr.Quantified(
        at,
        operator,
        left,
        isAll,
        in.isSubquery() ? operands.subquery("") : in.enclosed(this::expression));
  }

  private Expr test(int at, Expr left) {
    String is = in.take("NOT") ? "IS NOT " : "IS ";
    if (in.take("DISTINCT", "FROM")) {
      return new Expr.Infix(at, is + "DISTINCT FROM", left, above(Level.IS));
    }
    if (in.is("JSON")) {
      var test = new Expr.Test(at, left, new JsonParser(in, this, queries).predicate());
      return is.equals("IS ") ? test : new Expr.Prefix(at, "NOT", test);
    }

    int start = in.index();
    for (String form : List.of("DOCUMENT", "NORMALIZED", "NFC", "NFD", "NFKC", "NFKD")) {
      in.refuse(form, UnsupportedFeatures.MANUAL);
    }
    in.expectAny("NULL", "TRUE", "FALSE", "UNKNOWN");
    return new Expr.Test(at, left, is + in.textSince(start).toUpperCase(Locale.ROOT));
  }
}
