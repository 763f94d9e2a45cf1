package meridian.shell.sql;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.shell.RowPrinter;

/// The translation of one statement from another database's dump.
///
/// @param statements the statements to run in its place
/// @param notice a message about anything that was skipped or needs checking
record TranslatedStatement(List<String> statements, Optional<String> notice) {
  private static final int SHOWN_CHARS_MAX = 70;

  private static final Pattern UNSUPPORTED =
      MaskedStatement.pattern(
          "CREATE (?:OR REPLACE |TEMP |TEMPORARY |CONSTRAINT )?(PROCEDURE|AGGREGATE|TRIGGER(?= .*\\bBEGIN\\b)"
              + "|EVENT TRIGGER|RULE|POLICY|COLLATION|OPERATOR|CAST"
              + "|FOREIGN TABLE|VIRTUAL TABLE|PUBLICATION|SUBSCRIPTION) .*"
              + "|CREATE TABLE .*\\) ?(INHERITS|PARTITION BY)\\b.*"
              + "|ALTER TABLE .* (ROW LEVEL SECURITY|ATTACH PARTITION|EXCLUDE USING)\\b.*");

  private static final Pattern INDEX =
      MaskedStatement.pattern(
          "CREATE (UNIQUE )?INDEX (.+?) ON (?:ONLY )?(<name>) ?(?:USING (\\w+) ?)?\\((.*?)\\)"
              + "(?: INCLUDE \\(.*?\\))?( NULLS NOT DISTINCT)?(?: WITH \\(.*?\\))?( ?WHERE\\b.*)?");

  /// Matches a plain column of an index. An operator class such as `text_pattern_ops` is accepted,
  /// since it only chooses a collation.
  private static final Pattern INDEX_COLUMN =
      MaskedStatement.pattern("(<name>)(?: \\w+_ops)?(?: ASC| DESC)?(?: NULLS FIRST| NULLS LAST)?");

  private static final Pattern DEFERRABLE =
      MaskedStatement.pattern(
          "((?:PRIMARY KEY|UNIQUE(?: NULLS NOT DISTINCT)?) \\([^)]*+\\)) DEFERRABLE(?: INITIALLY (?:DEFERRED|IMMEDIATE))?");

  static TranslatedStatement run(String sql) {
    return new TranslatedStatement(List.of(sql), Optional.empty());
  }

  static TranslatedStatement skip(String sql, String why) {
    return new TranslatedStatement(List.of(), Optional.of("skipped " + shown(sql) + ": " + why));
  }

  /// Returns a copy whose notice advises checking the results of a statement.
  TranslatedStatement warning(String sql, String why) {
    String advice = "check " + shown(sql) + ": " + why;
    return new TranslatedStatement(
        statements, Optional.of(notice.map(first -> first + "; " + advice).orElse(advice)));
  }

  static SQLException unsupported(String feature, String sql) {
    return new SQLFeatureNotSupportedException(
        "%s is not supported, in %s; remove it, or load the rest with --keep-going"
            .formatted(feature, shown(sql)),
        "0A000");
  }

  private static String shown(String sql) {
    return RowPrinter.escapeControls(
        sql.length() > SHOWN_CHARS_MAX ? sql.substring(0, SHOWN_CHARS_MAX) + "..." : sql);
  }

  /// Applies the translations that are common to all dump dialects.
  ///
  /// @param text the masked statement
  static TranslatedStatement of(MaskedStatement statement, String text) throws SQLException {
    Matcher feature = UNSUPPORTED.matcher(text);
    if (feature.matches()) {
      String name =
          Stream.of(1, 2, 3).map(feature::group).filter(Objects::nonNull).findFirst().orElseThrow();
      throw unsupported(name.toUpperCase(Locale.ROOT), statement.restore(text));
    }
    Matcher index = INDEX.matcher(text);
    if (index.matches()) {
      return index(statement, index);
    }
    String immediate = DEFERRABLE.matcher(text).replaceAll("$1");
    return new TranslatedStatement(
        List.of(statement.restore(immediate)),
        immediate.equals(text)
            ? Optional.empty()
            : Optional.of("skipped DEFERRABLE: a unique key is checked by each statement"));
  }

  /// Translates CREATE INDEX. An unsupported index is skipped if it is not unique, since it then
  /// affects no result.
  private static TranslatedStatement index(MaskedStatement statement, Matcher index)
      throws SQLException {
    List<Matcher> columns =
        MaskedStatement.split(index.group(5)).stream().map(INDEX_COLUMN::matcher).toList();
    String method = Objects.requireNonNullElse(index.group(4), "btree");
    Optional<String> lacking = Optional.empty();
    if (!method.matches("(?i)btree|hash")) {
      lacking = Optional.of("index method " + method);
    } else if (!columns.stream().allMatch(Matcher::matches)) {
      lacking = Optional.of("an index on an expression or with a collation");
    } else if (index.group(7) != null) {
      lacking = Optional.of("a partial index");
    }
    String sql = statement.restore(index.group());
    if (lacking.isPresent() && index.group(1) != null) {
      throw unsupported(lacking.get(), sql);
    }
    if (lacking.isPresent()) {
      return skip(sql, lacking.get() + " is not supported");
    }
    String kind =
        index.group(1) == null ? "" : "UNIQUE" + Objects.toString(index.group(6), "") + " ";
    String names = columns.stream().map(one -> one.group(1)).collect(Collectors.joining(", "));
    return run(
        statement.restore(
            "CREATE %sINDEX %s ON %s(%s)".formatted(kind, index.group(2), index.group(3), names)));
  }
}
