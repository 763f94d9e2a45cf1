package meridian.sql.engine.session;

import java.util.Optional;
import java.util.Set;
import meridian.client.MeridianException;
import meridian.client.PermanentException;
import meridian.client.RetriableException;
import meridian.model.AbortReason;
import meridian.model.ErrorReason;
import meridian.model.Key;
import meridian.model.RefusalDetail;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.syntax.SqlError;

/// Translates the errors of the store into SQL errors.
public final class StoreErrors {
  /// The classes of SQLSTATE that concern the connection, the statement's text, the transaction's
  /// state, limits and cancellation.
  private static final Set<String> INDEPENDENT_OF_ROWS =
      Set.of("08", "0A", "25", "28", "40", "42", "53", "54", "55", "57");

  private StoreErrors() {}

  public static SqlError translated(MeridianException error) {
    return translated(error, Catalog.EMPTY);
  }

  /// The error for a failed attempt to connect.
  public static SqlError notConnected(RuntimeException error) {
    return error instanceof MeridianException refused
            && refused.errorReason() == ErrorReason.UNAUTHENTICATED
        ? translated(refused)
        : causedBy(error, "08001", String.valueOf(error.getMessage()));
  }

  /// @param catalog used to name a table instead of its keys
  public static SqlError translated(MeridianException error, Catalog catalog) {
    return causedBy(error, state(error), message(error, catalog));
  }

  private static SqlError causedBy(RuntimeException cause, String state, String message) {
    var error = new SqlError(state, message);
    error.initCause(cause);
    return error;
  }

  private static String message(MeridianException error, Catalog catalog) {
    return switch (error.detail()) {
      case RefusalDetail.MissingRight(var user, var isWrite, var key) ->
          "permission denied: " + refusal(user, isWrite ? "write" : "read", key, catalog);
      case RefusalDetail.MissingMemberRight(var member, var key) ->
          "permission denied: " + memberRefusal(member, key, catalog);
      case RefusalDetail.Plain _ ->
          error
              .key()
              .filter(
                  key ->
                      error.errorReason() == ErrorReason.CONFLICT && SqlKeyLayout.isReserved(key))
              .map(
                  key ->
                      "could not serialize access: another session has changed "
                          + changed(key, catalog))
              .orElse(String.valueOf(error.getMessage()));
    };
  }

  /// Names the subject of a conflict at a key, or at a range that begins with it.
  private static String changed(Key key, Catalog catalog) {
    if (key.startsWith(SqlKeyLayout.catalog(catalog.database()))) {
      return "a definition of this database since the transaction read them";
    }
    return catalog.all(Definition.Sequence.class).stream()
            .filter(sequence -> key.equals(SqlKeyLayout.counter(sequence.number())))
            .map(sequence -> "sequence " + sequence.name())
            .findFirst()
            .orElseGet(() -> tableOf(key, catalog))
        + " since it was read";
  }

  /// Returns the error message for a user who was denied access to a key.
  ///
  /// @param verb `read` or `write`
  private static String refusal(String user, String verb, Key denied, Catalog catalog) {
    Key key = SqlKeyLayout.unplaced(denied);
    boolean reads = verb.equals("read");
    String remedy = ": an administrator can GRANT " + (reads ? "SELECT" : "ALL") + " ON ";
    for (Definition.Named one : Grants.grantable(catalog)) {
      if (Grants.prefixes(one).stream().anyMatch(key::startsWith)) {
        return "user " + user + " may not " + verb + " " + one.name() + remedy + one.name();
      }
    }
    if (key.startsWith(SqlKeyLayout.coordination(catalog.database()))) {
      return "user "
          + user
          + " may not use advisory locks or notifications: an administrator can GRANT ALL ON any table";
    }
    String ofDefinitions =
        catalog.database().isDefault()
            ? "ALL DATABASES"
            : "ALL OBJECTS IN DATABASE and this database's name";
    if (key.equals(SqlKeyLayout.truncationGuard(catalog.database()))) {
      return "user %s may not truncate a table whose DELETE triggers would not fire: use DELETE, or an administrator can GRANT ALL ON %s"
          .formatted(user, ofDefinitions);
    }
    return reads
            && (key.startsWith(SqlKeyLayout.catalog(catalog.database()))
                || key.startsWith(SqlKeyLayout.databases()))
        ? "user " + user + " may not read any table" + remedy + "a table"
        : "user "
            + user
            + " may not change definitions: an administrator can GRANT ALL ON "
            + ofDefinitions;
  }

  /// Returns the error message for a federation's member that may not write a key.
  private static String memberRefusal(String member, Key key, Catalog catalog) {
    for (Definition.Named one : catalog.all(Definition.Named.class)) {
      boolean isSequence = key.equals(SqlKeyLayout.counter(one.number()));
      boolean isTable =
          SqlKeyLayout.tableOf(key).equals(Optional.of(one.number()))
              || key.startsWith(SqlKeyLayout.notesOf(one.number()));
      if (isSequence || isTable) {
        return "%s may not write %s: a quorum can add %d to its `%s` in the cluster file"
            .formatted(member, one.name(), one.number(), isTable ? "tables" : "sequences");
      }
    }
    return member
        + " may not change definitions or other shared SQL data: a quorum can give it `write: [sql]` in the cluster file";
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
