package meridian.gateway.pg;

import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.client.MeridianException;
import meridian.gateway.pg.dialect.PgError;
import meridian.gateway.pg.dialect.SqlStates;
import meridian.gateway.pg.wire.BackendMessage;
import meridian.model.ErrorReason;
import meridian.sql.catalog.Catalog;
import meridian.sql.routine.Report;

/// Turns exceptions into error messages.
final class ErrorResponses {
  /// The failure of a prepared statement whose result type has changed with the schema.
  static final class StalePlan extends SQLException {
    private static final long serialVersionUID = 1;

    StalePlan() {
      super("cached plan must not change result type", "0A000");
    }
  }

  /// The codes of the options of RAISE.
  private static final Map<String, Character> FIELDS =
      Map.of("DETAIL", 'D', "HINT", 'H', "CONSTRAINT", 'n');

  /// The position of an error in the client's text, attached to it as a suppressed exception.
  static final class Position extends Exception {
    private static final long serialVersionUID = 1;

    Position(int characters) {
      super(Integer.toString(characters), null, false, false);
    }
  }

  private ErrorResponses() {}

  static BackendMessage.Report of(
      BackendMessage.Severity severity, SQLException failure, Catalog catalog) {
    var fields = new TreeMap<Character, String>();
    Stream.of(failure.getSuppressed())
        .filter(Report.Context.class::isInstance)
        .map(Throwable::getMessage)
        .forEach(where -> fields.merge('W', where, (inner, outer) -> inner + "\n" + outer));
    if (failure instanceof Report.Raised raised) {
      return of(severity, raised.report(), fields);
    }
    PgError error = SqlStates.of(failure, catalog);
    fields.putAll(error.fields());
    if (error.state().equals("40001") && isUnavailable(failure)) {
      fields.put(
          'H',
          "The cluster did not answer in time. Retry the transaction, if possible through another gateway.");
    } else if (error.state().equals("40001")) {
      fields.put(
          'H',
          "Retry the transaction. For an application without retry code, SET meridian.read_committed = on gives PostgreSQL's READ COMMITTED level.");
    }
    Stream.of(failure.getSuppressed())
        .filter(Position.class::isInstance)
        .forEach(position -> fields.put('P', position.getMessage()));
    if (failure instanceof StalePlan) {
      fields.put(
          'R', "RevalidateCachedQuery"); // this name makes drivers prepare the statement again
    }
    return new BackendMessage.Report(severity, error.state(), error.message(), fields);
  }

  static BackendMessage.Report of(
      BackendMessage.Severity severity, Report raised, Map<Character, String> context) {
    var fields = new TreeMap<>(context);
    raised
        .fields()
        .forEach((name, text) -> fields.put(Objects.requireNonNull(FIELDS.get(name)), text));
    return new BackendMessage.Report(severity, raised.state(), raised.message(), fields);
  }

  private static boolean isUnavailable(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(
            cause ->
                cause instanceof MeridianException known
                    && known.errorReason() == ErrorReason.UNAVAILABLE);
  }
}
