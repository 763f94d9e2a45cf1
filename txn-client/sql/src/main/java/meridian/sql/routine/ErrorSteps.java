package meridian.sql.routine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.sql.syntax.Conditions;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Compiles RAISE and the exception handlers of PL/pgSQL.
record ErrorSteps(ProgramText text, Tokens in) {
  private static final String OTHERS = "others";
  private static final Set<String> OPTIONS = Token.words("MESSAGE DETAIL HINT ERRCODE CONSTRAINT");

  /// The errors after which no handler runs: the transaction is lost, or its statement must end.
  private static final String FATAL = "(08|40|53|57)...";

  /// The errors that OTHERS does not handle unless the program has raised them. They are Meridian's
  /// refusals, and PostgreSQL would have done the work.
  private static final String REFUSAL = "(0A|54|XX)...|42601";

  /// Reads the handlers of a block.
  Step guarded(Step body, Supplier<Step> steps) {
    var handlers = new LinkedHashMap<String, Step>();
    do {
      in.expect("WHEN");
      var conditions = new ArrayList<String>();
      do {
        conditions.add(in.take("OTHERS") ? OTHERS : Conditions.state(condition()));
      } while (in.take("OR"));
      in.expect("THEN");
      Step handler = steps.get();
      conditions.forEach(condition -> handlers.putIfAbsent(condition, handler));
    } while (in.is("WHEN"));
    return frame -> guard(frame, body, handlers);
  }

  private String condition() {
    in.take("SQLSTATE");
    return in.next().value();
  }

  private static void guard(Frame frame, Step body, Map<String, Step> handlers)
      throws SQLException {
    Host.Savepoint savepoint = frame.host.savepoint();
    try {
      body.run(frame);
    } catch (SQLException error) {
      Report report = frame.host.describe(error);
      boolean isRaised = error instanceof Report.Raised;
      if (!isRaised && (report.state().matches(FATAL) || !frame.host.survives(error))) {
        throw error;
      }
      savepoint.end(false);
      Step handler =
          handlers.entrySet().stream()
              .filter(one -> covers(one.getKey(), report.state(), isRaised))
              .findFirst()
              .orElseThrow(() -> error)
              .getValue();
      frame.variables.declare("sqlstate", Datum.Scalar.of(report.state()));
      frame.variables.declare("sqlerrm", Datum.Scalar.of(report.message()));
      Optional<SQLException> outer = frame.handled;
      frame.handled = Optional.of(error);
      try {
        handler.run(frame);
      } finally {
        frame.handled = outer;
      }
      return;
    }
    savepoint.end(true);
  }

  private static boolean covers(String condition, String state, boolean isRaised) {
    return condition.equals(OTHERS)
        ? (!state.matches("P0004|57014") && (isRaised || !state.matches(REFUSAL)))
        : (condition.equals(state) || condition.equals(state.substring(0, 2) + "000"));
  }

  Step raise() {
    if (in.is(";")) {
      return frame -> {
        throw frame.handled.orElse(
            new SQLException(
                "RAISE without parameters cannot be used outside an exception handler", "0Z002"));
      };
    }
    String level = in.takeAny("DEBUG", "LOG", "INFO", "NOTICE", "WARNING", Report.EXCEPTION);
    var options = new LinkedHashMap<String, Step.Term<String>>();
    if (in.is(Token.Category.STRING)) {
      options.put("MESSAGE", message(in.next().value()));
    } else if (!in.is("USING")) {
      String condition = condition();
      Conditions.state(condition);
      options.put("ERRCODE", frame -> condition);
    }
    for (boolean hasMore = in.take("USING"); hasMore; hasMore = in.take(",")) {
      String name = in.next().key();
      if (!OPTIONS.contains(name)) {
        throw SqlError.unsupported("RAISE with " + name, "use DETAIL");
      }
      in.expectAny("=", ":=");
      Fragment value = text.expression(",");
      if (options.put(name, frame -> frame.text(value, "RAISE statement option cannot be null"))
          != null) {
        throw new SqlError("42601", "RAISE option already specified: " + name);
      }
    }
    return frame -> raise(frame, level.isEmpty() ? Report.EXCEPTION : level, options);
  }

  private static void raise(Frame frame, String level, Map<String, Step.Term<String>> options)
      throws SQLException {
    var fields = new TreeMap<String, String>();
    for (Map.Entry<String, Step.Term<String>> option : options.entrySet()) {
      fields.put(option.getKey(), option.getValue().of(frame));
    }
    boolean isError = level.equals(Report.EXCEPTION);
    String usual = isError ? "P0001" : level.equals("WARNING") ? "01000" : "00000";
    String condition = Objects.requireNonNullElse(fields.remove("ERRCODE"), usual);
    String message = Objects.requireNonNullElse(fields.remove("MESSAGE"), condition);
    var report =
        new Report(level, SqlError.checked("", () -> Conditions.state(condition)), message, fields);
    if (isError) {
      throw new Report.Raised(report);
    }
    frame.host.notice(report);
  }

  /// Reads the arguments of a format, in which `%` stands for the next one, and `%%` for itself.
  private Step.Term<String> message(String format) {
    List<String> parts = List.of(format.replace("%%", "\0").split("%", -1));
    List<Fragment> arguments =
        in.take(",") ? in.list(() -> text.expression(",", "USING")) : List.of();
    if (arguments.size() != parts.size() - 1) {
      String amount = arguments.size() < parts.size() ? "few" : "many";
      throw new SqlError("42601", "too " + amount + " parameters specified for RAISE");
    }
    return frame -> {
      var message = new StringBuilder();
      for (int i = 0; i < parts.size(); i++) {
        message.append(
            i == 0 ? "" : frame.text(frame.value(arguments.get(i - 1))).orElse("<NULL>"));
        message.append(parts.get(i).replace('\0', '%'));
      }
      return message.toString();
    };
  }
}
