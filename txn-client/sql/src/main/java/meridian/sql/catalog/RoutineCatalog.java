package meridian.sql.catalog;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Answers questions about the functions and triggers of a catalog.
public record RoutineCatalog(Catalog catalog) {
  /// The function through which a text of formats 1 to 4 calls a user's. Its first argument is the
  /// signature.
  public static final String CALL = "MERIDIAN_ROUTINE";

  public List<Definition.Routine> functions() {
    return catalog.all(Definition.Routine.class);
  }

  /// Returns the functions with a stored name.
  public List<Definition.Routine> named(String stored) {
    return functions().stream().filter(one -> one.name().equalsIgnoreCase(stored)).toList();
  }

  public Optional<Definition.Routine> withSignature(String signature) {
    return functions().stream().filter(one -> one.signature().equals(signature)).findFirst();
  }

  /// Returns a table's triggers in the order in which they fire.
  public List<Definition.Trigger> triggersOf(String table) {
    return catalog.all(Definition.Trigger.class).stream()
        .filter(one -> one.table().equals(table))
        .sorted(Comparator.comparing(Definition.Trigger::name))
        .toList();
  }

  /// Returns the numbers of the tables whose changes may run a function.
  static Set<Long> tablesWithCode(Collection<Definition> definitions) {
    var triggered = new HashSet<String>();
    boolean hasFunctions = false;
    for (Definition one : definitions) {
      hasFunctions |= one instanceof Definition.Routine;
      if (one instanceof Definition.Trigger trigger) {
        triggered.add(trigger.table());
      }
    }
    var numbers = new TreeSet<Long>();
    for (Definition one : hasFunctions ? definitions : List.<Definition>of()) {
      if (one instanceof TableDefinition table
          && (triggered.contains(table.name())
              || table
                  .expressions()
                  .anyMatch(sql -> sql.contains(CALL) || StoredSql.mayNameAny(sql)))) {
        numbers.add(table.number());
      }
    }
    return numbers;
  }
}
