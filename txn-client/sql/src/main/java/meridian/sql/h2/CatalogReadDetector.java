package meridian.sql.h2;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;

/// Detects statements that rely on definitions which no per-table version check covers: the
/// information schema, sequences, and views that read no table. These statements check the version
/// of the whole catalog instead.
///
/// So no statement draws from a cached sequence without checking its definition: by the table's
/// stamp if a column draws the value, and otherwise by the catalog's version.
final class CatalogReadDetector {
  private static final Pattern NEXT_VALUE = Pattern.compile("NEXTVAL|NEXT\\s+VALUE");

  private CatalogReadDetector() {}

  /// Returns whether a statement may rely on such a definition. A false match, as within a literal,
  /// costs a read, which conflicts with every schema change.
  static boolean occurIn(String sql, Catalog catalog) {
    return occurIn(sql, new ArrayList<>(catalog.all(ViewDefinition.class)), catalog);
  }

  /// @param unvisited the views not yet searched; those that the text names are removed
  private static boolean occurIn(String sql, List<ViewDefinition> unvisited, Catalog catalog) {
    String text = sql.toUpperCase(Locale.ROOT);
    List<ViewDefinition> named =
        unvisited.stream()
            .filter(
                view -> hasName(text, view.name().replace("\"", "\"\"").toUpperCase(Locale.ROOT)))
            .toList();
    unvisited.removeAll(named);
    return text.contains("INFORMATION_SCHEMA")
        || text.contains("ENUM_RANGE")
        || text.contains("MERIDIAN_DOMAIN")
        || text.contains(RoutineCatalog.CALL)
        || NEXT_VALUE.matcher(text).find()
        || named.stream()
            .anyMatch(
                view -> readsNoTable(view, catalog) || occurIn(view.query(), unvisited, catalog));
  }

  /// Whether a name occurs other than as a part of a longer word.
  private static boolean hasName(String text, String name) {
    for (int at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
      if (!isInWord(text, at - 1) && !isInWord(text, at + name.length())) {
        return true;
      }
    }
    return false;
  }

  private static boolean isInWord(String text, int at) {
    return at >= 0
        && at < text.length()
        && (Character.isLetterOrDigit(text.charAt(at)) || text.charAt(at) == '_');
  }

  private static boolean readsNoTable(ViewDefinition view, Catalog catalog) {
    return view.tables().stream()
        .noneMatch(number -> catalog.definitions().get(number) instanceof TableDefinition);
  }
}
