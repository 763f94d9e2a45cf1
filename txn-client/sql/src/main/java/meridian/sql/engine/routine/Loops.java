package meridian.sql.engine.routine;

import static meridian.sql.engine.types.IntegerType.INT4;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.RowBuffer;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;
import org.jspecify.annotations.Nullable;

/// Compiles one loop of PL/pgSQL.
final class Loops {
  private final BlockParser blocks;
  private final Source source;
  private final Tokens in;
  private final Jump exit = new Jump();
  private final Jump next = new Jump();

  Loops(BlockParser blocks) {
    this.blocks = blocks;
    this.source = blocks.source();
    this.in = blocks.in();
  }

  Step parse(String label, Names outer) {
    Names names = outer.inLoop(label, exit, next);
    Step loop =
        switch (in.takeAny("WHILE", "FOREACH", "FOR")) {
          case "WHILE" -> {
            Sql condition = source.expression(names, "LOOP");
            Step body = body(names);
            yield call -> repeat(call, body, () -> condition.holds(call));
          }
          case "FOREACH" -> overArray(names);
          case "FOR" -> forLoop(names);
          default -> {
            Step body = body(names);
            yield call -> repeat(call, body, () -> true);
          }
        };
    blocks.endLabel(label);
    return loop;
  }

  private Step body(Names names) {
    in.expect("LOOP");
    Step body = blocks.steps(names);
    in.expect("END", "LOOP");
    return body;
  }

  /// Runs the body for as long as `advance` prepares another round.
  private Jump repeat(Activation call, Step body, BooleanSupplier advance) {
    while (advance.getAsBoolean()) {
      call.execution.checkCanceled();
      Jump jump = body.run(call);
      if (!jump.is(Jump.NONE) && !jump.is(next)) {
        return jump.is(exit) ? Jump.NONE : jump;
      }
    }
    return Jump.NONE;
  }

  /// Runs the body for each item, and then sets FOUND.
  private <T extends @Nullable Object> Jump forEach(
      Activation call, Step body, Iterator<T> items, Consumer<T> assign) {
    boolean hasAny = items.hasNext();
    Jump jump =
        repeat(
            call,
            body,
            () -> {
              boolean hasNext = items.hasNext();
              if (hasNext) {
                assign.accept(items.next());
              }
              return hasNext;
            });
    call.store(blocks.found(), hasAny);
    return jump;
  }

  private Step forLoop(Names names) {
    List<List<String>> paths = in.list(source::path);
    in.expect("IN");
    if (in.take("EXECUTE")) {
      DynamicSql query = DynamicSql.parse(source, names, "LOOP");
      return overRows(paths, names, query::run);
    }
    boolean isReversed = in.take("REVERSE");
    String first = source.until(in.offset(), "..", "LOOP");
    if (source.isAtDots() && paths.size() == 1 && paths.getFirst().size() == 1) {
      return overIntegers(
          paths.getFirst().getFirst(), source.expression(first, names), isReversed, names);
    }
    if (isReversed || source.isAtDots()) {
      throw SqlState.SYNTAX_ERROR.error("an integer FOR loop needs one variable and two bounds");
    }
    return overRows(paths, names, source.unit.sql(first, names)::run);
  }

  private Step overIntegers(String name, Sql from, boolean isReversed, Names outer) {
    Sql to = source.expression(source.until(in.offset() + "..".length(), "BY", "LOOP"), outer);
    Optional<Sql> by = in.after("BY", () -> source.expression(outer, "LOOP"));
    Variable counter = source.unit.declare(new Field(name, INT4));
    Step body = body(outer.with(counter));
    return call -> {
      int first = bound(from, "lower bound", call);
      int last = bound(to, "upper bound", call);
      int step = by.isEmpty() ? 1 : bound(by.get(), "BY value", call);
      if (step <= 0) {
        throw SqlState.INVALID_PARAMETER_VALUE.error(
            "BY value of FOR loop must be greater than zero");
      }
      Iterator<Long> values =
          LongStream.iterate(
                  first,
                  n -> isReversed ? n >= last : n <= last,
                  n -> isReversed ? n - step : n + step)
              .iterator();
      return forEach(call, body, values, n -> call.store(counter, n.intValue()));
    };
  }

  private static int bound(Sql expression, String role, Activation call) {
    if (call.convert(expression.value(call), INT4) instanceof Integer value) {
      return value;
    }
    throw SqlState.NULL_VALUE_NOT_ALLOWED.error("%s of FOR loop cannot be null", role);
  }

  /// A query, written out or computed.
  private interface RowSource {
    Supplier<Jump> run(Activation call, Function<StatementResult, Supplier<Jump>> reader);
  }

  /// The query sees none of the body's changes. It ends before the body first runs, which saves
  /// round trips, unless the order of its effects and the body's could show.
  private Step overRows(List<List<String>> paths, Names names, RowSource query) {
    var into = new Into(Into.targets(paths, names), false);
    Step body = body(names);
    return call -> {
      try (Memory memory = call.execution.memory().nested()) {
        return query
            .run(
                call,
                result -> {
                  var type = RecordType.of(Commands.fieldsOf(result));
                  if (call.hasPendingEffects) {
                    Jump jump = forEachRow(call, body, into, type, new FetchedRows(result.rows()));
                    return () -> jump;
                  }
                  var rows = new RowBuffer(memory.open());
                  result.rows().forEach(rows::add);
                  return () -> forEachRow(call, body, into, type, rows.iterator());
                })
            .get();
      }
    };
  }

  private Jump forEachRow(
      Activation call, Step body, Into into, RecordType type, Iterator<@Nullable Object[]> rows) {
    if (!rows.hasNext()) {
      into.assign(call, type, new Object[type.fields().orElseThrow().size()]);
    }
    return this.<@Nullable Object[]>forEach(call, body, rows, row -> into.assign(call, type, row));
  }

  private Step overArray(Names names) {
    List<Target> targets = Into.targets(in.list(source::path), names);
    in.refuse("SLICE", "loop over generate_subscripts");
    in.expect("IN", "ARRAY");
    Sql expression = source.expression(names, "LOOP");
    Step body = body(names);
    if (targets.size() > 1) {
      throw SqlError.unsupported("FOREACH with several variables", "use a record");
    }
    Target target = targets.getFirst();
    return call -> {
      Constant array = expression.value(call);
      if (array.value() == null) {
        throw SqlState.NULL_VALUE_NOT_ALLOWED.error("FOREACH expression must not be null");
      }
      if (!(array.type().base() instanceof ArrayType type)) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "FOREACH expression must yield an array, not type %s", array.type());
      }
      if (target.variable().field().type() instanceof ArrayType) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "FOREACH loop variable must not be of an array type");
      }
      return this.<@Nullable Object>forEach(
          call,
          body,
          ((ArrayValue) array.value()).elements().iterator(),
          element -> target.assign(call, new Constant(type.element(), array.modifier(), element)));
    };
  }
}
