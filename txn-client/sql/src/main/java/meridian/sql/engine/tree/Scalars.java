package meridian.sql.engine.tree;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalar.Logical;
import meridian.sql.engine.tree.Scalar.Subquery;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.Type;

/// Builds and inspects expressions.
public final class Scalars {
  /// The names of the functions that read or change a sequence.
  private static final Set<String> ON_SEQUENCES = Set.of("nextval", "currval", "lastval", "setval");

  private Scalars() {}

  public static Scalar not(Scalar condition) {
    return new Call(Forms.NOT, BOOL, condition);
  }

  public static Scalar isNull(Scalar value) {
    return new Call(Forms.IS_NULL, BOOL, value);
  }

  public static Scalar integer(int n) {
    return new Scalar.Constant(INT4, n);
  }

  public static Scalar and(List<Scalar> conditions) {
    return logical(true, conditions);
  }

  public static Scalar or(List<Scalar> conditions) {
    return logical(false, conditions);
  }

  public static Scalar logical(boolean isAnd, List<Scalar> operands) {
    return switch (operands.size()) {
      case 0 -> isAnd ? Scalar.Constant.TRUE : Scalar.Constant.FALSE;
      case 1 -> operands.getFirst();
      default -> new Logical(isAnd, List.copyOf(operands));
    };
  }

  /// Returns the conditions whose AND is `condition`.
  public static List<Scalar> conjuncts(Scalar condition) {
    if (condition instanceof Logical logical && logical.isAnd()) {
      return logical.operands().stream().flatMap(operand -> conjuncts(operand).stream()).toList();
    }
    return condition.equals(Scalar.Constant.TRUE) ? List.of() : List.of(condition);
  }

  /// Returns the operand of any conversions that do not change a value.
  public static Scalar unlabeled(Scalar scalar) {
    return scalar instanceof Call call && call.function().body() instanceof Body.Same
        ? unlabeled(call.arguments().getFirst())
        : scalar;
  }

  /// Returns the numbers of the columns that an expression needs from its surroundings.
  public static BitSet columns(Scalar scalar) {
    var found = new BitSet();
    addColumns(scalar, found);
    return found;
  }

  static void addColumns(Scalar scalar, BitSet found) {
    switch (scalar) {
      case Column column -> found.set(column.id());
      case Subquery subquery -> {
        BitSet needed = columns(subquery.value());
        needed.andNot(ids(subquery.rows().columns()));
        found.or(needed);
        found.or(subquery.rows().outerColumns());
      }
      default -> {
        for (Scalar operand : scalar.operands()) {
          addColumns(operand, found);
        }
      }
    }
  }

  /// Whether an expression needs no columns other than these.
  public static boolean isWithin(Scalar scalar, BitSet columns) {
    BitSet needed = columns(scalar);
    needed.andNot(columns);
    return needed.isEmpty();
  }

  public static BitSet ids(List<Column> columns) {
    var ids = new BitSet();
    columns.forEach(column -> ids.set(column.id()));
    return ids;
  }

  /// Whether two evaluations for the same row can differ, or have effects.
  public static boolean isVolatile(Scalar scalar) {
    return scalar.contains(
        part ->
            switch (part) {
              case Call call -> call.function().volatility() == Overload.Volatility.VOLATILE;
              case Subquery subquery -> subquery.rows().isVolatile();
              default -> false;
            });
  }

  /// Whether it may draw from a sequence, or show what has been drawn. A user's function can do
  /// that even if it is declared STABLE.
  public static boolean mayUseSequences(Scalar scalar) {
    return scalar.contains(
        part ->
            switch (part) {
              case Call(var function, _, _, _) when function.body() instanceof Body.UserDefined ->
                  function.volatility() != Overload.Volatility.IMMUTABLE;
              case Call call -> ON_SEQUENCES.contains(call.function().name());
              case Subquery subquery -> subquery.rows().mayUseSequences();
              default -> false;
            });
  }

  static boolean isVolatileRoutine(Scalar scalar) {
    return scalar instanceof Call(var function, _, _, _)
        && function.body() instanceof Body.UserDefined
        && function.volatility() == Overload.Volatility.VOLATILE;
  }

  public static boolean hasSubquery(Scalar scalar) {
    return scalar.contains(Subquery.class::isInstance);
  }

  public static boolean returnsSet(Scalar scalar) {
    return scalar instanceof Call call && call.function().body() instanceof Body.SetReturning;
  }

  /// Replaces columns, except in the rows of subqueries.
  public static Scalar replace(Scalar scalar, Map<Column, Scalar> values) {
    return scalar instanceof Column column
        ? collatedLike(column, values.getOrDefault(column, column))
        : scalar.map(part -> replace(part, values));
  }

  /// Rewrites the rows of the outermost subqueries in an expression.
  public static Scalar mapSubqueries(Scalar scalar, UnaryOperator<Relation> change) {
    Scalar mapped = scalar.map(part -> mapSubqueries(part, change));
    return mapped instanceof Subquery(var use, var rows, var value, var type)
        ? new Subquery(use, change.apply(rows), value, type)
        : mapped;
  }

  public static boolean isCollatable(Scalar scalar) {
    return elementType(scalar).category() == Category.STRING;
  }

  /// Gives a value the collation of another, which it replaces.
  public static Scalar collatedLike(Scalar original, Scalar value) {
    Collation wanted = Derivation.of(original).collation();
    return wanted == Derivation.of(value).collation() ? value : collated(value, wanted);
  }

  public static Scalar collated(Scalar text, Collation collation) {
    return new Call(Forms.collate(collation), List.of(text), text.type(), text.modifier());
  }

  private static Type<?> elementType(Scalar scalar) {
    return scalar.type().base() instanceof ArrayType array ? array.element() : scalar.type();
  }
}
