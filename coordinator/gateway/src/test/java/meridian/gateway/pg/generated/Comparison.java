package meridian.gateway.pg.generated;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import meridian.sql.Local;

/// Runs generated statements in one way on a gateway and on PostgreSQL.
record Comparison(Connection gateway, Connection postgres, Mode mode) {
  enum Mode {
    QUERY,
    PREPARED,
    VIEW,
    /// Several statements, which are rolled back.
    SCRIPT
  }

  enum Verdict {
    SAME_ROWS,
    BOTH_FAIL,
    /// The gateway says that it lacks a feature.
    REFUSED,

    OTHER_ROWS,
    /// Only PostgreSQL fails.
    MISSING_ERROR,
    EXTRA_ERROR,
    INTERNAL_ERROR;

    boolean differs() {
      return compareTo(OTHER_ROWS) >= 0;
    }
  }

  /// @param template the form that the verdict is about
  record Outcome(Verdict verdict, String template, String detail) {}

  /// Compares a statement. A difference is traced to the smallest operand that has one.
  Outcome of(Term.Form statement) throws SQLException {
    return traced(statement, run(statement, statement.template()));
  }

  private Outcome traced(Term.Form form, Outcome whole) throws SQLException {
    if (!whole.verdict().differs()) {
      return whole;
    }

    for (Term operand : form.operands()) {
      if (operand instanceof Term.Form inner && !inner.template().startsWith("\"")) {
        for (Outcome part : alone(inner)) {
          if (whole.verdict() == Verdict.INTERNAL_ERROR
              ? part.verdict() == whole.verdict()
              : part.verdict().differs()) {
            return traced(inner, part);
          }
        }
      }
    }
    return whole;
  }

  /// Compares an expression, row by row if one row's error may hide the others.
  private List<Outcome> alone(Term.Form expression) throws SQLException {
    String query = "select id, «» x from t";
    Outcome all = run(new Term.Form(query, List.of(expression)), expression.template());
    var outcomes = new ArrayList<>(List.of(all));
    for (int id = 0;
        id < Grammar.ROWS && all.verdict() != Verdict.SAME_ROWS && !all.verdict().differs();
        id++) {
      outcomes.add(
          run(
              new Term.Form(query + " where id = " + id, List.of(expression)),
              expression.template()));
    }
    return outcomes;
  }

  private Outcome run(Term.Form statement, String template) throws SQLException {
    String script = script(statement);
    boolean changes =
        mode == Mode.VIEW || mode == Mode.SCRIPT || statement.template().contains(" returning ");
    Answer theirs = answer(postgres, script, changes);
    Answer ours = answer(gateway, script, changes);
    if (ours instanceof Answer.Rows our && theirs instanceof Answer.Rows their) {
      if (our.equals(their)) {
        return new Outcome(Verdict.SAME_ROWS, template, "");
      }
      List<String> actual = rows(our, statement);
      List<String> expected = rows(their, statement);
      return new Outcome(
          our.types().equals(their.types()) && actual.equals(expected)
              ? Verdict.SAME_ROWS
              : Verdict.OTHER_ROWS,
          template,
          detail(script, beyond(actual, expected), beyond(expected, actual)));
    }
    return new Outcome(
        ofFailure(state(ours), state(theirs)), template, detail(script, ours, theirs));
  }

  private static String detail(String script, Object ours, Object theirs) {
    return script + "\n  gateway " + ours + "\n  PostgreSQL " + theirs;
  }

  /// Returns the rows that the others lack, or all rows if there is no such row.
  private static List<String> beyond(List<String> rows, List<String> others) {
    return others.containsAll(rows)
        ? rows
        : rows.stream().filter(row -> !others.contains(row)).toList();
  }

  private List<String> rows(Answer.Rows answer, Term.Form statement) {
    List<String> rows = answer.normalized();
    return statement.template().endsWith(", id") ? rows : rows.stream().sorted().toList();
  }

  private static String state(Answer answer) {
    return answer instanceof Answer.Failure failure ? failure.state() : "";
  }

  private static Verdict ofFailure(String ours, String theirs) {
    if (ours.isEmpty()) {
      return theirs.equals("0A000") ? Verdict.REFUSED : Verdict.MISSING_ERROR;
    }
    if (!ours.matches("(0A|2[123B]|42|54)...")) {
      return Verdict.INTERNAL_ERROR;
    }
    if (!theirs.isEmpty()) {
      return Verdict.BOTH_FAIL;
    }
    return ours.equals("0A000") ? Verdict.REFUSED : Verdict.EXTRA_ERROR;
  }

  private String script(Term.Form statement) {
    return switch (mode) {
      case QUERY, SCRIPT -> statement.sql(UnaryOperator.identity());
      case VIEW -> "create view v as " + statement.sql(UnaryOperator.identity()) + "; table v";
      case PREPARED -> {
        // Equal literals are one parameter, so that it has uses of several types.
        var values = new ArrayList<String>();
        String sql =
            statement.sql(
                literal -> {
                  if (!values.contains(literal) || literal.equals("null")) {
                    values.add(literal);
                  }
                  return "$" + (values.lastIndexOf(literal) + 1);
                });
        yield "deallocate all; prepare p as "
            + sql
            + "; execute p"
            + (values.isEmpty() ? "" : "(" + String.join(", ", values) + ")");
      }
    };
  }

  private static Answer answer(Connection connection, String script, boolean changes)
      throws SQLException {
    Answer answer = Answer.of(connection, changes ? "begin; " + script : script);
    if (changes) {
      Local.each(connection, "rollback");
    }
    return answer;
  }
}
