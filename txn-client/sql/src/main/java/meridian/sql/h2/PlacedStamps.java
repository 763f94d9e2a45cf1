package meridian.sql.h2;

import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.StatementText;
import meridian.sql.syntax.Token;

/// Finds the stamps that show, without a request to `pg_default`, that the cached definitions of a
/// statement are current. Like its execution, it takes a view's tables for the view.
public final class PlacedStamps {
  private PlacedStamps() {}

  /// Returns the expected values, or empty if only the catalog's version can tell.
  public static Optional<Map<Key, Value>> of(StatementText text, Engine engine)
      throws SQLException {
    Catalog catalog = engine.catalog();
    if (catalog.all(Definition.Tablespace.class).isEmpty()
        || CatalogReadDetector.occurIn(text.sql(), catalog)) {
      return Optional.empty();
    }
    Set<String> names =
        text.tokens().stream()
            .filter(Token::isName)
            .map(token -> token.value().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    Predicate<String> isNamed =
        stored -> names.contains(catalog.qualified(stored).name().toLowerCase(Locale.ROOT));
    if (catalog.all(Definition.Auxiliary.class).stream()
        .anyMatch(
            one ->
                (one instanceof Definition.Routine || one instanceof Definition.UserType)
                    && isNamed.test(one.name()))) {
      return Optional.empty();
    }
    var stamps = new TreeMap<Key, Value>();
    for (Definition.Named named : catalog.all(Definition.Named.class)) {
      if (!isNamed.test(named.name())) {
        continue;
      }
      for (long number :
          named instanceof ViewDefinition view ? view.tables() : List.of(named.number())) {
        if (!(catalog.definitions().get(number) instanceof TableDefinition table)
            || table.placement().isDefault()) {
          return Optional.empty();
        }
        Key stamp = engine.table(table.name()).orElseThrow().copies().stamp();
        stamps.put(stamp, Value.number(table.stamp()));
      }
    }
    return Optional.of(stamps);
  }
}
