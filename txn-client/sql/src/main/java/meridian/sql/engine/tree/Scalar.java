package meridian.sql.engine.tree;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// An expression that has one value for each row. Two expressions are equal if they compute the
/// same thing in the same way.
public sealed interface Scalar {
  Type<?> type();

  /// The modifier that all values are known to obey.
  default int modifier() {
    return NO_MODIFIER;
  }

  /// A value. One of type `unknown` is the text of a literal.
  record Constant(Type<?> type, int modifier, @Nullable Object value) implements Scalar {
    public static final Constant TRUE = new Constant(BOOL, true);
    public static final Constant FALSE = new Constant(BOOL, false);

    public Constant(Type<?> type, @Nullable Object value) {
      this(type, NO_MODIFIER, value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Constant that
          && type.equals(that.type)
          && modifier == that.modifier
          && Objects.deepEquals(value, that.value);
    }

    @Override
    public int hashCode() {
      return Arrays.deepHashCode(new @Nullable Object[] {type, value});
    }
  }

  /// A column of the operator's input, or else of the current row of an enclosing query.
  record Column(int id, Type<?> type, int modifier, Collation collation) implements Scalar {
    public Column(int id, Type<?> type, int modifier) {
      this(id, type, modifier, Collation.of(type));
    }

    public Column(int id, Field field) {
      this(id, field.type(), field.modifier(), field.collation());
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Column that
          && id == that.id
          && type.equals(that.type)
          && modifier == that.modifier;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  /// A parameter of the statement, numbered from 1.
  record Parameter(int number, Type<?> type, Collation collation) implements Scalar {
    public Parameter(int number, Type<?> type) {
      this(number, type, Collation.of(type));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Parameter that && number == that.number && type.equals(that.type);
    }

    @Override
    public int hashCode() {
      return number;
    }
  }

  /// A function, an operator, a cast or one of the [Forms].
  record Call(Overload function, List<Scalar> arguments, Type<?> type, int modifier)
      implements Scalar {
    public Call(Overload function, Type<?> type, Scalar... arguments) {
      this(function, List.of(arguments), type, NO_MODIFIER);
    }

    // The generated methods would take far more stack for each level of a deep expression.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Call that
          && is(that.function)
          && type.equals(that.type)
          && modifier == that.modifier
          && arguments.equals(that.arguments);
    }

    @Override
    public int hashCode() {
      return 31 * function.name().hashCode() + arguments.hashCode();
    }

    public boolean is(Overload other) {
      return function.body().equals(other.body()) && function.equals(other);
    }

    public boolean isOperator(String name) {
      return function.kind() == Overload.Kind.OPERATOR && function.name().equals(name);
    }
  }

  /// AND or OR, which stops at the first operand that decides.
  record Logical(boolean isAnd, List<Scalar> operands) implements Scalar {
    @Override
    public Type<?> type() {
      return BOOL;
    }
  }

  /// The result for the first true condition. A last, extra result is the ELSE.
  record Case(List<Scalar> conditions, List<Scalar> results, Type<?> type, int modifier)
      implements Scalar {}

  /// The first operand that is not NULL.
  record Coalesce(List<Scalar> operands, Type<?> type, int modifier) implements Scalar {}

  /// A value that the nearest enclosing [Let], [EachElement] or [AnyElement] supplies to its body.
  record Local(int index, Type<?> type, int modifier, Collation collation) implements Scalar {
    public Local(int index, Type<?> type, int modifier) {
      this(index, type, modifier, Collation.of(type));
    }

    public Local(int index, Scalar value) {
      this(index, value.type(), value.modifier(), Derivation.of(value).collation());
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Local that
          && index == that.index
          && type.equals(that.type)
          && modifier == that.modifier
          && collation == that.collation;
    }

    // The hash code of an enum would differ between runs.
    @Override
    public int hashCode() {
      return index;
    }
  }

  /// Evaluates some values once, for a body that can use each of them several times.
  record Let(List<Scalar> values, Scalar body) implements Scalar {
    @Override
    public Type<?> type() {
      return body.type();
    }

    @Override
    public int modifier() {
      return body.modifier();
    }
  }

  /// Converts an array. The body computes an element from local 0.
  record EachElement(Scalar array, Scalar body, Type<?> type) implements Scalar {
    @Override
    public int modifier() {
      return body.modifier();
    }
  }

  /// `operand op ANY (array)` or `ALL`. The body tests the operand, local 0, with local 1.
  record AnyElement(boolean isAll, Scalar operand, Scalar array, Scalar body) implements Scalar {
    @Override
    public Type<?> type() {
      return BOOL;
    }
  }

  /// A query within an expression. `value` is evaluated for its rows, and can also read the columns
  /// of the enclosing query.
  record Subquery(Use use, Relation rows, Scalar value, Type<?> type) implements Scalar {
    /// How the values for the rows become one.
    public enum Use {
      /// The only value, or NULL if there is no row.
      SINGLE,
      ARRAY,
      /// The OR of the values. EXISTS is this with the value TRUE.
      ANY
    }

    @Override
    public int modifier() {
      return value.modifier();
    }
  }

  /// Returns this node with each direct operand changed, from left to right. The rows of a subquery
  /// are not an operand.
  default Scalar map(UnaryOperator<Scalar> change) {
    return switch (this) {
      case Constant _, Column _, Parameter _, Local _ -> this;
      case Call(var function, var arguments, var type, int modifier) ->
          new Call(function, map(arguments, change), type, modifier);
      case Logical(boolean isAnd, var operands) -> new Logical(isAnd, map(operands, change));
      case Case(var conditions, var results, var type, int modifier) ->
          new Case(map(conditions, change), map(results, change), type, modifier);
      case Coalesce(var operands, var type, int modifier) ->
          new Coalesce(map(operands, change), type, modifier);
      case Let(var values, var body) -> new Let(map(values, change), change.apply(body));
      case EachElement(var array, var body, var type) ->
          new EachElement(change.apply(array), change.apply(body), type);
      case AnyElement(boolean isAll, var operand, var array, var body) ->
          new AnyElement(isAll, change.apply(operand), change.apply(array), change.apply(body));
      case Subquery(var use, var rows, var value, var type) ->
          new Subquery(use, rows, change.apply(value), type);
    };
  }

  static List<Scalar> map(List<? extends Scalar> scalars, UnaryOperator<Scalar> change) {
    Scalar[] changed = new Scalar[scalars.size()];
    for (int i = 0; i < changed.length; i++) {
      changed[i] = change.apply(scalars.get(i));
    }
    return List.of(changed);
  }

  default List<Scalar> operands() {
    return switch (this) {
      case Constant _, Column _, Parameter _, Local _ -> List.of();
      case Call call -> call.arguments();
      case Logical(_, var operands) -> operands;
      case Coalesce(var operands, _, _) -> operands;
      case Case choice ->
          Stream.concat(choice.conditions().stream(), choice.results().stream()).toList();
      case Let let -> Stream.concat(let.values().stream(), Stream.of(let.body())).toList();
      case EachElement each -> List.of(each.array(), each.body());
      case AnyElement any -> List.of(any.operand(), any.array(), any.body());
      case Subquery subquery -> List.of(subquery.value());
    };
  }

  /// Whether this node or any operand, at any depth, passes a test.
  default boolean contains(Predicate<Scalar> test) {
    if (test.test(this)) {
      return true;
    }
    for (Scalar operand : operands()) {
      if (operand.contains(test)) {
        return true;
      }
    }
    return false;
  }
}
