package meridian.sql.engine.session;

import java.util.Set;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.RefusalDetail;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.syntax.SqlError;

/// Translates the errors of the store into SQL errors.
public final class StoreErrors {
  /// The classes of SQLSTATE that concern the connection, the statement's text, the transaction's
  /// state, limits and cancellation.
  private static final Set<String> INDEPENDENT_OF_ROWS =
      Set.of("08", "0A", "25", "28", "40", "42", "53", "54", "55", "57");

  private StoreErrors() {}

  public static SqlError translated(MeridianException error, Catalog catalog) {
    String state = state(error);
    String message = String.valueOf(error.getMessage());
    if (error.detail() instanceof RefusalDetail.MissingRight(var user, var isWrite, var key)) {
      message =
          "permission denied for %s: user %s may not %s it"
              .formatted(tableOf(key, catalog), user, isWrite ? "change" : "read");
    } else if (error.errorReason() == ErrorReason.CONFLICT
        && error.key().flatMap(SqlKeyLayout::tableOf).isPresent()) {
      message =
          "could not serialize access: another session has changed %s since it was read"
              .formatted(tableOf(error.key().get(), catalog));
    }
    var translated = new SqlError(state, message);
    translated.initCause(error);
    return translated;
  }

  /// Names what a key belongs to.
  static String tableOf(Key key, Catalog catalog) {
    return SqlKeyLayout.tableOf(key)
        .flatMap(catalog::table)
        .map(table -> "table " + table.name())
        .orElse("the database");
  }

  private static String state(MeridianException error) {
    if (error.reason().filter(why -> why.kind() == AbortReason.Kind.CANCELLED).isPresent()) {
      return "57014";
    }
    return switch (error.errorReason()) {
      case INVALID_ARGUMENT -> "22023";
      case UNAUTHENTICATED -> "28000";
      case PERMISSION_DENIED -> "42501";
      case NOT_FOUND -> "42704";
      case LIMIT_EXCEEDED -> "54000";
      case SNAPSHOT_TOO_OLD -> error instanceof RetriableException ? "40001" : "72000";
      case CONFLICT, RESOURCE_EXHAUSTED -> "40001";
      case UNAVAILABLE ->
          error instanceof PermanentException && error.reason().isEmpty() ? "XX001" : "40001";
      // Frameworks retry after class 40, and this transaction may have committed.
      case OUTCOME_UNKNOWN -> "08007";
    };
  }

  /// Whether an error may be due to rows that were not current.
  static boolean mayDependOnRows(SqlError error) {
    return !INDEPENDENT_OF_ROWS.contains(error.state().substring(0, 2));
  }

  /// Whether an error may be due to definitions that are not current, although their stamps are.
  static boolean mayDependOnCatalog(SqlError error) {
    return !error.state().matches("(08|23|25|28|40|53|54|57)...|55P03");
  }
}
