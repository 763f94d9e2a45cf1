package meridian.sql.routine;

import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.Fragment;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.Tokens;
import org.h2.value.ValueBigint;

/// Compiles the steps of PL/pgSQL that run SQL statements.
record StatementSteps(ProgramText text, Tokens in) {
  private static final Set<String> REFUSED =
      Token.words("COMMIT ROLLBACK SAVEPOINT RELEASE START ABORT CALL ASSERT");
  private static final Set<String> STATEMENTS =
      Token.words(
          "SELECT WITH VALUES TABLE ( INSERT UPDATE DELETE MERGE EXPLAIN CREATE ALTER DROP COMMENT"
              + " TRUNCATE REFRESH REINDEX ANALYZE GRANT REVOKE SET RESET SHOW LOCK LISTEN"
              + " UNLISTEN DISCARD DO");

  /// The variables for the first row of a statement.
  private record Into(boolean isStrict, List<List<String>> targets) {
    void assign(Frame frame, Host.Rows rows, boolean isChange) throws SQLException {
      if (isStrict && rows.count() == 0) {
        throw new SQLException("query returned no rows", "P0002");
      }
      if (rows.count() > 1 && (isStrict || isChange)) {
        throw new SQLException("query returned more than one row", "P0003");
      }
      frame.assignRow(targets, rows, 0);
    }
  }

  Step statement() {
    String verb = in.peek().key();
    if (REFUSED.contains(verb)) {
      throw SqlError.unsupported(verb + " in PL/pgSQL", Program.MANUAL);
    }
    return switch (in.takeAny("GET", "PERFORM", "NOTIFY", "EXECUTE")) {
      case "GET" -> diagnostics();
      case "PERFORM" -> {
        Fragment query = text.expression();
        yield frame -> frame.perform(query);
      }
      case "NOTIFY" -> notification();
      case "EXECUTE" -> execute();
      default -> plain(verb);
    };
  }

  static SqlError cursor() {
    return SqlError.unsupported("a cursor in PL/pgSQL", "use FOR with a query");
  }

  /// Reads an SQL statement, and takes its INTO clause out.
  private Step plain(String verb) {
    if (!STATEMENTS.contains(verb)) {
      throw verb.matches("OPEN|FETCH|MOVE|CLOSE")
          ? cursor()
          : in.expected("a statement that PL/pgSQL supports");
    }
    boolean isChange = verb.matches("INSERT|UPDATE|DELETE");
    boolean mayHaveInto = isChange || verb.matches("SELECT|WITH|VALUES|\\(");
    String head =
        text.until(
            token -> mayHaveInto && token.is("INTO") && !in.peek(-1).key().matches("INSERT|MERGE"));
    Optional<Into> into = into();
    Fragment sql = text.statement(in.is(";") ? head : head + " " + text.until());
    return frame -> {
      Host.Rows rows = frame.perform(sql);
      if (into.isPresent()) {
        into.get().assign(frame, rows, isChange);
      } else if (rows.columns().isPresent()) {
        throw new SQLException(
            "query has no destination for result data: add INTO, or use PERFORM", "42601");
      }
    };
  }

  private Optional<Into> into() {
    return in.after("INTO", () -> new Into(in.take("STRICT"), in.list(text::target)));
  }

  private Step execute() {
    Fragment sql = text.expression("INTO", "USING");
    Optional<Into> early = into();
    Step.Term<Host.Rows> statement = dynamic(sql);
    Optional<Into> into = early.or(this::into);
    return frame -> {
      Host.Rows rows = statement.of(frame);
      frame.rowCount = rows.count();
      if (into.isPresent()) {
        into.get().assign(frame, rows, false);
      }
    };
  }

  /// Reads the arguments of EXECUTE.
  Step.Term<Host.Rows> dynamic(Fragment expression) {
    List<Fragment> arguments =
        in.take("USING") ? in.list(() -> text.expression(",", "INTO", "LOOP")) : List.of();
    return frame -> {
      String sql = frame.text(expression, "query string argument of EXECUTE is null");
      var values = new Variables("");
      for (Fragment argument : arguments) {
        values.declare("$" + (values.count() + 1), frame.value(argument));
      }
      Host.Rows last = Host.Rows.counted(0);
      for (Fragment statement : SqlError.checked(sql, () -> Fragment.split(sql))) {
        last = frame.run(statement, values);
      }
      return last;
    };
  }

  private Step diagnostics() {
    in.refuse("STACKED DIAGNOSTICS", "read SQLSTATE and SQLERRM");
    in.take("CURRENT");
    in.expect("DIAGNOSTICS");
    List<String> target = text.target();
    in.expectAny("=", ":=");
    if (!in.take("ROW_COUNT") || in.is(",")) {
      throw SqlError.unsupported("GET DIAGNOSTICS of more than ROW_COUNT", Program.MANUAL);
    }
    return frame ->
        frame.assign(target, new Datum.Scalar("bigint", ValueBigint.get(frame.rowCount)));
  }

  private Step notification() {
    String channel = Token.literal(in.label());
    String payload = in.take(",") ? in.next().sql() : "''";
    Fragment call = text.statement("SELECT pg_notify(" + channel + ", " + payload + ") IS NULL");
    return frame -> frame.run(call);
  }
}
