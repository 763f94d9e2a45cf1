package meridian.sql.h2;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import meridian.sql.dialect.Dialect;

/// What a statement is, as far as transactions are concerned.
///
/// @param sql as it was written
/// @param spoken the same as H2 takes it
/// @param writes what becomes of the rows that it changes
/// @param isOneRequest whether a query most probably asks the store once; then its answer is true
///   as it is, and there is nothing for a commit to validate
/// @param alters whether it may copy a table
/// @param renames whether it gives a table, a view or a column another name
/// @param createsIndex whether that is all it does
/// @param readsCatalog whether it relies on definitions that no stamp of a table covers
/// @param definitions the state of the definitions that this was found out with
public record Plan(
    String sql,
    Dialect.Spoken spoken,
    Writes writes,
    Kind kind,
    boolean isOneRequest,
    boolean alters,
    boolean renames,
    boolean createsIndex,
    boolean readsCatalog,
    long definitions) {
  /// The keyword, or a text or a name that may contain it.
  private static final Pattern USING =
      Pattern.compile("(?iU)(USING)(?![\\w$])|'[^']*'|\"[^\"]*\"|(?s:\\$\\$.*?\\$\\$)|[\\w$]+");

  public Plan(
      String sql,
      Dialect.Spoken spoken,
      Writes writes,
      Kind kind,
      boolean isOneRequest,
      boolean alters,
      boolean renames,
      boolean createsIndex,
      long definitions) {
    this(
        sql, spoken, writes, kind, isOneRequest, alters, renames, createsIndex, false, definitions);
  }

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
    /// Looks whether a table and its indexes fit together.
    CHECK_TABLE,
    /// Builds indexes again.
    REINDEX,
    /// Says how queries read from now on, or shows it.
    SET_READS,
    SHOW_READS,
    /// Gives or takes rights, or shows them.
    GRANT,
    SHOW_GRANTS,
    /// Has a sequence begin anew.
    RESTART_SEQUENCE,
    /// Changes how the connection behaves, and nothing else.
    SETTING;

    /// Whether H2 runs it, and not the session itself.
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
            SET_READS,
            GRANT,
            SHOW_GRANTS,
            SHOW_READS,
            RESTART_SEQUENCE ->
            false;
      };
    }
  }

  /// A statement that H2 does not know.
  static Plan own(String sql, Kind kind) {
    return new Plan(
        sql, Dialect.Spoken.plain(sql), Writes.DIRECT, kind, false, false, false, false, -1);
  }

  /// Its text for H2.
  public String h2Sql() {
    return spoken.sql();
  }

  /// As of when it reads, as it was written; nothing for now.
  public Optional<String> asOf() {
    return spoken.asOf();
  }

  /// The name at its end, which is that of a savepoint.
  public String lastName() {
    String text = h2Sql().strip().replaceAll("[;\\s]+$", "");
    int quote = text.endsWith("\"") ? text.lastIndexOf('"', text.length() - 2) : -1;
    return quote >= 0
        ? text.substring(quote + 1, text.length() - 1)
        : text.replaceFirst("(?s).*\\s", "").toLowerCase(Locale.ROOT);
  }

  /// Whether it asks how another statement is carried out.
  public boolean explains() {
    return kind == Kind.QUERY && sql.strip().toUpperCase(Locale.ROOT).startsWith("EXPLAIN");
  }

  /// Whether it is a CREATE TABLE.
  public boolean createsTable() {
    return kind == Kind.DEFINITION && h2Sql().matches("(?is)CREATE\\s+TABLE\\b.*");
  }

  /// Whether it drops tables or views, and the views that read them.
  boolean dropsWithViews() {
    return kind == Kind.DEFINITION && h2Sql().matches("(?is)DROP\\s+(TABLE|VIEW)\\b.*\\sCASCADE");
  }

  /// Whether it may drop a column, but not the foreign keys that reference the column.
  boolean keepsForeignKeys() {
    return alters && !Dialect.withoutComments(sql).matches("(?is).*\\sCASCADE[\\s;]*");
  }

  /// Whether an ALTER TABLE says how to convert rows.
  boolean converts() {
    return alters
        && USING
            .matcher(Dialect.withoutComments(h2Sql()))
            .results()
            .anyMatch(one -> one.group(1) != null);
  }
}
