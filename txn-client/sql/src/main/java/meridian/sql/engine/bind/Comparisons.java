package meridian.sql.engine.bind;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.OperatorName;
import meridian.sql.syntax.SqlError;

/// Binds binary operators and the predicates that are built from them.
///
/// Two row *constructors* are compared pair by pair, so that a NULL field can make the result NULL.
/// All other composite values use the operators of `record`, for which NULL equals NULL.
record Comparisons(ScalarBinder scalars) {
  private static final List<String> ORDERS = List.of("<", "<=", ">", ">=");

  Scalar infix(Expr.Infix infix) {
    String name = infix.operator();
    if (name.endsWith(" DISTINCT FROM")) {
      Scalar distinct = distinct(infix.left(), infix.right());
      return name.startsWith("IS NOT") ? Scalars.not(distinct) : distinct;
    }
    return operator(name, infix.left(), infix.right());
  }

  private Scalar operator(String name, Expr left, Expr right) {
    if (left instanceof Expr.Row
        && right instanceof Expr.Subquery query
        && query.keyword().isEmpty()) {
      Relation rows = scalars.compared(query);
      return new Scalar.Subquery(
          Scalar.Subquery.Use.SINGLE, rows, withColumns(name, left, rows), BOOL);
    }
    Scalar a = scalars.bind(left);
    Scalar b = scalars.bind(right);
    return left instanceof Expr.Row && right instanceof Expr.Row
        ? pairwise(name, a.operands(), b.operands())
        : scalars.operator(name, List.of(a, b));
  }

  private Scalar pairwise(String name, List<Scalar> left, List<Scalar> right) {
    if (left.size() != right.size()) {
      throw SqlState.SYNTAX_ERROR.error("unequal number of entries in row expressions");
    }
    if (left.isEmpty()) {
      throw SqlError.unsupported("comparing rows of zero length", "give them a field");
    }
    var pairs = new ArrayList<Call>();
    for (int i = 0; i < left.size(); i++) {
      Call pair = scalars.operator(name, List.of(left.get(i), right.get(i)));
      if (!pair.type().equals(BOOL) || pair.contains(Scalars::returnsSet)) {
        throw SqlState.DATATYPE_MISMATCH.error("row comparison operator must yield one boolean");
      }
      pairs.add(pair);
    }
    String sign = OperatorName.of(name).sign();
    if (pairs.size() == 1 || sign.equals("=") || sign.equals("<>")) {
      return Scalars.logical(sign.equals("="), List.copyOf(pairs));
    }
    if (!ORDERS.contains(sign)) {
      throw SqlError.unsupported("the row comparison " + name, "compare the fields one by one");
    }
    // The first pair that is unequal or has a NULL decides.
    scalars.binder().enter(2 * pairs.size());
    pairs.replaceAll(Comparisons::withUnfoldedNulls);
    Scalar rest = pairs.removeLast();
    for (Call pair : pairs.reversed()) {
      Call decision = Constructors.overLocals(pair);
      Scalar isEqual =
          scalars.operator(
              name.substring(0, name.length() - sign.length()) + "=", decision.arguments());
      rest =
          new Scalar.Let(
              pair.arguments(),
              new Scalar.Case(List.of(isEqual), List.of(rest, decision), BOOL, NO_MODIFIER));
    }
    scalars.binder().leave(2 * left.size());
    return rest;
  }

  /// PostgreSQL evaluates both fields of a pair, even if one is the constant NULL.
  private static Call withUnfoldedNulls(Call pair) {
    return (Call)
        pair.map(
            field -> foldsToNull(field) ? new Call(Forms.UNFOLDED, field.type(), field) : field);
  }

  private static boolean foldsToNull(Scalar value) {
    if (value instanceof Call call) {
      return call.function().isStrict()
          && call.arguments().stream().anyMatch(Comparisons::foldsToNull);
    }
    return value instanceof Constant constant && constant.value() == null;
  }

  /// Compares a value or a row constructor with the columns of a subquery.
  private Scalar withColumns(String name, Expr operand, Relation rows) {
    Scalar left = scalars.bind(operand);
    return pairwise(
        name,
        operand instanceof Expr.Row ? left.operands() : List.of(left),
        List.copyOf(rows.columns()));
  }

  private Scalar distinct(Expr left, Expr right) {
    if (isNullLiteral(left) || isNullLiteral(right)) {
      return Scalars.not(Scalars.isNull(scalars.bind(isNullLiteral(right) ? left : right)));
    }
    Scalar a = scalars.bind(left);
    Scalar b = scalars.bind(right);
    if (!(left instanceof Expr.Row && right instanceof Expr.Row)) {
      return distinct(a, b);
    }
    if (a.operands().size() != b.operands().size()) {
      throw SqlState.SYNTAX_ERROR.error("unequal number of entries in row expressions");
    }
    return Scalars.or(
        IntStream.range(0, a.operands().size())
            .mapToObj(i -> distinct(a.operands().get(i), b.operands().get(i)))
            .toList());
  }

  private Scalar distinct(Scalar left, Scalar right) {
    Call equality = scalars.operator("=", List.of(left, right));
    Call test = Constructors.overLocals(equality);
    Scalar isOneNull = scalars.operator("<>", Scalar.map(test.arguments(), Scalars::isNull));
    return new Scalar.Let(
        equality.arguments(),
        new Scalar.Coalesce(List.of(Scalars.not(test), isOneNull), BOOL, NO_MODIFIER));
  }

  private static boolean isNullLiteral(Expr expression) {
    return expression instanceof Expr.Literal literal && literal.token().is("NULL");
  }

  Scalar test(Expr.Test test) {
    if (test.predicate().startsWith("IS JSON")) {
      return new LaterForms(scalars).jsonTest(test);
    }

    boolean isNegated = test.predicate().startsWith("IS NOT ");
    boolean isOfNull = test.predicate().endsWith("NULL");
    Scalar operand =
        isOfNull
            ? scalars.bind(test.operand())
            : scalars.condition(test.operand(), test.predicate());
    if (operand.type().base() instanceof RecordType) {
      return new Call(isNegated ? Forms.ROW_IS_NOT_NULL : Forms.ROW_IS_NULL, BOOL, operand);
    }
    Overload form =
        test.predicate().endsWith("TRUE")
            ? Forms.IS_TRUE
            : test.predicate().endsWith("FALSE") ? Forms.IS_FALSE : Forms.IS_NULL;
    Scalar result = new Call(form, BOOL, operand);
    return isNegated ? Scalars.not(result) : result;
  }

  Scalar between(Expr.Between between) {
    Scalar forward = within(between.operand(), between.low(), between.high());
    return between.isSymmetric()
        ? Scalars.or(List.of(forward, within(between.operand(), between.high(), between.low())))
        : forward;
  }

  private Scalar within(Expr operand, Expr low, Expr high) {
    return Scalars.and(List.of(operator(">=", operand, low), operator("<=", operand, high)));
  }

  /// The values that read no column form an array if they have a common type with the operand. Each
  /// other value is compared by itself.
  Scalar in(Expr.In in) {
    Scalar operand = scalars.bind(in.operand());
    List<Scalar> rest = scalars.bind(in.values());
    BitSet inputs = scalars.scope().level().inputs;
    Map<Boolean, List<Scalar>> byColumns =
        rest.stream()
            .collect(Collectors.partitioningBy(value -> Scalars.columns(value).intersects(inputs)));
    List<Scalar> fixed = requireNonNull(byColumns.get(false));
    List<Type<?>> types = Coercions.typesOf(Relation.concat(List.of(operand), fixed));
    Optional<Type<?>> element =
        Casts.commonType(types)
            .filter(type -> fixed.size() > 1 && type.hasArray() && !type.equals(RECORD))
            .filter(type -> types.stream().allMatch(one -> Casts.isImplicit(one, type)));
    var tests = new ArrayList<Scalar>();
    if (element.isPresent()) {
      List<Scalar> elements =
          Scalar.map(fixed, value -> scalars.coercions().implicit(value, element.get()));
      tests.add(
          anyElement(
              "=",
              false,
              operand,
              new Call(Forms.ARRAY, elements, element.get().array(), NO_MODIFIER)));
      rest = requireNonNull(byColumns.get(true));
    }
    for (Scalar value : rest) {
      // Binding the operand again gives each subquery in it its own columns.
      Scalar left = tests.isEmpty() ? operand : scalars.bind(in.operand());
      tests.add(
          isConstructor(left) && isConstructor(value)
              ? pairwise("=", left.operands(), value.operands())
              : scalars.operator("=", List.of(left, value)));
    }
    return Scalars.or(tests);
  }

  private static boolean isConstructor(Scalar value) {
    return value instanceof Call call && call.is(Forms.ROW);
  }

  Scalar quantified(Expr.Quantified quantified) {
    if (!(quantified.set() instanceof Expr.Subquery query) || !query.keyword().isEmpty()) {
      return anyElement(
          quantified.operator(),
          quantified.isAll(),
          scalars.bind(quantified.operand()),
          scalars.bind(quantified.set()));
    }
    Relation rows = scalars.compared(query);
    Scalar test = withColumns(quantified.operator(), quantified.operand(), rows);
    Scalar any =
        new Scalar.Subquery(
            Scalar.Subquery.Use.ANY, rows, quantified.isAll() ? Scalars.not(test) : test, BOOL);
    return quantified.isAll() ? Scalars.not(any) : any;
  }

  private Scalar anyElement(String name, boolean isAll, Scalar operand, Scalar array) {
    Type<?> element = array.type().base() instanceof ArrayType type ? type.element() : UNKNOWN;
    if (element.equals(UNKNOWN) && !array.type().equals(UNKNOWN)) {
      throw SqlState.WRONG_OBJECT_TYPE.error("op ANY/ALL (array) requires array on right side");
    }
    // A NULL stands for the elements, to learn the type that the operator needs.
    Call test = scalars.operator(name, List.of(operand, new Constant(element, null)));
    if (!test.type().equals(BOOL)) {
      throw SqlState.WRONG_OBJECT_TYPE.error(
          "op ANY/ALL (array) requires operator to yield boolean");
    }
    Type<?> needed = test.arguments().getLast().type();
    Scalar converted =
        needed.equals(element.base()) && !element.equals(UNKNOWN)
            ? Coercions.toBase(array)
            : scalars.coercions().implicit(array, needed.array());
    Scalar left = test.arguments().getFirst();
    Scalar right = Scalars.collatedLike(converted, test.arguments().getLast());
    return new Scalar.AnyElement(
        isAll,
        left,
        converted,
        Constructors.overLocals(new Call(test.function(), BOOL, left, right)));
  }
}
