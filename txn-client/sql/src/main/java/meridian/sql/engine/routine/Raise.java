package meridian.sql.engine.routine;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.TextType;
import meridian.sql.syntax.Conditions;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.SqlError.Part;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Compiles one RAISE or ASSERT.
final class Raise {
  /// The [Part#ROUTINE] of an error that a program has raised, which is PostgreSQL's.
  static final String ORIGIN = "exec_stmt_raise";

  private static final String[] OPTIONS =
      "MESSAGE ERRCODE DETAIL HINT COLUMN CONSTRAINT DATATYPE TABLE SCHEMA".split(" ");

  private record Option(String name, Function<Activation, String> value) {}

  private final Source source;
  private final Tokens in;
  private final Names names;
  private final List<Option> options = new ArrayList<>();

  Raise(Source source, Names names) {
    this.source = source;
    this.in = source.in;
    this.names = names;
  }

  /// Reads the name of a condition, or SQLSTATE and a code, and returns what was written.
  static String condition(Tokens in) {
    if (!in.take("SQLSTATE")) {
      return in.label();
    }
    String code = in.string();
    if (!code.matches("[0-9A-Z]{5}")) {
      throw SqlState.SYNTAX_ERROR.error("invalid SQLSTATE code");
    }
    return code;
  }

  /// Returns the SQLSTATE of a condition. PostgreSQL may know a name that Meridian does not.
  static String state(String condition) {
    try {
      return Conditions.state(condition);
    } catch (SqlError unknown) {
      throw SqlError.unsupported(
          "the condition \"" + condition + '"', "check its name, or write its SQLSTATE");
    }
  }

  /// Reads a statement after the word RAISE.
  Step parse() {
    if (in.is(";")) {
      return call -> {
        throw call.handled.orElseThrow(
            () ->
                new SqlError(
                    "0Z002",
                    "RAISE without parameters cannot be used outside an exception handler"));
      };
    }
    String level = in.takeAny("EXCEPTION", "WARNING", "NOTICE", "INFO", "LOG", "DEBUG");
    if (in.is(Token.Category.STRING)) {
      options.add(new Option("MESSAGE", format()));
    } else if (!in.is("USING")) {
      String condition = condition(in);
      var _ = state(condition);
      options.add(new Option("ERRCODE", _ -> condition));
    }
    if (in.take("USING")) {
      options.addAll(in.list(this::option));
    }
    boolean isError = level.isEmpty() || level.equals("EXCEPTION");
    return Step.of(
        call -> {
          SqlError report =
              report(call, isError ? "P0001" : level.equals("WARNING") ? "01000" : "00000");
          if (isError) {
            throw report;
          }
          call.execution.notice(level, report);
        });
  }

  /// Each `%` stands for the next argument, and `%%` for itself.
  private Function<Activation, String> format() {
    var pieces = new ArrayList<>(List.of(new StringBuilder()));
    String format = in.string();
    for (int i = 0; i < format.length(); i++) {
      if (format.charAt(i) == '%' && !format.startsWith("%%", i)) {
        pieces.add(new StringBuilder());
      } else {
        pieces.getLast().append(format.charAt(format.charAt(i) == '%' ? ++i : i));
      }
    }
    List<Sql> arguments =
        in.take(",") ? in.list(() -> source.expression(names, ",", "USING")) : List.of();
    if (arguments.size() != pieces.size() - 1) {
      throw SqlState.SYNTAX_ERROR.error(
          "too %s parameters specified for RAISE",
          arguments.size() < pieces.size() ? "few" : "many");
    }
    return call -> {
      var message = new StringBuilder(pieces.getFirst());
      for (int i = 0; i < arguments.size(); i++) {
        message.append(call.text(arguments.get(i).value(call)).orElse("<NULL>"));
        TextType.checkLength(message.append(pieces.get(i + 1)).length());
      }
      return message.toString();
    };
  }

  private Option option() {
    String name = in.expectAny(OPTIONS);
    in.expectAny("=", ":=");
    Sql value = source.expression(names, ",");
    return new Option(
        name,
        call ->
            call.text(value.value(call))
                .orElseThrow(
                    () ->
                        SqlState.NULL_VALUE_NOT_ALLOWED.error(
                            "RAISE statement option cannot be null")));
  }

  private SqlError report(Activation call, String defaultState) {
    var given = new LinkedHashMap<String, String>();
    for (Option option : options) {
      if (given.put(option.name(), option.value().apply(call)) != null) {
        throw SqlState.SYNTAX_ERROR.error("RAISE option already specified: %s", option.name());
      }
    }
    String condition = Objects.requireNonNullElse(given.remove("ERRCODE"), defaultState);
    String message = Objects.requireNonNullElse(given.remove("MESSAGE"), condition);
    String state = state(condition);
    var report = new SqlError(state.equals("00000") ? defaultState : state, message);
    given.forEach((name, text) -> report.with(Part.valueOf(name), text));
    return report.with(Part.ROUTINE, ORIGIN);
  }

  /// Reads a statement after the word ASSERT.
  Step assertion() {
    Sql condition = source.expression(names, ",");
    Optional<Sql> message = in.after(",", () -> source.expression(names));
    return Step.of(
        call -> {
          if (!condition.holds(call)) {
            throw new SqlError(
                "P0004",
                message.flatMap(one -> call.text(one.value(call))).orElse("assertion failed"));
          }
        });
  }
}
