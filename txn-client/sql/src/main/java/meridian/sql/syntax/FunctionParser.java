package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.FunctionSource.Mode;
import meridian.sql.syntax.FunctionSource.Parameter;

/// Parses the definitions of functions and triggers.
record FunctionParser(Tokens in) {
  private static final String MANUAL = "see docs/sql/triggers.md";
  private static final Set<String> AFTER_PARAMETER = Set.of(",", ")", "DEFAULT", "=", "%");

  /// Reads from after CREATE FUNCTION or PROCEDURE.
  Statement function(boolean replaces, boolean isProcedure) {
    List<String> name = in.qualifiedName();
    List<Parameter> parameters = in.enclosedList(this::parameter);
    Optional<String> result =
        isProcedure || in.is("RETURNS", "NULL")
            ? Optional.empty()
            : in.after("RETURNS", this::result);
    FunctionOptions options = options();
    String language = options.choices().get("language");
    String body = options.choices().get("body");
    if (language == null || body == null) {
      throw new SqlError(
          "42P13", "no " + (language == null ? "language" : "function body") + " specified");
    }
    if (!language.equals("sql") && !language.equals("plpgsql")) {
      throw SqlError.unsupported("the language " + language, "use plpgsql or sql");
    }
    boolean isVoid = isProcedure && parameters.stream().noneMatch(Parameter::isOutput);
    var source =
        new FunctionSource(
            parameters,
            result.orElseGet(() -> isVoid ? FunctionTypes.VOID : resultOf(parameters)),
            language.equals("sql"),
            body,
            FunctionSource.Volatility.VOLATILE,
            false,
            new FunctionSource.Traits(isProcedure, Optional.empty(), List.of()));
    return new SchemaStatement.CreateFunction(name, replaces, source, options);
  }

  /// Reads the rest of the statement.
  FunctionOptions options() {
    var choices = new HashMap<String, String>();
    var settings = new ArrayList<SettingClause>();
    while (!in.isAtEnd() && !in.take("RESTRICT")) {
      int at = in.offset();
      if (SettingClause.isNext(in)) {
        settings.add(SettingClause.parse(in));
        continue;
      }
      Map.Entry<String, String> option = option();
      if (choices.put(option.getKey(), option.getValue()) != null) {
        throw new SqlError("42601", "conflicting or redundant options").at(at);
      }
    }
    return new FunctionOptions(choices, settings);
  }

  private static String resultOf(List<Parameter> parameters) {
    List<Parameter> outputs = parameters.stream().filter(Parameter::isOutput).toList();
    if (outputs.isEmpty()) {
      throw new SqlError("42P13", "function result type must be specified");
    }
    return outputs.size() == 1 ? outputs.getFirst().type() : FunctionTypes.RECORD;
  }

  private String result() {
    return in.take("TABLE")
        ? FunctionSource.table(columns())
        : in.take("SETOF") ? FunctionSource.setOf(type()) : type();
  }

  /// Returns what an option decides, and how.
  private Map.Entry<String, String> option() {
    in.refuse("BEGIN ATOMIC", "write the body as a string");
    in.refuse("RETURN", "write the body as a string");
    in.take("EXTERNAL");

    List.of("WINDOW", "TRANSFORM", "SUPPORT", "ROWS").forEach(word -> in.refuse(word, MANUAL));
    String words =
        in.expectAny(
            "LANGUAGE",
            "AS",
            "IMMUTABLE",
            "STABLE",
            "VOLATILE",
            "STRICT",
            "RETURNS NULL ON NULL INPUT",
            "CALLED ON NULL INPUT",
            "PARALLEL",
            "COST",
            "SECURITY INVOKER",
            "SECURITY DEFINER",
            "LEAKPROOF",
            "NOT LEAKPROOF");
    return switch (words) {
      case "LANGUAGE" -> Map.entry("language", in.next().value());
      case "AS" -> {
        String body = in.string();
        if (in.is(",")) {
          throw SqlError.unsupported("a function in an object file", "write it in SQL or PL/pgSQL")
              .at(in.offset());
        }
        yield Map.entry("body", body);
      }
      case "LEAKPROOF" -> throw SqlError.unsupported("LEAKPROOF", "leave it out").at(in.offset());
      case "IMMUTABLE", "STABLE", "VOLATILE" -> Map.entry("volatility", words);
      case "STRICT", "RETURNS NULL ON NULL INPUT", "CALLED ON NULL INPUT" ->
          Map.entry("strictness", words);
      case "SECURITY INVOKER", "SECURITY DEFINER" -> Map.entry("security", words);
      // The others only guide PostgreSQL's planner.
      case "PARALLEL", "COST" -> Map.entry(words, in.next().value());
      default -> Map.entry(words, "");
    };
  }

  /// Reads the list after RETURNS TABLE.
  List<Parameter> columns() {
    return in.enclosed(
        () -> in.list(() -> new Parameter(in.label(), type(), Mode.OUT, Optional.empty())));
  }

  private Parameter parameter() {
    Parameter parameter = withoutDefault();
    if (in.takeAny("DEFAULT", "=").isEmpty()) {
      return parameter;
    }
    int start = in.index();
    var _ = StatementParser.expression(in);
    return parameter.with(Optional.of(in.textSince(start)));
  }

  /// Only the end of a parameter shows whether its first word is its name.
  private Parameter withoutDefault() {
    Optional<Mode> before = mode();
    int start = in.index();
    TypeName.parse(in);
    boolean isNamed = !in.peek().isAny(AFTER_PARAMETER);
    in.seek(start);
    String name = isNamed ? in.label() : "";
    Mode mode = before.or(this::mode).orElse(Mode.IN);
    return new Parameter(name, type(), mode, Optional.empty());
  }

  private Optional<Mode> mode() {
    return Optional.of(in.takeAny("IN OUT", "IN", "OUT", "INOUT", "VARIADIC"))
        .filter(words -> !words.isEmpty())
        .map(words -> Mode.valueOf(words.replace(" ", "")));
  }

  private String type() {
    int start = in.index();
    TypeName.parse(in);
    if (in.is("%")) {
      throw SqlError.unsupported("%TYPE in a function's signature", "name the type")
          .at(in.offset());
    }
    return in.textSince(start);
  }

  /// Reads the types of the parameters that identify a function, if they come next.
  Optional<SchemaStatement.Signature> signature() {
    if (!in.is("(")) {
      return Optional.empty();
    }
    int start = in.index();
    List<TypeName> inputs =
        in.enclosedList(this::withoutDefault).stream()
            .filter(Parameter::isInput)
            .map(one -> TypeName.parse(new Tokens(Lexer.tokens(one.type()))))
            .toList();
    Set<String> modes = Token.words("IN OUT INOUT VARIADIC");
    return Optional.of(
        new SchemaStatement.Signature(
            inputs,
            Lexer.tokens(in.textSince(start)).stream().anyMatch(token -> token.isAny(modes))));
  }

  /// Reads from after CREATE TRIGGER.
  Statement trigger(boolean replaces, ElementParser elements) {
    String name = in.name();
    in.refuse("INSTEAD OF", "put the trigger on the table");
    boolean isBefore = in.expectAny("BEFORE", "AFTER").equals("BEFORE");
    var events = EnumSet.noneOf(TriggerSource.Event.class);
    List<String> columns = List.of();
    do {

      in.refuse("TRUNCATE", "use DELETE");
      var event = TriggerSource.Event.valueOf(in.expectAny("INSERT", "UPDATE", "DELETE"));
      if (event == TriggerSource.Event.UPDATE && in.take("OF")) {
        columns = in.list(in::name);
      }
      if (!events.add(event)) {
        throw new SqlError("42601", "duplicate trigger events specified").at(in.offset());
      }
    } while (in.take("OR"));
    in.expect("ON");
    List<String> table = in.qualifiedName();
    in.refuse("REFERENCING", "use FOR EACH ROW");
    boolean isForEachRow = !in.takeAny("FOR EACH ROW", "FOR ROW").isEmpty();
    if (!isForEachRow) {
      in.takeAny("FOR EACH STATEMENT", "FOR STATEMENT");
    }
    Optional<String> condition = in.after("WHEN", () -> in.enclosed(elements::expression));
    in.expectAny("EXECUTE FUNCTION", "EXECUTE PROCEDURE");
    List<String> function = in.qualifiedName();
    List<String> arguments =
        in.enclosedList(() -> in.is(Token.Category.SIGN) ? in.string() : in.next().value());
    return new SchemaStatement.CreateTrigger(
        table,
        replaces,
        new TriggerSource(
            name, isBefore, List.copyOf(events), condition, arguments, isForEachRow, columns),
        function);
  }
}
