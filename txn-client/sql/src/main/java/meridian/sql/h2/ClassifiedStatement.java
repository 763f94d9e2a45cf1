package meridian.sql.h2;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import meridian.sql.bind.Translation;
import meridian.sql.dialect.Dialect;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.types.Type;
import org.h2.value.Value;

/// The properties of a statement that determine how a session runs it.
///
/// @param sql the user's text
/// @param translation its translation for H2
/// @param writes how the rows that it changes are written
/// @param isOneRequest whether a query probably needs only one store request, whose result is
///   consistent without commit validation
/// @param alters whether it may copy a table
/// @param renames whether it renames a table, view or column
/// @param createsIndex whether it is a CREATE INDEX
/// @param readsCatalog whether it relies on definitions that no per-table version check covers
/// @param definitions H2's schema modification ID when the statement was planned
public record ClassifiedStatement(
    String sql,
    Translation translation,
    EngineOperators.Installed operators,
    WriteStrategy writes,
    Kind kind,
    boolean isOneRequest,
    boolean alters,
    boolean renames,
    boolean createsIndex,
    boolean readsCatalog,
    long definitions) {
  /// Matches the keyword USING, or a literal or identifier that may contain it and must be skipped.
  private static final Pattern USING =
      Pattern.compile("(?iU)(USING)(?![\\w$])|'[^']*'|\"[^\"]*\"|(?s:\\$\\$.*?\\$\\$)|[\\w$]+");

  /// Kinds of statements.
  public enum Kind {
    QUERY,
    CHANGE,
    DEFINITION,
    BEGIN,
    BEGIN_READ_ONLY,
    COMMIT,
    ROLLBACK,
    SAVEPOINT,
    ROLLBACK_TO_SAVEPOINT,
    RELEASE_SAVEPOINT,
    AUTOCOMMIT_ON,
    AUTOCOMMIT_OFF,
    /// Checks that a table is consistent with its indexes and constraints.
    CHECK_TABLE,
    /// Collects the planner's statistics.
    ANALYZE,
    /// Rebuilds indexes.
    REINDEX,
    /// Sets the read consistency of later queries.
    SET_READS,
    SHOW_READS,
    /// Changes the `LockSettings`.
    SET_LOCKING,
    /// Grants or revokes privileges.
    GRANT,
    SHOW_GRANTS,
    /// Allows existing tables to change to format 2.
    UPGRADE_CATALOG,
    /// Restarts a sequence.
    RESTART_SEQUENCE,
    /// Changes how the connection behaves, and nothing else.
    SETTING;

    /// Returns whether H2, instead of the session, executes this kind of statement.
    public boolean isForH2() {
      return switch (this) {
        case QUERY, CHANGE, DEFINITION, SETTING -> true;
        case BEGIN,
            BEGIN_READ_ONLY,
            COMMIT,
            ROLLBACK,
            SAVEPOINT,
            ROLLBACK_TO_SAVEPOINT,
            RELEASE_SAVEPOINT,
            AUTOCOMMIT_ON,
            AUTOCOMMIT_OFF,
            CHECK_TABLE,
            REINDEX,
            ANALYZE,
            SET_READS,
            SET_LOCKING,
            GRANT,
            SHOW_GRANTS,
            SHOW_READS,
            RESTART_SEQUENCE,
            UPGRADE_CATALOG ->
            false;
      };
    }
  }

  /// Returns the plan of a statement that the session executes without H2.
  public static ClassifiedStatement own(String sql, Kind kind) {
    return new ClassifiedStatement(
        sql,
        Translation.plain(sql),
        EngineOperators.Installed.NONE,
        WriteStrategy.DIRECT,
        kind,
        false,
        false,
        false,
        false,
        false,
        -1);
  }

  /// Whether the parameters have the types that the plan assumes. NULL fits any type.
  public boolean fits(IntFunction<Value> parameters) {
    for (Map.Entry<Integer, Type> assumed : translation.assumed().entrySet()) {
      Value value = parameters.apply(assumed.getKey());
      if (value.getValueType() != Value.NULL
          && !H2Types.ofParameter(value).equals(assumed.getValue())) {
        return false;
      }
    }
    return true;
  }

  /// Returns the statement as translated for H2.
  public String h2Sql() {
    return translation.text().sql();
  }

  /// Returns the argument of AS OF SYSTEM TIME, or empty if the statement reads current data.
  public Optional<String> asOf() {
    return translation.asOf();
  }

  /// Returns the savepoint name at the end of the statement.
  public String savepointName() {
    String text = h2Sql().strip().replaceAll("[;\\s]+$", "");
    int quote = text.endsWith("\"") ? text.lastIndexOf('"', text.length() - 2) : -1;
    return quote >= 0
        ? text.substring(quote + 1, text.length() - 1)
        : text.replaceFirst("(?s).*\\s", "").toLowerCase(Locale.ROOT);
  }

  /// Returns whether this is an EXPLAIN.
  public boolean explains() {
    return kind == Kind.QUERY && sql.strip().toUpperCase(Locale.ROOT).startsWith("EXPLAIN");
  }

  /// Whether it may have FOR UPDATE, which a query that streams from a snapshot would ignore.
  public boolean mayLockRows() {
    return translation.locksRows();
  }

  /// Whether it is a CREATE TABLE.
  public boolean createsTable() {
    return kind == Kind.DEFINITION && h2Sql().matches("(?is)CREATE\\s+TABLE\\b.*");
  }

  /// Whether the statement is a DROP with CASCADE, which also drops dependent views.
  boolean dropsWithViews() {
    if (translation.actions().stream()
        .anyMatch(
            action ->
                (action instanceof SchemaAction.DropRelations relations && relations.cascades())
                    || (action instanceof SchemaAction.DropAuxiliary other && other.cascades()))) {
      return true;
    }
    return kind == Kind.DEFINITION && h2Sql().matches("(?is)DROP\\s+(TABLE|VIEW)\\b.*\\sCASCADE");
  }

  /// Whether the statement is an ALTER TABLE without CASCADE, which may drop a column but not the
  /// foreign keys that reference it.
  boolean keepsForeignKeys() {
    return alters && !Dialect.withoutComments(sql).matches("(?is).*\\sCASCADE[\\s;]*");
  }

  /// Returns whether this is an ALTER TABLE that converts values with USING.
  boolean converts() {
    return alters
        && USING
            .matcher(Dialect.withoutComments(h2Sql()))
            .results()
            .anyMatch(one -> one.group(1) != null);
  }

  public boolean hasAction(Class<? extends SchemaAction> action) {
    return translation.actions().stream().anyMatch(action::isInstance);
  }

  /// Whether it calls a function that locks or notifies, which cannot run on a snapshot.
  public boolean hasEffects() {
    return mayLockRows() && h2Sql().contains(EffectFunctions.ALIAS + "(");
  }
}
