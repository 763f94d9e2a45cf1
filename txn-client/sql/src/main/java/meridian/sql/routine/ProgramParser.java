package meridian.sql.routine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import meridian.sql.syntax.TypeName;
import org.h2.value.ValueNull;

/// Compiles the blocks, branches and jumps of PL/pgSQL.
///
/// @param hasResult whether RETURN takes a value
record ProgramParser(ProgramText text, Tokens in, boolean hasResult, boolean isInLoop) {
  private static final String CASE_OPERAND = "case operand";
  private static final Set<String> ENDS = Token.words("END ELSE ELSIF ELSEIF WHEN EXCEPTION");

  Step block() {
    if (in.is("<<")) {
      throw SqlError.unsupported("a label in PL/pgSQL", "use a variable to leave an outer loop");
    }
    var steps = new ArrayList<Step>();
    while (in.take("DECLARE")) {
      while (!in.is("BEGIN") && !in.is("DECLARE")) {
        steps.add(declaration());
        in.expect(";");
      }
    }
    in.expect("BEGIN");
    Step body = steps();
    steps.add(in.take("EXCEPTION") ? new ErrorSteps(text, in).guarded(body, this::steps) : body);
    in.expect("END");
    return Step.scope(steps);
  }

  private Step declaration() {
    String name = in.label();
    in.refuse("ALIAS FOR", "name the parameter");
    if (in.peek().isAny(Set.of("CURSOR", "SCROLL", "REFCURSOR")) || in.is("NO", "SCROLL")) {
      throw StatementSteps.cursor();
    }
    boolean isConstant = in.take("CONSTANT");
    boolean isRecord = in.take("RECORD");
    Step.Term<Datum> blank = isRecord ? frame -> Datum.Composite.UNASSIGNED : type();
    in.refuse("COLLATE", "omit it");
    in.refuse("NOT NULL", "omit it");
    Step.Term<Datum> initial =
        in.takeAny(":=", "=", "DEFAULT").isEmpty() ? frame -> Datum.Scalar.NULL : value();
    return frame -> {
      Datum value = initial.of(frame);
      Variables.Variable variable = frame.variables.declare(name, blank.of(frame));
      variable.takesAnyRow = isRecord;
      frame.assign(List.of(name), value);
      variable.isConstant = isConstant;
    };
  }

  private Step.Term<Datum> value(String... ends) {
    Fragment expression = text.expression(ends);
    return frame -> frame.value(expression);
  }

  /// Reads a type, for its NULL. It is resolved each time, since tables may change.
  private Step.Term<Datum> type() {
    int start = in.index();
    List<String> name = text.variable();
    if (in.take("%", "ROWTYPE")) {
      return frame -> frame.blankRow("*", name);
    }
    if (in.take("%", "TYPE")) {
      List<String> table = name.subList(0, name.size() - 1);
      return frame ->
          table.isEmpty() || frame.variables.find(name).isPresent()
              ? frame.variables.require(name).value()
              : frame.blankRow(Token.quoted(name.getLast()), table).fields().getFirst();
    }
    in.seek(start);
    TypeName parsed = TypeName.parse(in);
    String written = in.textSince(start);
    String type =
        written.contains("(") || parsed.element().equals("CHAR")
            ? written
            : FunctionTypes.of(parsed);
    boolean mayBeTable = !FunctionTypes.isBuiltIn(type) && !type.matches(".*[(\\[].*");
    return frame ->
        mayBeTable && frame.isRelation(name)
            ? frame.blankRow("*", name)
            : new Datum.Scalar(type, ValueNull.INSTANCE);
  }

  private Step steps() {
    var steps = new ArrayList<Step>();
    while (!in.peek().isAny(ENDS)) {
      int line = text.line();
      steps.add(frame -> frame.line = line);
      steps.add(in.nested(this::step));
      in.expect(";");
    }
    return Step.scope(steps);
  }

  private Step step() {
    if (in.is("<<") || in.is("DECLARE") || in.is("BEGIN")) {
      return block();
    }
    if (in.peek().isAny(Set.of("LOOP", "WHILE", "FOR", "FOREACH"))) {
      return new LoopSteps(text, in).loop(new ProgramParser(text, in, hasResult, true)::steps);
    }
    if (isAssignment()) {
      return assignment();
    }
    return switch (in.takeAny("IF", "CASE", "EXIT", "CONTINUE", "RETURN", "RAISE", "NULL")) {
      case "IF" -> branches("IF", "%s");
      case "CASE" -> in.take("WHEN") ? branches("CASE", "%s") : caseOfOperand();
      case "EXIT", "CONTINUE" -> leave(Step.Jump.valueOf(in.peek(-1).key()));
      case "RETURN" -> returned();
      case "RAISE" -> new ErrorSteps(text, in).raise();
      case "NULL" -> Step.NOTHING;
      default -> new StatementSteps(text, in).statement();
    };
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
    Fragment value = text.expression();
    return frame -> frame.assign(target, frame.value(value));
  }

  /// Reads the remaining branches of IF or CASE.
  ///
  /// @param test the format that makes a condition of the text before THEN
  private Step branches(String kind, String test) {
    Fragment condition = text.statement("SELECT " + test.formatted(text.until("THEN")));
    in.expect("THEN");
    Step then = steps();
    boolean isLast = kind.equals("IF") ? in.takeAny("ELSIF", "ELSEIF").isEmpty() : !in.take("WHEN");
    Step otherwise = isLast ? lastBranch(kind) : in.nested(() -> branches(kind, test));
    return frame -> (frame.holds(condition) ? then : otherwise).run(frame);
  }

  private Step lastBranch(String kind) {
    Optional<Step> given = in.after("ELSE", this::steps);
    in.expect("END", kind);
    return given.orElse(kind.equals("IF") ? Step.NOTHING : ProgramParser::caseNotFound);
  }

  private static void caseNotFound(Frame frame) throws SQLException {
    throw new Report.Raised("case not found", "20000");
  }

  private Step caseOfOperand() {
    Fragment operand = text.expression("WHEN");
    in.expect("WHEN");
    return Step.scope(
        List.of(
            frame -> frame.variables.declare(CASE_OPERAND, frame.convert(frame.value(operand), "")),
            branches("CASE", Token.quoted(CASE_OPERAND) + " IN (%s)")));
  }

  private Step leave(Step.Jump jump) {
    if (!isInLoop) {
      throw new SqlError("42601", "EXIT or CONTINUE is not within a loop");
    }
    Optional<Fragment> condition = in.after("WHEN", text::expression);
    return frame ->
        frame.jump = condition.isEmpty() || frame.holds(condition.get()) ? jump : Step.Jump.NONE;
  }

  private Step returned() {
    if (in.is("NEXT") || in.is("QUERY")) {
      throw SqlError.unsupported("RETURN " + in.peek().key(), "return one value");
    }
    if (!hasResult && !in.is(";")) {
      throw new SqlError("42804", "RETURN cannot have a value in DO or a function returning void");
    }
    Step.Term<Datum> value = hasResult ? value() : frame -> Datum.Scalar.NULL;
    return frame -> frame.end(value.of(frame));
  }
}
