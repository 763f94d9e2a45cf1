package meridian.sql;

import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;

/// Adds a "did you mean" hint to errors about an unknown table or column.
final class NameSuggestions {
  private static final Pattern NOT_FOUND =
      Pattern.compile("(Table|Column) \"([^\"]+)\" not found.*", Pattern.DOTALL);

  private NameSuggestions() {}

  static boolean appliesTo(SQLException error) {
    String message = SqlErrorTranslator.explained(error).getMessage();
    return NOT_FOUND.matcher(String.valueOf(message).strip()).matches();
  }

  /// Returns the error with a suggested name, or unchanged if no existing name is similar.
  static SQLException with(SQLException error, Catalog catalog) {
    Matcher missing = NOT_FOUND.matcher(String.valueOf(error.getMessage()).strip());
    if (!missing.matches()) {
      return error;
    }
    String name = missing.group(2).replaceFirst(".*\\.", "");
    if (catalog.named(name).orElse(null) instanceof Definition.Unknown later) {
      return new SQLException(
          "table %s has format %d, or an SQL dialect, which this release does not support: use a later release"
              .formatted(name, later.format()),
          "0A000",
          error);
    }
    Stream<String> names =
        missing.group(1).equals("Table")
            ? catalog.all(Definition.Named.class).stream().map(Definition.Named::name)
            : catalog.all(TableDefinition.class).stream()
                .flatMap(table -> table.columns().stream().map(column -> column.name()));
    return nearest(name, names.distinct().toList())
        .filter(near -> !near.equalsIgnoreCase(name)) // the name exists, but is out of scope
        .map(
            near ->
                new SQLException(
                    "%s \"%s\" not found; did you mean \"%s\"?"
                        .formatted(missing.group(1), name, near),
                    error.getSQLState(),
                    error.getErrorCode(),
                    error))
        .orElse(error);
  }

  private static Optional<String> nearest(String name, List<String> names) {
    int most = Math.max(1, name.length() / 3);
    return names.stream()
        .filter(other -> distance(name, other) <= most)
        .min(Comparator.comparingInt(other -> distance(name, other)));
  }

  /// Returns the Levenshtein distance, ignoring case.
  private static int distance(String a, String b) {
    String from = a.toLowerCase(Locale.ROOT);
    String to = b.toLowerCase(Locale.ROOT);
    int[] row = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int change = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(change, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[to.length()];
  }
}
