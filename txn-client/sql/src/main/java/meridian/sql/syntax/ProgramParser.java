package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses PL/pgSQL. The SQL within it is only delimited here.
final class ProgramParser {
  private static final String MANUAL = "see docs/sql/triggers.md";
  private static final String CASE_OPERAND = "case operand";
  private static final Step NOTHING = new Step.Block(List.of(), List.of(), List.of());
  private static final Set<String> ENDS = Token.words("END ELSE ELSIF ELSEIF WHEN EXCEPTION");
  private static final Set<String> TRANSACTIONS =
      Token.words("COMMIT ROLLBACK SAVEPOINT RELEASE START ABORT");
  private static final Set<String> STATEMENTS =
      Token.words(
          "SELECT WITH VALUES TABLE ( INSERT UPDATE DELETE MERGE EXPLAIN CREATE ALTER DROP COMMENT"
              + " TRUNCATE REFRESH REINDEX ANALYZE GRANT REVOKE SET RESET SHOW LOCK LISTEN"
              + " UNLISTEN DISCARD DO");
  private static final Set<String> RAISE_OPTIONS =
      Token.words("MESSAGE DETAIL HINT ERRCODE CONSTRAINT");

  private final ProgramText text;
  private final Tokens in;
  private final boolean hasResult;

  /// The number of enclosing loops.
  private int loops;

  private ProgramParser(ProgramText text, boolean hasResult) {
    this.hasResult = hasResult;
    this.text = text;
    this.in = text.in;
  }

  static Program parse(String body, boolean hasResult) {
    String where = "";
    try {
      var parser = new ProgramParser(new ProgramText(body), hasResult);
      try {
        return parser.program();
      } finally {
        where = " line " + parser.text.line() + " of";
      }
    } catch (SqlError invalid) {
      // Its offset would be taken for one in the enclosing statement.
      throw new SqlError(
          invalid.state().startsWith("4200") ? "42601" : invalid.state(),
          invalid.getMessage() + ", in" + where + " the body");
    }
  }

  private Program program() {
    in.refuse("# VARIABLE_CONFLICT", "rename the variable");
    Step body = new Step.Located(text.line(), block());
    in.take(";");
    if (!in.isAtEnd()) {
      throw in.unexpected();
    }
    return new Program(body, false, text.fragments);
  }

  private Step block() {
    if (in.is("<<")) {
      throw SqlError.unsupported("a label in PL/pgSQL", "use a variable to leave an outer loop");
    }
    var declarations = new ArrayList<Step.Declaration>();
    while (in.take("DECLARE")) {
      while (!in.is("BEGIN") && !in.is("DECLARE")) {
        declarations.add(declaration());
        in.expect(";");
      }
    }
    in.expect("BEGIN");
    List<Step> body = steps();
    var handlers = new ArrayList<Step.Handler>();
    if (in.take("EXCEPTION")) {
      do {
        in.expect("WHEN");
        var states = new ArrayList<String>();
        do {
          in.take("SQLSTATE");
          states.add(in.take("OTHERS") ? Conditions.OTHERS : Conditions.state(in.next().value()));
        } while (in.take("OR"));
        in.expect("THEN");
        handlers.add(new Step.Handler(states, steps()));
      } while (in.is("WHEN"));
    }
    in.expect("END");
    return new Step.Block(declarations, body, handlers);
  }

  private Step.Declaration declaration() {
    String name = in.label();
    in.refuse("ALIAS FOR", "name the parameter");
    if (in.peek().isAny(Set.of("CURSOR", "SCROLL", "REFCURSOR")) || in.is("NO", "SCROLL")) {
      throw cursor();
    }
    boolean isConstant = in.take("CONSTANT");
    Step.Shape shape = shape();
    in.refuse("COLLATE", "omit it");
    in.refuse("NOT NULL", "omit it");
    Optional<Fragment> initial =
        in.takeAny(":=", "=", "DEFAULT").isEmpty()
            ? Optional.empty()
            : Optional.of(text.expression());
    return new Step.Declaration(name, shape, isConstant, initial);
  }

  private static SqlError cursor() {
    return SqlError.unsupported("a cursor in PL/pgSQL", "use FOR with a query");
  }

  private Step.Shape shape() {
    if (in.take("RECORD")) {
      return new Step.Shape.AnyRow();
    }
    int start = in.index();
    List<String> name = text.target();
    if (in.take("%")) {
      return in.expectAny("TYPE", "ROWTYPE").equals("TYPE")
          ? new Step.Shape.Like(name)
          : new Step.Shape.RowOf(name);
    }
    in.seek(start);
    TypeName type = TypeName.parse(in);
    String written = in.textSince(start);
    return new Step.Shape.Named(
        written.contains("(") || type.element().equals("CHAR") ? written : FunctionTypes.of(type),
        type.dimensions() == 0 ? type.parts() : List.of());
  }

  private List<Step> steps() {
    var steps = new ArrayList<Step>();
    while (!in.peek().isAny(ENDS)) {
      steps.add(new Step.Located(text.line(), in.nested(this::step)));
      in.expect(";");
    }
    return steps;
  }

  private Step step() {
    if (in.is("<<") || in.is("DECLARE") || in.is("BEGIN")) {
      return block();
    }
    if (in.peek().isAny(Set.of("LOOP", "WHILE", "FOR", "FOREACH"))) {
      return loop();
    }
    if (isAssignment()) {
      return assignment();
    }
    String verb = in.peek().key();
    if (TRANSACTIONS.contains(verb) || verb.matches("CALL|ASSERT")) {
      throw SqlError.unsupported(verb + " in PL/pgSQL", MANUAL);
    }
    int start = in.index();
    in.next();
    return switch (verb) {
      case "IF" -> choice();
      case "CASE" -> caseChoice();
      case "EXIT", "CONTINUE" -> leave(verb.equals("EXIT"));
      case "RETURN" -> returned();
      case "RAISE" -> raise();
      case "NULL" -> NOTHING;
      case "GET" -> diagnostics();
      case "PERFORM" -> new Step.Perform(text.expression());
      case "NOTIFY" -> notification();
      case "EXECUTE" -> execute();
      case "OPEN", "FETCH", "MOVE", "CLOSE" -> throw cursor();
      default -> {
        in.seek(start);
        if (!STATEMENTS.contains(verb)) {
          throw in.expected("a statement that PL/pgSQL supports");
        }
        yield text.statement();
      }
    };
  }

  private static Fragment literal(String value) {
    return Fragment.ofExpression(Token.literal(value));
  }

  private boolean isAssignment() {
    int ahead = 1;
    while (in.peek(ahead).is(".")) {
      ahead += 2;
    }
    return in.peek(ahead).isAny(Set.of(":=", "=", "["));
  }

  private Step assignment() {
    List<String> target = text.target();
    if (in.is("[")) {
      throw SqlError.unsupported("assignment to a subscript", "assign the whole value");
    }
    in.expectAny(":=", "=");
    return new Step.Assign(target, text.expression());
  }

  private Step choice() {
    Fragment condition = text.expression("THEN");
    in.expect("THEN");
    List<Step> then = steps();
    if (!in.takeAny("ELSIF", "ELSEIF").isEmpty()) {
      return new Step.If(condition, then, List.of(in.nested(this::choice)));
    }
    List<Step> otherwise = in.after("ELSE", this::steps).orElse(List.of());
    in.expect("END", "IF");
    return new Step.If(condition, then, otherwise);
  }

  /// Reads the remaining branches of CASE.
  private List<Step> branches(boolean hasOperand) {
    if (!in.take("WHEN")) {
      Step notFound =
          new Step.Raise(
              "EXCEPTION",
              List.of("case not found"),
              List.of(),
              Map.of("ERRCODE", literal("20000")));
      return in.after("ELSE", this::steps).orElse(List.of(notFound));
    }
    String written = text.until("THEN");
    String test = hasOperand ? Token.quoted(CASE_OPERAND) + " IN (" + written + ")" : written;
    in.expect("THEN");
    Fragment condition = text.noted(Fragment.ofExpression(test));
    return List.of(new Step.If(condition, steps(), in.nested(() -> branches(hasOperand))));
  }

  private Step caseChoice() {
    Optional<Fragment> operand =
        in.is("WHEN") ? Optional.empty() : Optional.of(text.expression("WHEN"));
    List<Step> body = branches(operand.isPresent());
    in.expect("END", "CASE");
    return new Step.Block(
        List.of(
            new Step.Declaration(CASE_OPERAND, new Step.Shape.Named("", List.of()), true, operand)),
        body,
        List.of());
  }

  private Step loop() {
    var body = new ArrayList<Step>();
    Step.Range range = new Step.Range.Endless();
    if (in.take("WHILE")) {
      body.add(new Step.If(text.expression("LOOP"), List.of(), List.of(new Step.Leave(true))));
    } else if (in.take("FOREACH")) {
      List<String> into = text.target();
      in.refuse("SLICE", "arrays have one dimension");
      in.expect("IN", "ARRAY");
      range = new Step.Range.Elements(into, text.expression("LOOP"));
    } else if (in.take("FOR")) {
      range = range(in.list(text::target));
    }
    in.expect("LOOP");
    loops++;
    body.addAll(steps());
    in.expect("END", "LOOP");
    loops--;
    return new Step.Loop(range, body);
  }

  private Step.Range range(List<List<String>> into) {
    in.expect("IN");
    if (in.take("EXECUTE")) {
      Fragment sql = text.expression("USING", "LOOP");
      return new Step.Range.Rows(into, new Step.Command(sql, true, arguments()));
    }
    boolean isReverse = in.take("REVERSE");
    Optional<List<Fragment>> bounds = text.bounds();
    if (bounds.isEmpty()) {
      Fragment query = text.noted(new Fragment(text.until("LOOP")));
      if (isReverse || !query.isData()) {
        throw cursor();
      }
      return new Step.Range.Rows(into, new Step.Command(query, false, List.of()));
    }
    if (into.size() > 1 || into.getFirst().size() > 1) {
      throw new SqlError("42601", "integer FOR loop must have only one target variable");
    }
    return new Step.Range.Counted(
        into.getFirst().getFirst(),
        bounds.get().getFirst(),
        bounds.get().getLast(),
        in.after("BY", () -> text.expression("LOOP")).orElse(Fragment.ofExpression("1")),
        isReverse);
  }

  private List<Fragment> arguments() {
    return in.after("USING", () -> in.list(() -> text.expression(",", "INTO", "LOOP")))
        .orElse(List.of());
  }

  private Step execute() {
    Fragment sql = text.expression("INTO", "USING");
    List<Fragment> arguments = arguments();
    boolean hasInto = in.take("INTO");
    boolean isStrict = hasInto && in.take("STRICT");
    List<List<String>> into = hasInto ? in.list(text::target) : List.of();
    return new Step.Run(
        new Step.Command(sql, true, arguments.isEmpty() ? arguments() : arguments), into, isStrict);
  }

  private Step leave(boolean isExit) {
    if (loops == 0) {
      throw new SqlError("42601", "EXIT or CONTINUE is not within a loop");
    }
    var leave = new Step.Leave(isExit);
    return in.take("WHEN") ? new Step.If(text.expression(), List.of(leave), List.of()) : leave;
  }

  private Step returned() {
    if (in.is("NEXT") || in.is("QUERY")) {
      throw SqlError.unsupported("RETURN " + in.peek().key(), "return one value");
    }
    if (!hasResult && !in.is(";")) {
      throw new SqlError("42804", "RETURN cannot have a value in DO or a function returning void");
    }
    return new Step.Return(hasResult ? Optional.of(text.expression()) : Optional.empty());
  }

  private Step raise() {
    if (in.is(";")) {
      return new Step.RaiseAgain();
    }
    String level = in.takeAny("DEBUG", "LOG", "INFO", "NOTICE", "WARNING", "EXCEPTION");
    List<String> format = List.of();
    var arguments = new ArrayList<Fragment>();
    var options = new LinkedHashMap<String, Fragment>();
    if (in.is(Token.Category.STRING)) {
      format = formatParts(in.next().value());
      while (in.take(",")) {
        arguments.add(text.expression(",", "USING"));
      }
      if (arguments.size() != format.size() - 1) {
        throw new SqlError(
            "42601",
            "too %s parameters specified for RAISE"
                .formatted(arguments.size() < format.size() ? "few" : "many"));
      }
    } else if (!in.is("USING")) {
      in.take("SQLSTATE");
      String condition = in.next().value();
      Conditions.state(condition);
      options.put("ERRCODE", literal(condition));
    }
    for (boolean hasMore = in.take("USING"); hasMore; hasMore = in.take(",")) {
      if (!in.peek().isAny(RAISE_OPTIONS)) {
        throw SqlError.unsupported("RAISE with " + in.next().key(), "use DETAIL");
      }
      String name = in.next().key();
      in.expectAny("=", ":=");
      if (options.put(name, text.expression(",")) != null
          || (name.equals("MESSAGE") && !format.isEmpty())) {
        throw new SqlError("42601", "RAISE option already specified: " + name);
      }
    }
    return new Step.Raise(level.isEmpty() ? "EXCEPTION" : level, format, arguments, options);
  }

  private static List<String> formatParts(String format) {
    var parts = new ArrayList<String>();
    var part = new StringBuilder();
    Matcher sign = Pattern.compile("%%?").matcher(format);
    while (sign.find()) {
      sign.appendReplacement(part, sign.group().substring(1));
      if (sign.group().length() == 1) {
        parts.add(part.toString());
        part.setLength(0);
      }
    }
    parts.add(sign.appendTail(part).toString());
    return parts;
  }

  private Step diagnostics() {
    in.refuse("STACKED DIAGNOSTICS", "read SQLSTATE and SQLERRM");
    in.take("CURRENT");
    in.expect("DIAGNOSTICS");
    List<String> target = text.target();
    in.expectAny("=", ":=");
    if (!in.take("ROW_COUNT") || in.is(",")) {
      throw SqlError.unsupported("GET DIAGNOSTICS of more than ROW_COUNT", MANUAL);
    }
    return new Step.Assign(target, Fragment.ofExpression(Token.quoted(Program.ROW_COUNT)));
  }

  private Step notification() {
    String channel = Token.literal(in.label());
    String payload = in.take(",") ? in.next().sql() : "''";
    // Unlike PERFORM, it leaves FOUND as it is.
    Fragment call = Fragment.ofExpression("pg_notify(" + channel + ", " + payload + ") IS NULL");
    return new Step.If(text.noted(call), List.of(), List.of());
  }
}
