package meridian.sql.protocol;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.client.MeridianException;
import meridian.model.ErrorReason;
import meridian.sql.engine.session.Session;
import meridian.sql.engine.session.Source;
import meridian.sql.protocol.BackendMessage.Report;
import meridian.sql.protocol.BackendMessage.Severity;
import meridian.sql.syntax.SqlError;

/// Turns errors and notices into messages.
public final class ErrorReports {
  private ErrorReports() {}

  public static Report fatal(SqlError error) {
    return of(Severity.FATAL, error, fields(error));
  }

  static Report notice(Session.Notice notice) {
    return of(Severity.valueOf(notice.severity()), notice.message(), fields(notice.message()));
  }

  /// @param source the statement to which the error's offset refers
  static Report error(SqlError error, Optional<Source> source) {
    Map<Character, String> fields = fields(error);
    int offset = error.offset().orElse(Integer.MAX_VALUE);
    source
        .filter(one -> offset <= one.text().length())
        .map(one -> one.charactersBefore() + one.text().codePointCount(0, offset) + 1)
        .ifPresent(position -> fields.put('P', position.toString()));
    if (error.state().equals("40001")) {
      fields.putIfAbsent('H', retryHint(error));
    }
    return of(Severity.ERROR, error, fields);
  }

  private static String retryHint(SqlError error) {
    return error.getCause() instanceof MeridianException cause
            && cause.errorReason() == ErrorReason.UNAVAILABLE
        ? "The cluster did not answer in time. Retry the transaction, if possible through another gateway."
        : "Retry the transaction. For an application without retry code, SET meridian.read_committed = on gives PostgreSQL's READ COMMITTED level.";
  }

  private static Report of(Severity severity, SqlError error, Map<Character, String> fields) {
    return new Report(severity, error.state(), String.valueOf(error.getMessage()), fields);
  }

  private static Map<Character, String> fields(SqlError error) {
    var fields = new TreeMap<Character, String>();
    for (SqlError.Part part : SqlError.Part.values()) {
      error.part(part).ifPresent(text -> fields.put(code(part), text));
    }
    return fields;
  }

  private static char code(SqlError.Part part) {
    return switch (part) {
      case DETAIL -> 'D';
      case HINT -> 'H';
      case CONTEXT -> 'W';
      case SCHEMA -> 's';
      case TABLE -> 't';
      case COLUMN -> 'c';
      case DATATYPE -> 'd';
      case CONSTRAINT -> 'n';
      case ROUTINE -> 'R';
    };
  }
}
