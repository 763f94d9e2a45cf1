package meridian.sql.engine.routine;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.PseudoType.ANY;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;

/// Compiles the blocks, branches and jumps of PL/pgSQL.
///
/// @param found the variable FOUND
record BlockParser(Source source, Tokens in, Variable found) {
  private static final Set<String> ENDS = Token.words("END ELSE ELSIF ELSEIF WHEN EXCEPTION");
  private static final Set<String> LOOPS = Token.words("LOOP WHILE FOR FOREACH");

  static Program compile(String body, Compilation unit) {
    var source = new Source(body, unit);
    Names names = Returns.withOutputs(unit.arguments(), unit);
    Variable found = unit.declare(new Field("found", BOOL));
    var parser = new BlockParser(source, source.in, found);
    parser.options();
    Step block = parser.block(parser.label(), names.with(found));
    source.in.take(";");
    source.in.expectEnd();
    Step end = new Returns(parser).atEnd();
    return unit.finish(
        Step.sequence(List.of(Step.of(call -> call.store(found, false)), block, end)), _ -> {});
  }

  private void options() {
    while (in.take("#")) {
      if (!in.take("VARIABLE_CONFLICT") || in.is("USE_VARIABLE")) {
        throw SqlError.unsupported("the option " + in.peek().value(), "remove it");
      }
      source.unit.yieldsToColumns = in.expectAny("ERROR", "USE_COLUMN").equals("USE_COLUMN");
    }
  }

  /// Reads a label, if one comes next.
  private String label() {
    if (!in.take("<<")) {
      return "";
    }
    String label = in.label();
    in.expect(">>");
    return label;
  }

  void endLabel(String label) {
    if (in.peek().isName() && !in.label().equals(label)) {
      throw SqlState.SYNTAX_ERROR.error("end label differs from block's label \"%s\"", label);
    }
  }

  private Step block(String label, Names outer) {
    var exit = new Jump();
    var declarations = new Declarations(source, outer.inBlock(label, exit));
    while (in.take("DECLARE")) {
      while (!in.is("BEGIN") && !in.is("DECLARE")) {
        declarations.parse();
      }
    }
    in.expect("BEGIN");
    Names names = declarations.names();
    Step body = steps(names);
    Step guarded = in.take("EXCEPTION") ? new Handlers(this).guard(body, names) : body;
    in.expect("END");
    endLabel(label);
    Step whole = Step.sequence(Relation.concat(declarations.initializers(), List.of(guarded)));
    return call -> {
      Jump jump = whole.run(call);
      return jump.is(exit) ? Jump.NONE : jump;
    };
  }

  Step steps(Names names) {
    var steps = new ArrayList<Step>();
    while (!in.peek().isAny(ENDS)) {
      int line = source.line();
      Step step = in.nested(() -> step(names));
      in.expect(";");
      steps.add(
          call -> {
            call.line = line;
            return step.run(call);
          });
    }
    return Step.sequence(steps);
  }

  private Step step(Names names) {
    String label = label();
    if (in.peek().isAny(LOOPS)) {
      return new Loops(this).parse(label, names);
    }
    if (!label.isEmpty() || in.is("DECLARE") || in.is("BEGIN")) {
      return block(label, names);
    }
    if (isAssignment()) {
      return assignment(names);
    }
    String verb =
        in.takeAny("IF", "CASE", "EXIT", "CONTINUE", "RETURN", "RAISE", "ASSERT", "GET", "NULL");
    return switch (verb) {
      case "IF" -> conditional(names);
      case "CASE" -> choice(names);
      case "EXIT", "CONTINUE" -> leave(verb, names);
      case "RETURN" -> new Returns(this).parse(names);
      case "RAISE" -> new Raise(source, names).parse();
      case "ASSERT" -> new Raise(source, names).assertion();
      case "GET" -> new Handlers(this).diagnostics(names);
      case "NULL" -> Step.NOTHING;
      default -> new Commands(this).parse(names);
    };
  }

  private boolean isAssignment() {
    int ahead = 1;
    while (in.peek(ahead).is(".")) {
      ahead += 2;
    }
    return in.peek(ahead).isAny(Set.of(":=", "=", "["));
  }

  private Step assignment(Names names) {
    Target whole = Target.of(source.path(), names);
    Optional<Sql> subscript = Optional.empty();
    if (in.take("[")) {
      subscript = in.is(":") ? subscript : Optional.of(source.expression(names, "]", ":"));
      if (!in.take("]") || in.is("[") || in.is(".")) {
        throw SqlError.unsupported("this assignment to a part of an array", "assign one element");
      }
    }
    var target = new Target(whole.variable(), whole.fields(), subscript);
    in.expectAny(":=", "=");
    Sql value = source.expression(names);
    return Step.of(call -> target.assign(call, value.value(call)));
  }

  private record Branch(Sql condition, Step body) {}

  private Branch branch(Sql condition, Names names) {
    in.expect("THEN");
    return new Branch(condition, steps(names));
  }

  private Step firstOf(List<Branch> branches, Step fallback, String kind, Names names) {
    Step otherwise = in.after("ELSE", () -> steps(names)).orElse(fallback);
    in.expect("END", kind);
    return call -> {
      for (Branch branch : branches) {
        if (branch.condition().holds(call)) {
          return branch.body().run(call);
        }
      }
      return otherwise.run(call);
    };
  }

  private Step conditional(Names names) {
    var branches = new ArrayList<Branch>();
    do {
      branches.add(branch(source.expression(names, "THEN"), names));
    } while (!in.takeAny("ELSIF", "ELSEIF").isEmpty());
    return firstOf(branches, Step.NOTHING, "IF", names);
  }

  /// The operand of CASE is evaluated once, into a variable that only the conditions see.
  private Step choice(Names outer) {
    Optional<Sql> operand =
        in.is("WHEN") ? Optional.empty() : Optional.of(source.expression(outer, "WHEN"));
    Variable kept = source.unit.declare(new Field("operand of CASE", ANY));
    Names names = outer.with(kept);
    var branches = new ArrayList<Branch>();
    in.expect("WHEN");
    do {
      String test = source.until(in.offset(), "THEN");
      String condition =
          operand.isEmpty() ? test : Token.quoted(kept.name()) + " IN (" + test + ")";
      branches.add(branch(source.expression(condition, names), outer));
    } while (in.take("WHEN"));
    Step notFound =
        _ -> {
          throw new SqlError("20000", "case not found");
        };
    Step choice = firstOf(branches, notFound, "CASE", outer);
    return call -> {
      operand.ifPresent(value -> call.assign(kept, value.value(call)));
      return choice.run(call);
    };
  }

  private Step leave(String verb, Names names) {
    Optional<String> label =
        in.is(";") || in.is("WHEN") ? Optional.empty() : Optional.of(in.label());
    Jump jump =
        names
            .level(label)
            .flatMap(level -> verb.equals("EXIT") ? level.exit() : level.next())
            .orElseThrow(
                () ->
                    SqlState.SYNTAX_ERROR.error(
                        "%s is not within a loop%s",
                        verb, label.map(name -> " with the label \"" + name + "\"").orElse("")));
    Optional<Sql> condition = in.after("WHEN", () -> source.expression(names));
    return call -> condition.isEmpty() || condition.get().holds(call) ? jump : Jump.NONE;
  }
}
