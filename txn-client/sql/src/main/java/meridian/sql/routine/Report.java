package meridian.sql.routine;

import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import meridian.sql.syntax.Conditions;
import meridian.sql.syntax.SqlError;
import org.h2.jdbc.JdbcException;

/// A notice or an error, as RAISE gives it.
///
/// @param level such as NOTICE or EXCEPTION
/// @param fields the further options of RAISE, such as DETAIL, by name
public record Report(String level, String state, String message, Map<String, String> fields) {
  public static final String EXCEPTION = "EXCEPTION";

  /// An error that a program has raised. Its SQLSTATE is PostgreSQL's.
  public static final class Raised extends SQLException {
    private static final long serialVersionUID = 1;
    private final transient Report report;

    Raised(Report report) {
      super(report.message, report.state);
      this.report = report;
    }

    Raised(String message, String state) {
      this(new Report(EXCEPTION, state, message, Map.of()));
    }

    public Report report() {
      return report;
    }
  }

  /// A call or a COPY through which an error has passed, attached to it as a suppressed exception.
  public static final class Context extends Exception {
    private static final long serialVersionUID = 1;

    public Context(String where) {
      super(where, null, false, false);
    }
  }

  /// Describes an error in the engine's words.
  public static Report of(SQLException error) {
    if (error instanceof Raised raised) {
      return raised.report;
    }
    return new Report(
        EXCEPTION,
        Conditions.ofEngine(Objects.requireNonNullElse(error.getSQLState(), "XX000")),
        String.valueOf(
            error instanceof JdbcException h2
                ? h2.getOriginalMessage()
                : (error.getCause() instanceof SqlError cause ? cause : error).getMessage()),
        Map.of());
  }
}
