package meridian.sql.engine.upgrade.former;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Parses operators, with the precedence of the earlier releases.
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

    SIGN
  }

  private static final Set<String> MATCHES = Token.words("BETWEEN IN LIKE ILIKE SIMILAR REGEXP");
  private static final Set<String> PUNCTUATION = Token.words("( ) [ ] { } , ; . : :: := =>");
  private static final Set<String> PREFIXES = Token.words("~ |/ ||/");
  private static final Set<String> QUANTIFIERS = Token.words("ANY SOME ALL");
  private static final Set<String> COLLATIONS = Token.words("default C POSIX ucs_basic");

  private final FormerTokens in;
  private final OperandParser operands;

  ExpressionParser(FormerTokens in, QueryParser queries) {
    this.in = in;
    this.operands = new OperandParser(in, this, queries, new CallParser(in, this, queries));
  }

  Expr expression() {
    return above(Level.NONE);
  }

  /// Reads an expression without comparisons, so that a keyword such as IN can follow it.
  Expr value() {
    return above(Level.MATCH);
  }

  Expr operand() {
    return operands.operand();
  }

  Expr.Window window() {
    return operands.calls().window();
  }

  /// Whether the rest of a predicate comes next, as in H2's `CASE a WHEN > 1`.
  boolean isAtPredicate() {
    Level level = level();
    return level == Level.IS || level == Level.COMPARISON || level == Level.MATCH;
  }

  Expr predicate(Expr left) {
    return operation(left, level());
  }

  private Expr above(Level floor) {
    return in.nested(
        () -> {
          Expr left = prefixed();
          int length = 0;
          for (Level level = level(); level.compareTo(floor) > 0; level = level()) {
            in.checkChain(++length);
            left = operation(left, level);
          }
          return left;
        });
  }

  private Expr prefixed() {
    int at = in.offset();
    if (in.take("NOT")) {
      return new Expr.Prefix(at, "NOT", above(Level.NOT));
    }
    if (in.is("-") || in.is("+")) {
      return new Expr.Prefix(at, in.next().key(), above(Level.SIGN));
    }
    if (in.peek().isAny(PREFIXES) || (in.is("@") && !in.peek(1).isName())) {
      return new Expr.Prefix(at, in.next().key(), above(Level.OTHER));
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
      case "REGEXP" -> Level.MATCH;
      case "SIMILAR" -> in.peek(1).is("TO") ? Level.MATCH : Level.NONE;
      case "OPERATOR", "OVERLAPS" -> in.peek(1).is("(") ? Level.OTHER : Level.NONE;
      case "+", "-" -> Level.SUM;
      case "*", "/", "%" -> Level.PRODUCT;
      case "^" -> Level.POWER;
      case "AT" -> in.peek(1).is("TIME") || in.peek(1).is("LOCAL") ? Level.ZONE : Level.NONE;
      case "COLLATE" -> Level.ZONE;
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
              : new Expr.In(at, left, in.enclosedList(this::expression));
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
      case "REGEXP" -> infix(at, "~", left, level);
      case "OPERATOR" -> infix(at, qualifiedOperator(), left, level);
      case "AT" ->
          in.expectAny("TIME ZONE", "LOCAL").equals("LOCAL")
              ? new Expr.Extension(at, "(# AT LOCAL)", List.of(left))
              : new Expr.Call(at, "timezone", List.of(above(level), left));
      case "COLLATE" -> {
        collation();
        yield left;
      }
      // These compare texts in the collation C, like the plain operators.
      case "~<~", "~<=~", "~>~", "~>=~" -> infix(at, operator.replace("~", ""), left, level);
      default -> infix(at, operator, left, level);
    };
  }

  private Expr escaped(Expr.Infix like, Expr escape) {
    int at = like.at();
    return new Expr.Call(at, like.operator(), List.of(like.left(), like.right(), escape));
  }

  /// Reads what follows the keyword OPERATOR.
  private String qualifiedOperator() {
    return in.enclosed(
        () -> {
          in.take("PG_CATALOG", ".");
          return in.next().key();
        });
  }

  /// Reads the name after COLLATE.
  void collation() {
    int at = in.peek(-1).start();
    String name = in.qualifiedName().getLast();
    if (!COLLATIONS.contains(name)) {
      throw SqlError.unsupported("the collation " + name, "all text has the collation C").at(at);
    }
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
      return level == Level.COMPARISON
          ? comparison(at, operator, left)
          : new Expr.Infix(at, operator, left, above(level));
    }
    boolean isAll = in.next().is("ALL");
    return new Expr.Quantified(
        at,
        operator,
        left,
        isAll,
        in.isSubquery() ? operands.subquery("") : in.enclosed(this::expression));
  }

  private Expr comparison(int at, String operator, Expr left) {
    // An operator before this offset is a prefix, or is within parentheses.
    int outside = (in.is("(") ? in.afterGroup(0) : in.peek(1)).start();
    var whole = new Expr.Infix(at, operator, left, above(Level.COMPARISON));
    return whole.right().at() < outside
        ? whole
        : withOperand(whole.right(), right -> new Expr.Infix(at, operator, left, right))
            .<Expr>map(ofH2 -> new Expr.Ambiguous(at, whole, ofH2))
            .orElse(whole);
  }

  /// Changes the left operand of IN or BETWEEN. Returns empty for other expressions.
  private static Optional<Expr> withOperand(Expr match, UnaryOperator<Expr> change) {
    int at = match.at();
    return switch (match) {
      case Expr.In list ->
          Optional.of(new Expr.In(at, change.apply(list.operand()), list.values()));
      case Expr.Quantified some ->
          Optional.of(
              new Expr.Quantified(
                  at, some.operator(), change.apply(some.operand()), some.isAll(), some.set()));
      case Expr.Between range ->
          Optional.of(
              new Expr.Between(
                  at,
                  change.apply(range.operand()),
                  range.low(),
                  range.high(),
                  range.isSymmetric()));
      case Expr.Prefix not when not.operator().equals("NOT") ->
          withOperand(not.operand(), change).map(one -> new Expr.Prefix(at, "NOT", one));
      default -> Optional.empty();
    };
  }

  private Expr test(int at, Expr left) {
    String is = in.take("NOT") ? "IS NOT " : "IS ";
    if (in.take("DISTINCT", "FROM")) {
      return new Expr.Infix(at, is + "DISTINCT FROM", left, above(Level.IS));
    }
    int start = in.index();
    if (in.take("OF")) {
      in.enclosedList(() -> TypeName.parse(in));
    } else if (in.expectAny("NULL", "TRUE", "FALSE", "UNKNOWN", "JSON").equals("JSON")) {
      in.takeAny("VALUE", "ARRAY", "OBJECT", "SCALAR");
      in.takeAny("WITH UNIQUE KEYS", "WITHOUT UNIQUE KEYS", "WITH UNIQUE", "WITHOUT UNIQUE");
    }
    return new Expr.Test(at, left, is + in.textSince(start).toUpperCase(Locale.ROOT));
  }
}
