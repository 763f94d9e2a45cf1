package meridian.sql.engine.session;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Names the replacements for the common statements and settings of H2, which releases before 0.6.0
/// accepted.
final class FormerStatements {
  private static final int WORDS_MAX = 200;

  /// The patterns match a statement's keywords and signs, with `_` for any other token.
  private static final List<Map.Entry<String, String>> REMEDIES =
      List.of(
          Map.entry("SHOW TABLES.*", "query information_schema.tables"),
          Map.entry("SHOW COLUMNS.*", "query information_schema.columns"),
          Map.entry("SHOW SCHEMAS", "query information_schema.schemata"),
          Map.entry("SHOW DATABASES", "query pg_database"),
          Map.entry("SCRIPT( .*)?", "use pg_dump, or the shell's .dump"),
          Map.entry("RUNSCRIPT .*", "run the file with psql -f, or with meridian sql -f"),
          Map.entry("(SET SCHEMA(_SEARCH_PATH)?|USE) .*", "use SET search_path = name"),
          Map.entry("SET AUTOCOMMIT.*", "use BEGIN and COMMIT, or the driver's own setting"),
          Map.entry("SET LOCK_TIMEOUT _", "use SET lock_timeout = milliseconds"),
          Map.entry("SET QUERY_TIMEOUT.*", "use SET statement_timeout = milliseconds"),
          Map.entry("SET @.*", "use set_config('app.name', value, false) and current_setting"),
          Map.entry("MERGE INTO (?!.* USING ).*", "use INSERT ... ON CONFLICT (...) DO UPDATE"),
          Map.entry("DROP ALL OBJECTS.*", "use DROP SCHEMA ... CASCADE, or DROP DATABASE"),
          Map.entry("CREATE ALIAS .*", "use CREATE FUNCTION"));

  private FormerStatements() {}

  /// Adds the replacement to a syntax error, if the statement is one of H2's.
  static SqlError explained(SqlError error, List<Token> tokens) {
    String words =
        tokens.subList(0, Math.min(tokens.size() - 1, WORDS_MAX)).stream()
            .map(token -> token.key().isEmpty() ? "_" : token.key())
            .collect(Collectors.joining(" "));
    return remedy(words)
        .filter(_ -> error.state().equals("42601"))
        .map(remedy -> new SqlError(error.state(), "syntax error: this is H2's syntax; " + remedy))
        .map(explained -> explained.at(error.offset().orElse(0)))
        .orElse(error);
  }

  /// @param key the name of an unknown parameter, in lower case
  static Optional<String> remedyForSetting(String key) {
    return key.equals("meridian.conventions")
        ? Optional.of("since release 0.6.0 there are only PostgreSQL's conventions, so remove it")
        : remedy("SHOW " + key.toUpperCase(Locale.ROOT))
            .or(() -> remedy("SET " + key.toUpperCase(Locale.ROOT)));
  }

  private static Optional<String> remedy(String words) {
    return REMEDIES.stream()
        .filter(one -> words.matches(one.getKey()))
        .map(Map.Entry::getValue)
        .findFirst();
  }
}
