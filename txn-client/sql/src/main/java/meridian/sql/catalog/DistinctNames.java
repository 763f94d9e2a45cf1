package meridian.sql.catalog;

import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Keeps the names of constraints and indexes unique in the catalog, as formats 1 to 4 require. A
/// repeated name gets a suffix such as `#2`, which users need not write.
public final class DistinctNames {
  private static final Pattern SUFFIX = Pattern.compile("#\\d+$");

  private DistinctNames() {}

  public static String withoutSuffix(String stored) {
    return SUFFIX.matcher(stored).replaceFirst("");
  }

  /// Returns the stored name for a new constraint.
  public static String forConstraint(String name, Catalog catalog) {
    var taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    catalog
        .all(TableDefinition.class)
        .forEach(table -> table.constraints().forEach(one -> taken.add(one.name())));
    return claim(name, taken);
  }

  private static String claim(String name, Set<String> taken) {
    String free = name;
    for (int suffix = 2; !taken.add(free); suffix++) {
      free = withoutSuffix(name) + "#" + suffix;
    }
    return free;
  }

  /// Renames the later of two constraints or indexes with the same name. A stored catalog can have
  /// such a pair if a driver changed it that could not read all its tables.
  static Catalog of(Catalog stored) {
    var indexes = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    var constraints = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    var definitions = new TreeMap<>(stored.definitions());
    for (TableDefinition table : stored.all(TableDefinition.class)) {
      definitions.put(
          table.number(),
          table
              .mapIndexes(one -> one.named(claim(one.name(), indexes)))
              .mapConstraints(one -> one.named(claim(one.name(), constraints))));
    }
    return definitions.equals(stored.definitions())
        ? stored
        : relinked(new Catalog(stored.version(), stored.numberLast(), definitions));
  }

  /// Updates the foreign keys whose referenced constraints have been renamed.
  public static Catalog relinked(Catalog catalog) {
    return catalog.mapTables(
        table ->
            table.mapConstraints(
                one ->
                    one instanceof ConstraintDefinition.ForeignKey key
                        ? relinked(key, catalog)
                        : one));
  }

  private static ConstraintDefinition relinked(
      ConstraintDefinition.ForeignKey key, Catalog catalog) {
    return catalog
        .table(key.parent())
        .filter(parent -> parent.constraint(key.key()).isEmpty())
        .flatMap(parent -> parent.keyOn(key.parentPlaces()))
        .map(unique -> key.linking(key.index(), key.parent(), unique.name()))
        .orElse(key);
  }
}
