package meridian.sql.dialect;

import java.math.BigInteger;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.SearchPath;

/// A parsed `ALTER SEQUENCE s RESTART WITH 100`, or `ALTER TABLE t ALTER COLUMN id RESTART WITH
/// 100`, which restarts the sequence of an identity column.
///
/// @param name the name of the sequence, or of the table
/// @param column the identity column; empty if the statement names the sequence itself
/// @param next the next value to generate
public record SequenceRestart(String name, Optional<String> column, BigInteger next) {
  private static final String NAME = "(\"(?:[^\"]|\"\")+\"|[^\\s\";]+)";
  private static final String WITH = "\\s+RESTART\\s+(?:WITH\\s+)?(-?\\d+)[\\s;]*";
  private static final Pattern SEQUENCE =
      Pattern.compile("(?i)\\s*ALTER\\s+SEQUENCE\\s+" + StatementTokenReader.QUALIFIED_NAME + WITH);
  private static final Pattern COLUMN =
      Pattern.compile(
          "(?i)\\s*ALTER\\s+TABLE\\s+(?:ONLY\\s+)?"
              + StatementTokenReader.QUALIFIED_NAME
              + "\\s+ALTER\\s+(?:COLUMN\\s+)?"
              + NAME
              + WITH);

  /// Parses a RESTART WITH statement. Returns empty for any other statement.
  public static Optional<SequenceRestart> of(String sql, SearchPath path) throws SQLException {
    Matcher sequence = SEQUENCE.matcher(sql);
    if (sequence.matches()) {
      var next = new BigInteger(sequence.group(2));
      return Optional.of(
          new SequenceRestart(
              StatementTokenReader.relation(sequence.group(1), path), Optional.empty(), next));
    }
    Matcher column = COLUMN.matcher(sql);
    if (column.matches()) {
      var next = new BigInteger(column.group(3));
      Optional<String> name = Optional.of(unquoted(column.group(2)));
      return Optional.of(
          new SequenceRestart(StatementTokenReader.relation(column.group(1), path), name, next));
    }
    return Optional.empty();
  }

  static String unquoted(String name) {
    return name.startsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }
}
