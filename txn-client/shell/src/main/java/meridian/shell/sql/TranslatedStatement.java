package meridian.shell.sql;

import java.util.List;
import java.util.Optional;
import meridian.shell.RowPrinter;
import meridian.sql.syntax.Lexer;

/// What to do for one statement of a script.
///
/// @param statements the statements to run in its place
/// @param notice a message about anything that was skipped or needs checking
record TranslatedStatement(List<String> statements, Optional<String> notice) {
  static final TranslatedStatement NOTHING = new TranslatedStatement(List.of(), Optional.empty());

  private static final int SHOWN_CHARS_MAX = 70;

  static TranslatedStatement run(String sql) {
    return new TranslatedStatement(List.of(sql), Optional.empty());
  }

  static TranslatedStatement skip(String sql, String why) {
    return new TranslatedStatement(List.of(), Optional.of(skipped(sql, why)));
  }

  static String skipped(String sql, String why) {
    return "skipped " + shown(sql) + ": " + why;
  }

  /// Returns a copy whose notice advises checking the results of a statement.
  TranslatedStatement warning(String sql, String why) {
    return new TranslatedStatement(statements, Optional.of("check " + shown(sql) + ": " + why));
  }

  /// Returns the start of a statement, without the comments before it.
  private static String shown(String sql) {
    int start = Lexer.verbatim(sql).next().start();
    int end = Math.min(sql.length(), start + SHOWN_CHARS_MAX);
    return RowPrinter.escapeControls(sql.substring(start, end).replaceAll("\\s+", " "))
        + (end < sql.length() ? "..." : "");
  }
}
