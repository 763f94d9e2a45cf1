package meridian.sql.engine.session;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Adds a "did you mean" hint to errors about an unknown table or column.
final class NameSuggestions {
  private NameSuggestions() {}

  /// Returns the error with a suggested name, or unchanged if no known name is similar.
  static SqlError with(SqlError error, Catalog catalog) {
    if (error.unknownName().isEmpty() || error.part(SqlError.Part.HINT).isPresent()) {
      return error;
    }
    String name = error.unknownName().get();
    Stream<String> names =
        error.state().equals(SqlState.UNDEFINED_TABLE.code())
            ? catalog.all(Definition.Named.class).stream().map(Definition.Named::name)
            : catalog.all(TableDefinition.class).stream()
                .flatMap(table -> table.columns().stream().map(column -> column.name()));
    return nearest(name, names.distinct().toList())
        .filter(near -> !near.equals(name)) // the name exists, but is out of scope
        .map(near -> error.with(SqlError.Part.HINT, "Did you mean \"" + near + "\"?"))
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
