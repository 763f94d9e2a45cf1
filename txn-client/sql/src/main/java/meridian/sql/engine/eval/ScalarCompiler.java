package meridian.sql.engine.eval;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.CallSite;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Derivation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.AnyElement;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Members;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Compiles expressions over the rows of one operator's input.
public final class ScalarCompiler {
  /// From this length on, a list after IN becomes a hash table.
  private static final int HASHED_LIST_MIN = 8;

  /// Compiles the subqueries in expressions, which takes an executor.
  public interface Subqueries {
    Subqueries NONE =
        (_, _) -> {
          throw new IllegalArgumentException("an expression that is not in a query has a subquery");
        };

    Evaluator compile(Scalar.Subquery subquery, List<Column> input);
  }

  private final Slots slots;
  private final Subqueries subqueries;
  private final List<Column> input;
  private final Map<Integer, Integer> positions = new HashMap<>();

  /// The slot of local 0.
  private int locals = -1;

  public ScalarCompiler(Slots slots, Subqueries subqueries, List<Column> input) {
    this.slots = slots;
    this.subqueries = subqueries;
    this.input = input;
    for (int i = 0; i < input.size(); i++) {
      positions.put(input.get(i).id(), i);
    }
  }

  public Evaluator[] compile(List<? extends Scalar> scalars) {
    Evaluator[] compiled = new Evaluator[scalars.size()];
    for (int i = 0; i < compiled.length; i++) {
      compiled[i] = compile(scalars.get(i));
    }
    return compiled;
  }

  public Evaluator compile(Scalar scalar) {
    return switch (scalar) {
      case Constant(_, _, var value) -> (_, _) -> value;
      case Column column when positions.containsKey(column.id()) -> {
        int position = requireNonNull(positions.get(column.id()));
        yield (row, _) -> row[position];
      }
      case Column outer -> slot(slots.ofColumn(outer.id()));
      case Scalar.Local local -> slot(locals + local.index());
      case Scalar.Parameter(int number, _, _) -> (_, frame) -> frame.parameters().get(number - 1);
      case Scalar.Call call -> call(call);
      case Scalar.Logical logical -> logical(logical.isAnd(), compile(logical.operands()));
      case Scalar.Case choice -> choice(compile(choice.conditions()), compile(choice.results()));
      case Scalar.Coalesce coalesce -> coalesce(compile(coalesce.operands()));
      case Scalar.Let let -> let(let);
      case Scalar.EachElement each -> eachElement(each);
      case AnyElement any ->
          isHashable(any)
              ? hashedList(any)
              : anyElement(any, compile(any.operand()), compile(any.array()));
      case Scalar.Subquery subquery -> subqueries.compile(subquery, input);
    };
  }

  public static CallSite siteOf(Scalar.Call call) {
    return new CallSite(
        call.arguments().stream().<Type<?>>map(Scalar::type).toList(),
        call.type(),
        Derivation.ofAll(call.arguments()).isAsciiOnly());
  }

  private static Evaluator slot(int slot) {
    return (_, frame) -> frame.slots()[slot];
  }

  @SuppressWarnings("unchecked")
  private Evaluator call(Scalar.Call call) {
    Evaluator[] arguments = compile(call.arguments());
    if (call.is(Forms.IS_NULL)) {
      Evaluator operand = arguments[0];
      return (row, frame) -> operand.evaluate(row, frame) == null;
    }
    if (isSubscript(call)) {
      return subscript(call, arguments);
    }
    if (call.is(Forms.GREATEST) || call.is(Forms.LEAST)) {
      Members.checkComparable(call.type()); // PostgreSQL fails even if no row reaches the call.
    }
    return switch (call.function().body()) {
      case Body.Same _ -> arguments[0];
      case Body.Unary<?, ?> body -> unary((Body.Unary<Object, ?>) body, arguments[0]);
      case Body.Binary<?, ?, ?> body
          when call.arguments().get(1) instanceof Constant(_, _, var b) && b != null ->
          withConstant((Body.Binary<Object, Object, ?>) body, arguments[0], b);
      case Body.Binary<?, ?, ?> body ->
          binary((Body.Binary<Object, Object, ?>) body, arguments[0], arguments[1]);
      case Body.General<?> body ->
          general(body, siteOf(call), call.function().isStrict(), arguments);
      case Body.SetReturning<?> _,
          Body.Aggregate<?> _,
          Body.Window<?> _,
          Body.Inline _,
          Body.Missing _ ->
          throw new IllegalArgumentException(call.function() + " is not a scalar function");
    };
  }

  static boolean isSubscript(Scalar.Call call) {
    return call.is(Forms.ELEMENT) || call.is(Forms.SLICE);
  }

  /// Unlike the arguments of a function, the subscripts of a NULL array are not evaluated.
  private Evaluator subscript(Scalar.Call call, Evaluator[] arguments) {
    Evaluator array = arguments[0];
    int slot = slots.reserve(1);
    arguments[0] = slot(slot);
    Evaluator part =
        general((Body.General<?>) call.function().body(), siteOf(call), true, arguments);
    return (row, frame) -> {
      frame.slots()[slot] = array.evaluate(row, frame);
      return frame.slots()[slot] == null ? null : part.evaluate(row, frame);
    };
  }

  private static Evaluator unary(Body.Unary<Object, ?> body, Evaluator operand) {
    return (row, frame) -> {
      Object a = operand.evaluate(row, frame);
      return a == null ? null : body.apply(a);
    };
  }

  private static Evaluator withConstant(
      Body.Binary<Object, Object, ?> body, Evaluator left, Object b) {
    return (row, frame) -> {
      Object a = left.evaluate(row, frame);
      return a == null ? null : body.apply(a, b);
    };
  }

  private static Evaluator binary(
      Body.Binary<Object, Object, ?> body, Evaluator left, Evaluator right) {
    return (row, frame) -> {
      Object a = left.evaluate(row, frame);
      Object b = right.evaluate(row, frame);
      return a == null || b == null ? null : body.apply(a, b);
    };
  }

  private static Evaluator general(
      Body.General<?> body, CallSite site, boolean isStrict, Evaluator[] arguments) {
    return (row, frame) -> {
      var call = new Call(site, frame.context(), Evaluator.all(arguments, row, frame));
      return isStrict && call.hasNull() ? null : body.apply(call);
    };
  }

  private static Evaluator logical(boolean isAnd, Evaluator[] operands) {
    return (row, frame) -> {
      boolean hasNull = false;
      for (Evaluator operand : operands) {
        if (!(operand.evaluate(row, frame) instanceof Boolean value)) {
          hasNull = true;
        } else if (value != isAnd) {
          return value;
        }
      }
      return hasNull ? null : isAnd;
    };
  }

  private static Evaluator choice(Evaluator[] conditions, Evaluator[] results) {
    return (row, frame) -> {
      int i = 0;
      while (i < conditions.length && !conditions[i].holds(row, frame)) {
        i++;
      }
      return results[i].evaluate(row, frame);
    };
  }

  private static Evaluator coalesce(Evaluator[] operands) {
    return (row, frame) -> {
      Object value = null;
      for (int i = 0; value == null && i < operands.length; i++) {
        value = operands[i].evaluate(row, frame);
      }
      return value;
    };
  }

  /// Compiles a body whose locals are in the slots from `first` on.
  private Evaluator body(Scalar body, int first) {
    int outer = locals;
    locals = first;
    Evaluator compiled = compile(body);
    locals = outer;
    return compiled;
  }

  private Evaluator let(Scalar.Let let) {
    Evaluator[] values = compile(let.values());
    int first = slots.reserve(values.length);
    Evaluator body = body(let.body(), first);
    return (row, frame) -> {
      for (int i = 0; i < values.length; i++) {
        frame.slots()[first + i] = values[i].evaluate(row, frame);
      }
      return body.evaluate(row, frame);
    };
  }

  private Evaluator eachElement(Scalar.EachElement each) {
    Evaluator array = compile(each.array());
    int slot = slots.reserve(1);
    Evaluator body = body(each.body(), slot);
    return (row, frame) ->
        array.evaluate(row, frame) instanceof ArrayValue value
            ? value.map(
                element -> {
                  frame.slots()[slot] = element;
                  return body.evaluate(row, frame);
                })
            : null;
  }

  private Evaluator anyElement(AnyElement any, Evaluator operand, Evaluator array) {
    int first = slots.reserve(2);
    Evaluator test = body(any.body(), first);
    boolean isAll = any.isAll();
    return (row, frame) -> {
      frame.slots()[first] = operand.evaluate(row, frame);
      if (!(array.evaluate(row, frame) instanceof ArrayValue list)) {
        return null;
      }
      boolean hasNull = false;
      for (Object element : list.elements()) {
        frame.slots()[first + 1] = element;
        if (!(test.evaluate(row, frame) instanceof Boolean value)) {
          hasNull = true;
        } else if (value != isAll) {
          return value;
        }
      }
      return hasNull ? null : isAll;
    };
  }

  /// Whether an array probably stays the same for many rows, and its test is an equality.
  private boolean isHashable(AnyElement any) {
    boolean isFixed =
        switch (any.array()) {
          case Constant _, Scalar.Parameter _ -> true;
          case Column column -> !positions.containsKey(column.id());
          default -> false;
        };
    return isFixed && !any.isAll() && Equalities.keys(any.body()).isPresent();
  }

  /// The elements of an array.
  private record Hashed(ArrayValue list, Set<RowKey> keys, boolean hasNull) {}

  @SuppressWarnings("ReferenceEquality")
  private Evaluator hashedList(AnyElement any) {
    Evaluator operand = compile(any.operand());
    Evaluator array = compile(any.array());
    int first = slots.reserve(3);
    List<Scalar> sides = Equalities.keys(any.body()).orElseThrow();
    boolean isOperandFirst =
        sides
            .getFirst()
            .contains(part -> part instanceof Scalar.Local(int index, _, _, _) && index == 0);
    Evaluator probe = body(isOperandFirst ? sides.getFirst() : sides.getLast(), first);
    Evaluator element = body(isOperandFirst ? sides.getLast() : sides.getFirst(), first);
    Evaluator linear = anyElement(any, slot(first), array);
    List<Type<Object>> type = RowKey.typesOf(sides.subList(0, 1));
    return (row, frame) -> {
      Object value = operand.evaluate(row, frame);
      frame.slots()[first] = value;
      if (!(array.evaluate(row, frame) instanceof ArrayValue list)
          || list.size() < HASHED_LIST_MIN) {
        return linear.evaluate(row, frame);
      }
      if (!(frame.slots()[first + 2] instanceof Hashed known && known.list() == list)) {
        var keys = new HashSet<RowKey>();
        for (Object one : list.elements()) {
          frame.slots()[first + 1] = one;
          keys.add(new RowKey(type, new @Nullable Object[] {element.evaluate(row, frame)}));
        }
        frame.slots()[first + 2] = new Hashed(list, keys, keys.stream().anyMatch(RowKey::hasNull));
      }
      var hashed = (Hashed) requireNonNull(frame.slots()[first + 2]);
      if (value == null) {
        return null;
      }
      if (hashed
          .keys()
          .contains(new RowKey(type, new @Nullable Object[] {probe.evaluate(row, frame)}))) {
        return true;
      }
      return hashed.hasNull() ? null : false;
    };
  }
}
