package meridian.sql.engine.deparse;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.deparse.Term.Form;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.RecordType;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.OperatorName;

/// Prints binary operators and predicates, in the forms to which PostgreSQL's parser reduces them.
record ComparisonText(ExpressionText expressions) {
  /// A NOT within a predicate, as in NOT LIKE, changes its operator.
  Term negation(Expr.Prefix not) {
    return switch (not.operand()) {
      case Expr.Infix infix when infix.left().at() < not.at() -> infix(infix, true);
      case Expr.Between between when between.operand().at() < not.at() -> between(between, true);
      case Expr.In in when in.operand().at() < not.at() -> in(in, true);
      case Expr.Quantified some
          when some.operand().at() < not.at() && !some.operator().equals("=") ->
          quantified(some, true);
      default -> Term.not(expressions.hidden(not.operand()));
    };
  }

  Term infix(Expr.Infix infix, boolean isNegated) {
    String operator = (isNegated ? "!" : "") + OperatorName.of(infix.operator()).sign();
    if (operator.startsWith("IS ")) {
      return distinct(infix.left(), infix.right(), operator.startsWith("IS NOT"));
    }
    if (infix.left() instanceof Expr.Row && isScalarQuery(infix.right())) {
      return withQuery(infix.left(), shown(operator, infix.left(), 0), infix.right());
    }
    return comparison(infix.left(), 0, operator, infix.right(), 0);
  }

  private Term comparison(
      Expr left, int leftBinding, String operator, Expr right, int rightBinding) {
    if (!(left instanceof Expr.Row a && right instanceof Expr.Row b)) {
      return Term.infix(
          expressions.converted(left, leftBinding, true),
          shown(operator, expressions.subject().bindings.value(left, leftBinding)),
          expressions.converted(right, rightBinding, true));
    }
    List<Term> lefts = expressions.fields(a.fields(), true);
    List<Term> rights = expressions.fields(b.fields(), true);
    if (lefts.size() > 1 && !operator.equals("=") && !operator.equals("<>")) {
      return new Term(
          Form.OTHER,
          Piece.of(
              "(ROW(",
              Piece.list(lefts),
              ") " + shown(operator, left, 0) + " ROW(",
              Piece.list(rights),
              "))"));
    }
    return Term.logical(
        operator.equals("=") ? Form.AND : Form.OR,
        IntStream.range(0, lefts.size())
            .mapToObj(i -> Term.infix(lefts.get(i), shown(operator, left, i), rights.get(i)))
            .toList());
  }

  String shown(String operator, Scalar left) {
    return expressions
        .subject()
        .extensionPrefix(operator, left)
        .filter(prefix -> !prefix.isEmpty())
        .map(prefix -> "OPERATOR(" + prefix + operator + ")")
        .orElse(operator);
  }

  /// Returns an operator as it applies to a value, or to a field of a row constructor.
  private String shown(String operator, Expr left, int field) {
    return shown(
        operator,
        left instanceof Expr.Row row
            ? row.fields().stream()
                .flatMap(one -> expressions.expanded(one, true).stream())
                .toList()
                .get(field)
                .bound()
            : expressions.subject().bindings.value(left));
  }

  private Term distinct(Expr left, Expr right, boolean isNegated) {
    if (isNullLiteral(left) || isNullLiteral(right)) {
      Expr operand = isNullLiteral(right) ? left : right;
      boolean isRow =
          expressions.subject().bindings.value(operand).type().base() instanceof RecordType;
      return Term.test(
          expressions.shown(operand),
          isRow
              ? isNegated ? "IS NOT DISTINCT FROM NULL" : "IS DISTINCT FROM NULL"
              : isNegated ? "IS NULL" : "IS NOT NULL");
    }
    boolean areRows = left instanceof Expr.Row && right instanceof Expr.Row;
    List<Term> lefts = comparable(areRows ? ((Expr.Row) left).fields() : List.of(left), areRows);
    List<Term> rights = comparable(areRows ? ((Expr.Row) right).fields() : List.of(right), areRows);
    if (lefts.isEmpty()) {
      throw new Unprintable("rows without fields");
    }
    Term distinct =
        chain(
            Form.OR,
            IntStream.range(0, lefts.size())
                .mapToObj(
                    i -> Term.test(lefts.get(i), "IS DISTINCT FROM ", rights.get(i).operand()))
                .toList());
    return isNegated ? Term.not(distinct) : distinct;
  }

  /// Returns the operands of IS DISTINCT FROM, in lower case if only that makes it ignore case.
  private List<Term> comparable(List<Expr> operands, boolean areFields) {
    Subject subject = expressions.subject();
    return operands.stream()
        .flatMap(
            one ->
                areFields
                    ? expressions.expanded(one, true).stream()
                    : Stream.of(
                        new ExpressionText.Value(
                            expressions.shown(one), subject.bindings.value(one), "")))
        .map(
            one ->
                subject.needsQualifiedEquality(one.bound())
                    ? Term.enclosed("lower((", one.term(), ")::text COLLATE \"default\")")
                    : one.term())
        .toList();
  }

  private List<Term> fields(Expr row) {
    return expressions.fields(((Expr.Row) row).fields(), true);
  }

  /// Combines tests pair by pair, from the left.
  private static Term chain(Form form, List<Term> tests) {
    return tests.stream().reduce((a, b) -> Term.logical(form, List.of(a, b))).orElseThrow();
  }

  private static boolean isNullLiteral(Expr written) {
    return written instanceof Expr.Literal && written.isNull();
  }

  private static boolean isScalarQuery(Expr written) {
    return written instanceof Expr.Subquery query && query.keyword().isEmpty();
  }

  Term between(Expr.Between between, boolean isNegated) {
    Term forward = within(between.operand(), between.low(), between.high(), 0, isNegated);
    return between.isSymmetric()
        ? Term.logical(
            isNegated ? Form.AND : Form.OR,
            List.of(
                forward, within(between.operand(), between.high(), between.low(), 1, isNegated)))
        : forward;
  }

  /// @param round how often the binder has bound both limits before
  private Term within(Expr operand, Expr low, Expr high, int round, boolean isNegated) {
    return Term.logical(
        isNegated ? Form.OR : Form.AND,
        List.of(
            comparison(operand, 2 * round, isNegated ? "<" : ">=", low, round),
            comparison(operand, 2 * round + 1, isNegated ? ">" : "<=", high, round)));
  }

  /// The values that the binder has put into an array come first, and each other has its own test.
  Term in(Expr.In in, boolean isNegated) {
    Bindings bindings = expressions.subject().bindings;
    String operator = isNegated ? "<>" : "=";
    Scalar bound = bindings.value(in);
    Scalar first = bound instanceof Scalar.Logical any ? any.operands().getFirst() : bound;
    var tests = new ArrayList<Term>();
    var rest = new ArrayList<>(in.values());
    if (first instanceof Scalar.AnyElement any) {
      Scalar array = constructorIn(any.array());
      List<Expr> fixed =
          array.operands().size() == rest.size()
              ? in.values()
              : rest.stream()
                  .filter(one -> Scalars.columns(bindings.value(one)).isEmpty())
                  .toList();
      if (fixed.size() != array.operands().size()) {
        throw new Unprintable("IN with the columns of several queries");
      }
      rest.removeAll(fixed);
      Term elements = expressions.array(expressions.shown(fixed), array.type());
      tests.add(
          withArray(
              in.operand(),
              operator,
              isNegated,
              expressions.values().cast(elements, array, any.array(), true)));
    }
    for (Expr value : rest) {
      tests.add(comparison(in.operand(), tests.size(), operator, value, 0));
    }
    return chain(isNegated ? Form.AND : Form.OR, tests);
  }

  private static Scalar constructorIn(Scalar array) {
    return array instanceof Scalar.Call call && call.is(Forms.ARRAY)
        ? array
        : constructorIn(array.operands().getFirst());
  }

  /// The parser has turned NOT LIKE ANY into the negation of LIKE ALL.
  Term quantified(Expr.Quantified some, boolean isNegated) {
    String operator = (isNegated ? "!" : "") + OperatorName.of(some.operator()).sign();
    boolean isAll = some.isAll() != isNegated;
    if (!isScalarQuery(some.set())) {
      Term array = expressions.shown(some.set());
      if (array.form() == Form.TEST) {
        // Without a cast, the rows of the subquery would be the values.
        Scalar bound = expressions.subject().bindings.value(some.set());
        String type = expressions.values().type(bound.type(), bound.modifier());
        array = Term.enclosed(array.operand(), "::", type);
      }
      return withArray(some.operand(), operator, isAll, array);
    }
    String sign = shown(operator, some.operand(), 0);
    return withQuery(
        some.operand(),
        isAll ? sign + " ALL" : sign.equals("=") ? "IN" : sign + " ANY",
        some.set());
  }

  private Term withArray(Expr operand, String operator, boolean isAll, Term array) {
    return new Term(
        Form.OTHER,
        Piece.of(
                expressions.shown(operand).operand(),
                " "
                    + shown(operator, expressions.subject().bindings.value(operand))
                    + (isAll ? " ALL (" : " ANY ("),
                array.operand(),
                ")")
            .explicit());
  }

  private Term withQuery(Expr operand, String operator, Expr query) {
    List<Term> fields =
        operand instanceof Expr.Row ? fields(operand) : List.of(expressions.shown(operand));
    Piece left = fields.size() == 1 ? fields.getFirst() : Piece.of("(", Piece.list(fields), ")");
    if (fields.size() == 1 && fields.getFirst().form().compareTo(Form.OPERATOR) > 0) {
      // PostgreSQL's own pretty text would have another meaning.
      left = left.enclosedIfPretty();
    }
    return new Term(
        Form.TEST,
        Piece.of("(", left, " " + operator + " ", expressions.query((Expr.Subquery) query), ")"));
  }
}
