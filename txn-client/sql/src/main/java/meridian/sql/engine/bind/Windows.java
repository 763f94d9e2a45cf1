package meridian.sql.engine.bind;

import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Order;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.WindowSpec;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.WindowFrame;
import meridian.sql.syntax.WindowFrame.Bound;
import meridian.sql.syntax.WindowFrame.Unit;

/// Binds the windows of one SELECT.
record Windows(Binder binder, Scope scope) {
  /// Adds a window of the WINDOW clause, which may build on an earlier one.
  void define(String name, Expr.Window window) {
    scope.level().namedWindows.put(name, completed(window));
  }

  WindowSpec bind(Expr.Window written) {
    Expr.Window window = completed(written);
    ScalarBinder scalars = binder.scalars(scope.in(Clause.WINDOW));
    List<Order> order =
        window.order().stream()
            .map(one -> Sorting.order(binder.coercions.resolved(scalars.bind(one.key())), one))
            .toList();
    List<Scalar> partition =
        Scalar.map(
            scalars.bind(window.partition()),
            key -> Sorting.comparable(binder.coercions.resolved(key)));
    WindowFrame frame = window.frameParts();
    check(frame, order.size());
    var offsets = new ArrayList<Scalar>();
    var inRange = new ArrayList<Overload>();
    for (Expr one : window.offsets()) {
      Scalar offset = Sorting.fixed(binder, scope, one);
      if (frame.unit() == Unit.RANGE) {
        inRange.add(inRange(order.getFirst().key().type().base(), offset.type()));
      }
      Type<?> type = inRange.isEmpty() ? INT8 : inRange.getLast().parameters().get(2);
      offsets.add(
          binder.coercions.assign(offset, type, NO_MODIFIER, "argument of " + frame.unit()));
    }
    return new WindowSpec(partition, order, frame, offsets, inRange);
  }

  /// Fills in what a window takes from the one that it names.
  private Expr.Window completed(Expr.Window window) {
    if (window.base().isEmpty()) {
      return window;
    }
    Expr.Window base = scope.level().namedWindows.get(window.base().get());
    if (base == null) {
      throw SqlState.UNDEFINED_OBJECT.error("window \"%s\" does not exist", window.base().get());
    }
    if (window.isReference()) {
      return base;
    }
    if (!window.partition().isEmpty()
        || !base.frame().isEmpty()
        || (!window.order().isEmpty() && !base.order().isEmpty())) {
      throw SqlState.WINDOWING_ERROR.error(
          "cannot override a clause of window \"%s\"", window.base().get());
    }
    List<Query.Order> order = Relation.concat(base.order(), window.order());
    return new Expr.Window(
        Optional.empty(), base.partition(), order, window.frame(), window.offsets());
  }

  private static void check(WindowFrame frame, int keys) {
    if (frame.start() == Bound.UNBOUNDED_FOLLOWING
        || frame.end() == Bound.UNBOUNDED_PRECEDING
        || frame.start().compareTo(frame.end()) > 0) {
      throw SqlState.WINDOWING_ERROR.error("a frame cannot start after its end");
    }
    if (frame.unit() == Unit.RANGE
        && (frame.start().hasOffset() || frame.end().hasOffset())
        && keys != 1) {
      throw SqlState.WINDOWING_ERROR.error(
          "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column");
    }
    if (frame.unit() == Unit.GROUPS && keys == 0) {
      throw SqlState.WINDOWING_ERROR.error("GROUPS mode requires an ORDER BY clause");
    }
  }

  private static Overload inRange(Type<?> key, Type<?> offset) {
    List<Overload> possible =
        FunctionTable.named("in_range").stream()
            .filter(
                row ->
                    row.parameters().getFirst().equals(key)
                        && Casts.isImplicit(offset, row.parameters().get(2)))
            .toList();
    Type<?> preferred = offset.equals(UNKNOWN) ? key : offset;
    return possible.stream()
        .filter(row -> possible.size() == 1 || row.parameters().get(2).equals(preferred))
        .findFirst()
        .orElseThrow(
            () ->
                SqlError.unsupported(
                    "RANGE over " + key + " with an offset of type " + offset,
                    "cast the offset, or use ROWS"));
  }
}
