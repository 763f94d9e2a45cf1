package meridian.sql.engine.plan;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.SearchedValues;
import meridian.sql.engine.types.TextType;
import meridian.sql.engine.types.Type;

/// A condition that compares a key, such as a column of a scan, with a value that is known before
/// the scan.
record Restriction(Scalar key, Test test, Scalar value) {
  /// How the key relates to the value.
  enum Test {
    EQUAL,
    NULL,
    ANY,
    LESS,
    AT_MOST,
    GREATER,
    AT_LEAST,
    LIKE
  }

  private static final Map<String, Test> COMPARISONS =
      Map.of(
          "=",
          Test.EQUAL,
          "<",
          Test.LESS,
          "<=",
          Test.AT_MOST,
          ">",
          Test.GREATER,
          ">=",
          Test.AT_LEAST);

  /// Returns restrictions that hold wherever the conditions do.
  static List<Restriction> of(Scan scan, List<Scalar> conditions) {
    BitSet own = Scalars.ids(scan.columns());
    return conditions.stream()
        .flatMap(Restriction::candidates)
        .filter(one -> Scalars.columns(one.key).intersects(own) && isKnownBefore(one.value, own))
        .toList();
  }

  /// Returns the narrowest search of some keys that the restrictions allow.
  static Access.Search search(List<Scalar> keys, List<Restriction> restrictions) {
    var prefix = new ArrayList<Access.Key>();
    for (Scalar key : keys) {
      List<Restriction> own = restrictions.stream().filter(one -> one.key.equals(key)).toList();
      Optional<Access.Key> fixed =
          first(own, Test.EQUAL, value -> new Access.Key(value, Access.Key.Kind.EQUAL))
              .or(() -> first(own, Test.NULL, value -> new Access.Key(value, Access.Key.Kind.NULL)))
              .or(() -> first(own, Test.ANY, value -> new Access.Key(value, Access.Key.Kind.ANY)));
      if (fixed.isEmpty()) {
        List<Restriction> bounds = key.type().base().hasOrderedKeys() ? own : List.of();
        return new Access.Search(
            prefix, end(bounds, Test.GREATER, Test.AT_LEAST), end(bounds, Test.LESS, Test.AT_MOST));
      }
      prefix.add(fixed.get());
    }
    return new Access.Search(prefix, Optional.empty(), Optional.empty());
  }

  private static Optional<Access.End> end(List<Restriction> all, Test exclusive, Test inclusive) {
    return first(all, exclusive, value -> new Access.End(value, Access.End.Kind.EXCLUSIVE))
        .or(() -> first(all, inclusive, value -> new Access.End(value, Access.End.Kind.INCLUSIVE)))
        .or(() -> first(all, Test.LIKE, value -> new Access.End(value, Access.End.Kind.PATTERN)));
  }

  private static <T> Optional<T> first(List<Restriction> all, Test test, Function<Scalar, T> use) {
    return all.stream()
        .filter(one -> one.test == test)
        .findFirst()
        .map(one -> use.apply(one.value));
  }

  private static Stream<Restriction> candidates(Scalar condition) {
    return switch (condition) {
      case Column flag -> Stream.of(new Restriction(flag, Test.EQUAL, Constant.TRUE));
      case Call not when not.is(Forms.NOT) && not.arguments().getFirst() instanceof Column flag ->
          Stream.of(new Restriction(flag, Test.EQUAL, Constant.FALSE));
      case Call test when test.is(Forms.IS_NULL) -> {
        Scalar key = Scalars.unlabeled(test.arguments().getFirst());
        yield Stream.of(new Restriction(key, Test.NULL, new Constant(key.type(), null)));
      }
      case Call like when like.isOperator("~~") && hasStart(like.arguments().getLast()) ->
          compared(like.arguments().getFirst(), Test.LIKE, like.arguments().getLast());
      case Call call when isComparison(call) -> bothWays(call, testOf(call));
      case Scalar.AnyElement(boolean isAll, var operand, var array, Call test)
          when !isAll && test.isOperator("=") ->
          test.arguments().stream().allMatch(side -> ordersAlike(operand, side.type()))
              ? Stream.of(new Restriction(Scalars.unlabeled(operand), Test.ANY, array))
              : Stream.empty();
      case Scalar.Case choice -> ofFirstField(choice, List.of());
      case Scalar.Let(var values, Scalar.Case choice) -> ofFirstField(choice, values);
      default -> Stream.empty();
    };
  }

  /// The comparison `(a, b) > (x, y)` is a CASE on `a = x`, and implies `a >= x`.
  private static Stream<Restriction> ofFirstField(Scalar.Case choice, List<Scalar> locals) {
    if (choice.conditions().size() != 1
        || !(choice.conditions().getFirst() instanceof Call equal && equal.isOperator("="))
        || !(choice.results().getLast() instanceof Call decision && isComparison(decision))
        || !decision.arguments().equals(equal.arguments())) {
      return Stream.empty();
    }
    var plain =
        (Call)
            decision.map(
                side -> side instanceof Scalar.Local(int i, _, _, _) ? locals.get(i) : side);
    return plain.contains(Scalar.Local.class::isInstance)
        ? Stream.empty()
        : bothWays(plain, inclusive(testOf(decision)));
  }

  private static Stream<Restriction> bothWays(Call call, Test test) {
    Scalar left = call.arguments().getFirst();
    Scalar right = call.arguments().getLast();
    return Stream.concat(compared(left, test, right), compared(right, mirrored(test), left));
  }

  private static Stream<Restriction> compared(Scalar side, Test test, Scalar value) {
    Scalar key = Scalars.unlabeled(side);
    if (ordersAlike(side, value.type())) {
      return Stream.of(new Restriction(key, test, value));
    }
    if (!SearchedValues.areTimes(key.type().base(), value.type().base())) {
      return Stream.empty();
    }
    return (test == Test.EQUAL ? Stream.of(Test.AT_LEAST, Test.AT_MOST) : Stream.of(test))
        .map(one -> new Restriction(key, one, value));
  }

  private static boolean ordersAlike(Scalar side, Type<?> value) {
    Type<?> key = Scalars.unlabeled(side).type().base();
    return SearchedValues.orderAlike(key, side.type().base())
        && SearchedValues.orderAlike(key, value.base());
  }

  private static boolean hasStart(Scalar pattern) {
    return pattern.type().base() instanceof TextType
        && !(pattern instanceof Constant(_, _, String text)
            && SearchedValues.startOfPattern(text).isEmpty());
  }

  private static boolean isComparison(Call call) {
    return call.function().kind() == Overload.Kind.OPERATOR
        && COMPARISONS.containsKey(call.function().name());
  }

  private static Test testOf(Call comparison) {
    return requireNonNull(COMPARISONS.get(comparison.function().name()));
  }

  private static Test inclusive(Test test) {
    return test == Test.LESS ? Test.AT_MOST : test == Test.GREATER ? Test.AT_LEAST : test;
  }

  private static Test mirrored(Test test) {
    return switch (test) {
      case LESS -> Test.GREATER;
      case AT_MOST -> Test.AT_LEAST;
      case GREATER -> Test.LESS;
      case AT_LEAST -> Test.AT_MOST;
      case EQUAL, NULL, ANY, LIKE -> test;
    };
  }

  static boolean isKnownBefore(Scalar value, BitSet scanned) {
    return !Scalars.columns(value).intersects(scanned)
        && !Scalars.isVolatile(value)
        && !value.contains(
            part -> part instanceof Scalar.Subquery query && hasSubquery(query.rows()));
  }

  /// A key repeats its expression, so subqueries within subqueries would double at each level.
  private static boolean hasSubquery(Relation relation) {
    boolean[] found = {false};
    relation.forEach(
        input -> found[0] |= hasSubquery(input), scalar -> found[0] |= Scalars.hasSubquery(scalar));
    return found[0];
  }
}
