package meridian.sql.routine;

import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import org.h2.value.Value;
import org.h2.value.ValueArray;

/// Compiles the loops of PL/pgSQL.
record LoopSteps(ProgramText text, Tokens in) {
  /// Produces the values of a loop's variables.
  private interface Iteration {
    /// Assigns them for a round, counted from 0, and returns whether there is such a round.
    boolean begin(long round) throws SQLException;
  }

  Step loop(Supplier<Step> steps) {
    String kind = in.takeAny("WHILE", "FOREACH", "FOR");
    Step.Term<Iteration> range =
        switch (kind) {
          case "WHILE" -> {
            Fragment condition = text.expression("LOOP");
            yield frame -> round -> frame.holds(condition);
          }
          case "FOREACH" -> elements(text.target());
          case "FOR" -> range(in.list(text::target));
          default -> frame -> round -> true;
        };
    in.expect("LOOP");
    Step body = steps.get();
    in.expect("END", "LOOP");
    return Step.scope(List.of(frame -> run(frame, range.of(frame), body, kind.startsWith("FOR"))));
  }

  private static void run(Frame frame, Iteration iteration, Step body, boolean setsFound)
      throws SQLException {
    long rounds = 0;
    for (; frame.jump == Step.Jump.NONE && iteration.begin(rounds); rounds++) {
      frame.stack.checkRunning(frame.host);
      body.run(frame);
      frame.arrive(Step.Jump.CONTINUE);
    }
    frame.arrive(Step.Jump.EXIT);
    if (setsFound) {
      frame.found.value = Datum.Scalar.of(rounds > 0);
    }
  }

  private Step.Term<Iteration> elements(List<String> into) {
    in.refuse("SLICE", "arrays have one dimension");
    in.expect("IN", "ARRAY");
    Fragment expression = text.expression("LOOP");
    return frame -> {
      if (!(frame.value(expression) instanceof Datum.Scalar(String type, ValueArray array))) {
        throw new Report.Raised("FOREACH expression must be an array, and not null", "22004");
      }
      List<Value> all = flattened(array).toList();
      String element = type.replaceFirst("(\\[0?])+$", "");
      return round -> {
        if (round < all.size()) {
          frame.assign(into, new Datum.Scalar(element, all.get((int) round)));
        }
        return round < all.size();
      };
    };
  }

  private static Stream<Value> flattened(Value value) {
    return value instanceof ValueArray array
        ? Stream.of(array.getList()).flatMap(LoopSteps::flattened)
        : Stream.of(value);
  }

  private Step.Term<Iteration> range(List<List<String>> into) {
    in.expect("IN");
    if (in.take("EXECUTE")) {
      return rows(into, new StatementSteps(text, in).dynamic(text.expression("USING", "LOOP")));
    }
    int direction = in.take("REVERSE") ? -1 : 1;
    int start = in.offset();
    // The dots between the bounds may belong to numbers.
    if (!isBeforeDots(in.peek())) {
      String head = text.until(token -> token.is("LOOP") || isBeforeDots(token));
      if (in.is("LOOP")) {
        Fragment query = text.statement(head);
        if (direction < 0 || !query.isData()) {
          throw StatementSteps.cursor();
        }
        return rows(into, frame -> frame.run(query));
      }
    }
    if (into.size() > 1 || into.getFirst().size() > 1) {
      throw new SqlError("42601", "integer FOR loop must have only one target variable");
    }
    int dots = in.peek().end() - 1;
    text.until("LOOP", "BY");
    Step.Term<Long> from = integer(text.body.substring(start, dots), "lower bound");
    Step.Term<Long> to = integer(text.body.substring(dots + 2, in.peek(-1).end()), "upper bound");
    Step.Term<Long> by = in.take("BY") ? integer(text.until("LOOP"), "BY value") : frame -> 1L;
    return frame -> {
      long first = from.of(frame);
      long last = to.of(frame);
      long step = by.of(frame);
      if (step <= 0) {
        throw new SQLException("BY value of FOR loop must be greater than zero", "22023");
      }
      Variables.Variable counter =
          frame.variables.declare(into.getFirst().getFirst(), Datum.Scalar.NULL);
      return round -> {
        counter.value = Datum.Scalar.of((int) (first + direction * round * step));
        return round * step <= direction * (last - first);
      };
    };
  }

  private boolean isBeforeDots(Token token) {
    return (token.is(".") || token.category() == Token.Category.NUMBER)
        && text.body.startsWith("..", token.end() - 1);
  }

  private Step.Term<Long> integer(String written, String role) {
    Fragment expression = text.statement("SELECT " + written.strip());
    return frame -> {
      Datum.Scalar value = frame.convert(frame.value(expression), "integer");
      if (value.isNull()) {
        throw new Report.Raised(role + " of FOR loop cannot be null", "22004");
      }
      return value.value().getLong();
    };
  }

  private static Step.Term<Iteration> rows(List<List<String>> into, Step.Term<Host.Rows> query) {
    return frame -> {
      Host.Rows rows = query.of(frame);
      return round -> {
        if (round < Math.max(1, rows.count())) { // without any row, the variables become NULL
          frame.assignRow(into, rows, (int) round);
        }
        return round < rows.count();
      };
    };
  }
}
