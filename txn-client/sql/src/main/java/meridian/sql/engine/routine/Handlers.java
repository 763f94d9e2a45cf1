package meridian.sql.engine.routine;

import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlError.Part;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Compiles the EXCEPTION section of a block, and GET DIAGNOSTICS.
record Handlers(BlockParser blocks) {
  private static final String OTHERS = "others";

  /// The classes of errors that PostgreSQL would not have raised, or after which the transaction
  /// cannot go on: a lost connection, a refusal, a conflict, a lack of resources, a limit, a
  /// cancellation, a failure of the system, and a defect. A handler would hide them behind a wrong
  /// result, so it sees them only if the program itself has raised them.
  private static final Set<String> UNHANDLED_CLASSES = Token.words("08 0A 40 53 54 57 58 XX");

  /// What OTHERS leaves out, as in PostgreSQL: a cancellation and a failed assertion.
  private static final Set<String> NOT_OTHERS = Token.words("57014 P0004");

  private static final Map<String, Part> ERROR_PARTS =
      Map.of(
          "PG_EXCEPTION_DETAIL", Part.DETAIL,
          "PG_EXCEPTION_HINT", Part.HINT,
          "COLUMN_NAME", Part.COLUMN,
          "CONSTRAINT_NAME", Part.CONSTRAINT,
          "PG_DATATYPE_NAME", Part.DATATYPE,
          "TABLE_NAME", Part.TABLE,
          "SCHEMA_NAME", Part.SCHEMA);

  private record Handler(List<String> conditions, Step body) {
    boolean handles(SqlError error) {
      String state = error.state();
      String category = state.substring(0, 2);
      if (UNHANDLED_CLASSES.contains(category)
          && !error.part(Part.ROUTINE).equals(Optional.of(Raise.ORIGIN))) {
        return false;
      }
      return conditions.contains(state)
          || conditions.contains(category + "000")
          || (conditions.contains(OTHERS) && !NOT_OTHERS.contains(state));
    }
  }

  /// Reads the handlers, and returns `body` in a subtransaction that they guard.
  Step guard(Step body, Names outer) {
    Tokens in = blocks.in();
    Variable state = blocks.source().unit.declare(new Field("sqlstate", TEXT), true, false);
    Variable message = blocks.source().unit.declare(new Field("sqlerrm", TEXT), true, false);
    Names names = outer.with(state).with(message);
    var handlers = new ArrayList<Handler>();
    in.expect("WHEN");
    do {
      var conditions = new ArrayList<String>();
      do {
        String condition = Raise.condition(in);
        conditions.add(condition.equals(OTHERS) ? OTHERS : Raise.state(condition));
      } while (in.take("OR"));
      in.expect("THEN");
      handlers.add(new Handler(conditions, blocks.steps(names)));
    } while (in.take("WHEN"));
    return call -> {
      try {
        return call.execution.subtransaction(() -> body.run(call));
      } catch (SqlError error) {
        Handler handler =
            handlers.stream()
                .filter(one -> one.handles(error))
                .findFirst()
                .orElseThrow(() -> error);
        call.store(state, error.state());
        call.store(message, error.getMessage());
        Optional<SqlError> enclosing = call.handled;
        call.handled = Optional.of(error);
        try {
          return handler.body().run(call);
        } finally {
          call.handled = enclosing;
        }
      }
    };
  }

  /// Reads a statement after the word GET.
  Step diagnostics(Names names) {
    Tokens in = blocks.in();
    boolean isStacked = in.takeAny("CURRENT", "STACKED").equals("STACKED");
    in.expect("DIAGNOSTICS");
    return Step.sequence(
        in.list(
            () -> {
              Target target = Target.of(blocks.source().path(), names);
              if (target.isWholeRow()) {
                throw SqlState.SYNTAX_ERROR.error(
                    "\"%s\" is not a scalar variable", target.variable().name());
              }
              in.expectAny("=", ":=");
              Function<Activation, Constant> item = item(isStacked);
              return Step.of(call -> target.assign(call, item.apply(call)));
            }));
  }

  private Function<Activation, Constant> item(boolean isStacked) {
    Tokens in = blocks.in();
    in.refuse(isStacked ? "PG_EXCEPTION_CONTEXT" : "PG_CONTEXT", "use MESSAGE_TEXT or a log");
    if (!isStacked) {
      in.expect("ROW_COUNT");
      return call -> new Constant(INT8, call.rowCount);
    }
    Part part = ERROR_PARTS.get(in.peek().key());
    String item =
        part != null ? in.next().key() : in.expectAny("RETURNED_SQLSTATE", "MESSAGE_TEXT");
    return call -> {
      SqlError error =
          call.handled.orElseThrow(
              () ->
                  new SqlError(
                      "0Z002",
                      "GET STACKED DIAGNOSTICS cannot be used outside an exception handler"));
      return new Constant(
          TEXT,
          part != null
              ? error.part(part).orElse("")
              : item.equals("MESSAGE_TEXT") ? error.getMessage() : error.state());
    };
  }
}
