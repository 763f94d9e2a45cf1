package meridian.sql.syntax;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Parses DO, and the statements on functions and triggers.
record RoutineParser(Tokens in, ExpressionParser expressions, UtilityBuilder out) {
  private static final String MANUAL = "see docs/sql/triggers.md";

  /// Reads DO, after that word.
  Statement block() {
    Optional<String> language = in.after("LANGUAGE", this::language);
    String body = in.string();
    if (language.or(() -> in.after("LANGUAGE", this::language)).equals(Optional.of("sql"))) {
      throw SqlError.unsupported("DO in the language sql", "use plpgsql");
    }
    return new Control.Do(body);
  }

  /// Reads a statement from the kind of its object on, and returns whether that is a function or a
  /// trigger.
  boolean statement(String verb, boolean replaces) {
    String kind = in.takeAny("FUNCTION", "TRIGGER");
    if (kind.isEmpty()) {
      return false;
    }
    out.withoutH2();
    if (verb.equals("DROP")) {
      out.condition();
    }
    if (kind.equals("TRIGGER")) {
      out.act(verb.equals("CREATE") ? createTrigger(replaces) : dropTrigger(verb));
    } else if (verb.equals("DROP")) {
      List<RoutineAction.Signature> functions = in.list(this::signature);
      boolean cascades = in.takeAny("CASCADE", "RESTRICT").equals("CASCADE");
      functions.forEach(one -> out.act(new RoutineAction.DropFunction(one, cascades)));
    } else {
      out.act(verb.equals("CREATE") ? createFunction(replaces) : alterFunction(verb));
    }
    return true;
  }

  // --- functions ---

  private RoutineAction createFunction(boolean replaces) {
    List<String> name = in.qualifiedName();
    if (name.getFirst().equalsIgnoreCase("pg_temp")) {
      throw SqlError.unsupported("a temporary function", "create an ordinary one, and drop it");
    }
    List<FunctionSource.Parameter> parameters = in.enclosedList(this::parameter);
    checkParameters(parameters);
    in.refuse("RETURNS SETOF", "return one value, such as an array or jsonb");
    in.refuse("RETURNS TABLE", "return one value, such as an array or jsonb");
    in.expect("RETURNS");
    String result = type();
    Optional<String> language = Optional.empty();
    Optional<String> body = Optional.empty();
    var volatility = FunctionSource.Volatility.VOLATILE;
    boolean isStrict = false;
    while (!in.isAtEnd()) {
      in.refuse("BEGIN ATOMIC", "write the body as a string");
      in.refuse("RETURN", "write the body as a string");
      if (in.take("LANGUAGE")) {
        language = Optional.of(language());
      } else if (in.take("AS")) {
        body = Optional.of(in.string());
        in.after(",", in::string); // of a function in C, whose language is refused
      } else if (in.peek().isAny(Set.of("IMMUTABLE", "STABLE", "VOLATILE"))) {
        volatility = FunctionSource.Volatility.valueOf(in.next().key());
      } else if (!in.takeAny("STRICT", "RETURNS NULL ON NULL INPUT").isEmpty()) {
        isStrict = true;
      } else {
        optionWithoutEffect();
      }
    }
    var source =
        new FunctionSource(
            parameters,
            result,
            language.orElseThrow(() -> invalid("no language specified")).equals("sql"),
            body.orElseThrow(() -> invalid("no function body specified")),
            volatility,
            isStrict);
    if (source.isTrigger() && (source.isSql() || !parameters.isEmpty())) {
      throw invalid("a trigger function must be in plpgsql, and cannot have declared arguments");
    }
    return new RoutineAction.CreateFunction(name, source, replaces);
  }

  private static SqlError invalid(String message) {
    return new SqlError("42P13", message);
  }

  private static void checkParameters(List<FunctionSource.Parameter> parameters) {
    var names = new HashSet<String>();
    for (FunctionSource.Parameter one : parameters) {
      if (!one.name().isEmpty() && !names.add(one.name())) {
        throw invalid("parameter name \"" + one.name() + "\" used more than once");
      }
      if (one.type().equals(FunctionTypes.TRIGGER) || one.type().equals(FunctionTypes.VOID)) {
        throw SqlError.unsupported("a parameter of type " + one.type(), MANUAL);
      }
    }
  }

  private FunctionSource.Parameter parameter() {
    mode();
    int start = in.index();
    TypeName.parse(in);
    // Only the end of a parameter shows whether its first word is its name.
    boolean isNamed = !in.peek().isAny(Set.of(",", ")", "DEFAULT", "=", "%"));
    in.seek(start);
    // The body's names are folded, also if the statement's are not.
    String name =
        !isNamed ? "" : in.is(Token.Category.WORD) ? Lexer.folded(in.label()) : in.label();
    mode();
    String type = type();
    if (in.is("DEFAULT") || in.is("=")) {
      throw SqlError.unsupported("a parameter's DEFAULT", "add a function without that parameter");
    }
    return new FunctionSource.Parameter(name, type);
  }

  private void mode() {
    in.take("IN");
    List.of("OUT", "INOUT", "VARIADIC").forEach(mode -> in.refuse(mode, MANUAL));
  }

  private String type() {
    String type = FunctionTypes.of(TypeName.parse(in));
    if (in.is("%") || in.is(".")) {
      throw SqlError.unsupported("%TYPE in a function's signature", "name the type")
          .at(in.offset());
    }
    if (type.matches(
        "(pg_catalog\\.)?(record|refcursor|event_trigger|any(element|array|enum|nonarray|compatible\\w*))(\\[])?")) {
      throw SqlError.unsupported("a parameter or result of type " + type, MANUAL);
    }
    return type;
  }

  private String language() {
    int at = in.offset();
    String name = in.next().value().toLowerCase(Locale.ROOT);
    if (!name.equals("plpgsql") && !name.equals("sql")) {
      throw SqlError.unsupported("the language " + name, "use plpgsql or sql").at(at);
    }
    return name;
  }

  private void optionWithoutEffect() {
    in.take("EXTERNAL");
    in.refuse("SECURITY DEFINER", "a function runs with its caller's rights");
    if (in.take("SET")) {
      throw SqlError.unsupported("SET " + in.label() + " in a function", "set it in the session");
    }
    List.of("WINDOW", "TRANSFORM", "SUPPORT", "ROWS").forEach(word -> in.refuse(word, MANUAL));
    if (in.take("PARALLEL") || in.take("COST")) {
      in.next(); // these only guide PostgreSQL's planner
    } else {
      in.expectAny("CALLED ON NULL INPUT", "SECURITY INVOKER", "LEAKPROOF", "NOT LEAKPROOF");
    }
  }

  private RoutineAction.Signature signature() {
    return new RoutineAction.Signature(
        in.qualifiedName(),
        in.is("(") ? Optional.of(in.enclosedList(() -> parameter().type())) : Optional.empty());
  }

  private RoutineAction alterFunction(String verb) {
    RoutineAction.Signature function = signature();
    if (verb.equals("COMMENT")) {
      in.expect("IS");
      return new RoutineAction.AlterFunction(
          function, Optional.of(in.take("NULL") ? "" : in.string()));
    }
    if (!in.take("OWNER", "TO")) {
      throw SqlError.unsupported("ALTER FUNCTION ... " + in.next().key(), "create it again");
    }
    in.label();
    return new RoutineAction.AlterFunction(function, Optional.empty());
  }

  // --- triggers ---

  private RoutineAction createTrigger(boolean replaces) {
    String name = in.name();
    in.refuse("INSTEAD OF", "views cannot be changed");
    boolean isBefore = in.expectAny("BEFORE", "AFTER").equals("BEFORE");
    var events = EnumSet.noneOf(TriggerSource.Event.class);
    do {
      in.refuse("UPDATE OF", "compare OLD and NEW in WHEN");
      in.refuse("TRUNCATE", "a trigger fires for each changed row");
      var event = TriggerSource.Event.valueOf(in.expectAny("INSERT", "UPDATE", "DELETE"));
      if (!events.add(event)) {
        throw new SqlError("42601", "duplicate trigger events specified").at(in.offset());
      }
    } while (in.take("OR"));
    in.expect("ON");
    out.subject(false);
    in.refuse("REFERENCING", "use FOR EACH ROW");
    if (in.takeAny("FOR EACH ROW", "FOR ROW").isEmpty()) {
      throw SqlError.unsupported("a trigger FOR EACH STATEMENT", "write FOR EACH ROW");
    }
    Optional<String> condition =
        in.after("WHEN", () -> in.enclosed(expressions::term).source().strip());
    in.refuse("BEGIN", "a trigger executes a function");
    in.expectAny("EXECUTE FUNCTION", "EXECUTE PROCEDURE");
    List<String> function = in.qualifiedName();
    List<String> arguments = in.enclosedList(() -> in.next().value());
    return new RoutineAction.CreateTrigger(
        new TriggerSource(name, isBefore, List.copyOf(events), condition, arguments),
        function,
        replaces);
  }

  private RoutineAction dropTrigger(String verb) {
    if (!verb.equals("DROP")) {
      throw SqlError.unsupported(verb.replace("COMMENT", "COMMENT ON") + " TRIGGER", MANUAL);
    }
    String name = in.name();
    in.expect("ON");
    out.subject(false);
    in.takeAny("CASCADE", "RESTRICT");
    return new RoutineAction.DropTrigger(name);
  }
}
