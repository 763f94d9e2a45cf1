package meridian.sql.engine.eval;

import static meridian.sql.engine.time.IntervalType.INTERVAL;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.TextType.NAME;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Derivation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalar.Local;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.Context;

/// Computes the parts of an expression that are the same in every run.
///
/// It folds what PostgreSQL folds, in the same order. An error in such a part, as in `1/0`,
/// therefore fails the same statements, whether or not any row reaches it.
public final class Folder {
  private final Context context;

  /// The values of the locals in scope, as far as they are known.
  private List<Scalar> locals = List.of();

  public Folder(Context context) {
    this.context = context;
  }

  /// Folds an expression, but not the rows of its subqueries.
  public Scalar fold(Scalar scalar) {
    return switch (scalar) {
      case Constant _, Scalar.Column _, Scalar.Parameter _ -> scalar;
      case Local local -> local.index() < locals.size() ? locals.get(local.index()) : local;
      case Scalar.Call call -> call(withoutUnusedLengths((Scalar.Call) call.map(this::fold)));
      case Scalar.Logical logical -> logical(logical);
      case Scalar.Case choice -> choice(choice);
      case Scalar.Coalesce coalesce -> coalesce(coalesce);
      case Scalar.Let let -> let(let);
      case Scalar.EachElement(var array, var body, var type) ->
          loop(new Scalar.EachElement(fold(array), within(List.of(), body), type));
      case Scalar.AnyElement(boolean isAll, var operand, var array, var body) ->
          loop(new Scalar.AnyElement(isAll, fold(operand), fold(array), body));
      case Scalar.Subquery subquery -> subquery.map(this::fold);
    };
  }

  private Scalar call(Scalar.Call call) {
    if (Scalars.returnsSet(call)) {
      return call;
    }
    if (call.function().isStrict()
        && !ScalarCompiler.isSubscript(call)
        && call.arguments().stream().anyMatch(Folder::isNull)) {
      return new Constant(call.type(), call.modifier(), null);
    }
    if (call.is(Forms.NOT)
        && call.arguments().getFirst() instanceof Scalar.Call inner
        && inner.is(Forms.NOT)) {
      return inner.arguments().getFirst();
    }
    if (!call.arguments().isEmpty()
        && call.arguments().getFirst() instanceof Scalar.Call row
        && row.is(Forms.ROW)) {
      if (call.is(Forms.FIELD)
          && call.arguments().getLast() instanceof Constant(_, _, Integer index)) {
        return row.arguments().get(index);
      }
      if (call.is(Forms.ROW_IS_NULL) || call.is(Forms.ROW_IS_NOT_NULL)) {
        UnaryOperator<Scalar> sign =
            call.is(Forms.ROW_IS_NULL) ? UnaryOperator.identity() : Scalars::not;
        return within(
            List.of(),
            new Scalar.Logical(
                true, Scalar.map(row.arguments(), one -> sign.apply(Scalars.isNull(one)))));
      }
    }
    if (!isImmutable(call) || !call.arguments().stream().allMatch(Folder::isConstant)) {
      return call;
    }
    // A constant of type `name` would have the collation C, which the call may lack.
    boolean losesCollation = call.type().equals(NAME) && !Derivation.of(call).isAsciiOnly();
    return Forms.collationOf(call.function()).isPresent() || losesCollation
        ? call
        : keepingCollation(call, evaluated(call));
  }

  /// PostgreSQL's OVERLAPS ends a period at `start + length`, which a NULL start folds to NULL.
  private static Scalar.Call withoutUnusedLengths(Scalar.Call call) {
    if (!call.function().name().equals("overlaps")
        || call.function().body() instanceof Body.UserDefined) {
      return call;
    }
    var bounds = new ArrayList<>(call.arguments());
    for (int end = 1; end < bounds.size(); end += 2) {
      if (isNull(bounds.get(end - 1)) && bounds.get(end).type().equals(INTERVAL)) {
        bounds.set(end, new Constant(INTERVAL, null));
      }
    }
    return new Scalar.Call(call.function(), bounds, call.type(), call.modifier());
  }

  /// A constant has no operands from which to inherit a collation, so it needs a mark.
  private static Scalar keepingCollation(Scalar original, Constant value) {
    return value.value() == null ? value : Scalars.collatedLike(original, value);
  }

  private Scalar logical(Scalar.Logical logical) {
    var rest = new ArrayList<Scalar>();
    boolean hasNull = false;
    for (Scalar operand : logical.operands()) {
      switch (fold(operand)) {
        case Constant(_, _, Boolean value) when value != logical.isAnd() -> {
          return new Constant(BOOL, value);
        }
        case Constant constant -> hasNull |= constant.value() == null;
        case Scalar.Logical inner when inner.isAnd() == logical.isAnd() ->
            rest.addAll(inner.operands());
        case Scalar other -> rest.add(other);
      }
    }
    if (hasNull) {
      rest.add(new Constant(BOOL, null));
    }
    return Scalars.logical(logical.isAnd(), rest);
  }

  private Scalar choice(Scalar.Case choice) {
    var conditions = new ArrayList<Scalar>();
    var results = new ArrayList<Scalar>();
    int last = 0;
    for (; last < choice.conditions().size(); last++) {
      Scalar condition = fold(choice.conditions().get(last));
      if (!(condition instanceof Constant constant)) {
        conditions.add(condition);
        results.add(fold(choice.results().get(last)));
      } else if (Boolean.TRUE.equals(constant.value())) {
        break;
      }
    }
    results.add(fold(choice.results().get(last)));
    return conditions.isEmpty()
        ? results.getFirst()
        : new Scalar.Case(conditions, results, choice.type(), choice.modifier());
  }

  private Scalar coalesce(Scalar.Coalesce coalesce) {
    var rest = new ArrayList<Scalar>();
    for (Scalar operand : coalesce.operands()) {
      Scalar folded = fold(operand);
      if (!isNull(folded)) {
        rest.add(folded);
        if (isConstant(folded)) {
          break;
        }
      }
    }
    return switch (rest.size()) {
      case 0 -> new Constant(coalesce.type(), coalesce.modifier(), null);
      case 1 -> rest.getFirst();
      default -> new Scalar.Coalesce(rest, coalesce.type(), coalesce.modifier());
    };
  }

  private Scalar let(Scalar.Let let) {
    List<Scalar> values = Scalar.map(let.values(), this::fold);
    var known = new ArrayList<Scalar>();
    values.forEach(value -> known.add(isFree(value) ? value : new Local(known.size(), value)));
    Scalar body = within(known, let.body());
    return values.stream().allMatch(Folder::isFree) || !usesLocals(body)
        ? body
        : new Scalar.Let(values, body);
  }

  /// Whether an expression needs the locals of its scope. An inner body has only its own.
  private static boolean usesLocals(Scalar scalar) {
    List<Scalar> operands = scalar instanceof Scalar.Let let ? let.values() : scalar.operands();
    return scalar instanceof Local || operands.stream().anyMatch(Folder::usesLocals);
  }

  private Scalar within(List<Scalar> values, Scalar body) {
    List<Scalar> outer = locals;
    locals = values;
    Scalar folded = fold(body);
    locals = outer;
    return folded;
  }

  /// Folds a loop over an array, whose last operand is its body.
  private Scalar loop(Scalar loop) {
    List<Scalar> operands = loop.operands();
    return operands.subList(0, operands.size() - 1).stream().allMatch(Folder::isConstant)
            && !operands
                .getLast()
                .contains(part -> part instanceof Scalar.Call call && !isImmutable(call))
        ? keepingCollation(loop, evaluated(loop))
        : loop;
  }

  private Constant evaluated(Scalar scalar) {
    var slots = new Slots();
    Evaluator compiled =
        new ScalarCompiler(slots, ScalarCompiler.Subqueries.NONE, List.of()).compile(scalar);
    Object value =
        compiled.evaluate(Frame.NO_ROW, slots.newFrame(context, List.of(), new Memory(0)));
    return new Constant(scalar.type(), scalar.modifier(), value);
  }

  /// A user's function is not called, because a statement is planned outside any transaction.
  private static boolean isImmutable(Scalar.Call call) {
    return call.function().volatility() == Overload.Volatility.IMMUTABLE
        && !(call.function().body() instanceof Body.UserDefined);
  }

  private static boolean isConstant(Scalar scalar) {
    return Scalars.unlabeled(scalar) instanceof Constant;
  }

  private static boolean isNull(Scalar scalar) {
    return scalar instanceof Constant constant && constant.value() == null;
  }

  /// Whether repeating an expression costs nothing.
  private static boolean isFree(Scalar scalar) {
    Scalar plain = Scalars.unlabeled(scalar);
    return plain instanceof Constant
        || plain instanceof Scalar.Column
        || plain instanceof Scalar.Parameter;
  }
}
