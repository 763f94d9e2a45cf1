package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// Answers questions about the functions and triggers of a catalog.
public record RoutineCatalog(Catalog catalog) {
  /// The function through which H2 calls a user's. Its first argument is the signature.
  public static final String CALL = "MERIDIAN_ROUTINE";

  public List<Definition.Routine> functions() {
    return catalog.all(Definition.Routine.class);
  }

  /// Returns the functions with a stored name.
  public List<Definition.Routine> named(String stored) {
    return functions().stream().filter(one -> one.name().equalsIgnoreCase(stored)).toList();
  }

  /// Returns the functions that a name can mean. One hides those of later schemas that have the
  /// same parameters.
  public static List<Definition.Routine> visible(SearchPath path, List<String> name) {
    path.requireLocal(name);
    var all = new RoutineCatalog(path.catalog());
    if (all.functions().isEmpty()) {
      return List.of();
    }
    var byTypes = new LinkedHashMap<List<String>, Definition.Routine>();
    for (String stored : path.candidates(name)) {
      all.named(stored).forEach(one -> byTypes.putIfAbsent(one.source().types(), one));
    }
    return List.copyOf(byTypes.values());
  }

  public Optional<Definition.Routine> withSignature(String signature) {
    return functions().stream().filter(one -> one.signature().equals(signature)).findFirst();
  }

  /// Returns a table's triggers in the order in which they fire.
  public List<Definition.Trigger> triggersOf(String table) {
    return catalog.all(Definition.Trigger.class).stream()
        .filter(one -> one.table().equalsIgnoreCase(table))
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

  /// Returns a table or a view whose stored SQL calls a function.
  public Optional<Definition.Named> caller(Definition.Routine function) {
    return catalog.all(Definition.Named.class).stream()
        .filter(one -> calls(one, function))
        .findFirst();
  }

  /// Whether a function of any schema has a name.
  public boolean hasShortName(String name) {
    return functions().stream().anyMatch(one -> shortName(one).equalsIgnoreCase(name));
  }

  /// Whether a statement may call a function that passes a test.
  public boolean isAnyNamedIn(String sql, Predicate<Definition.Routine> test) {
    for (Definition one : catalog.definitions().values()) { // no stream: this runs for each query
      if (one instanceof Definition.Routine function
          && !function.source().isTrigger()
          && sql.toLowerCase(Locale.ROOT).contains(shortName(function).toLowerCase(Locale.ROOT))
          && test.test(function)) {
        return true;
      }
    }
    return false;
  }

  /// Whether a relation's stored SQL calls a function that is, or is not, volatile; also through
  /// views.
  public boolean calls(Definition.Named relation, boolean isVolatile) {
    List<Definition.Routine> all = functions();
    return all.stream()
            .anyMatch(one -> one.source().isVolatile() == isVolatile && calls(relation, one))
        || (!all.isEmpty()
            && relation instanceof ViewDefinition view
            && catalog.viewsReadBy(view).stream().anyMatch(read -> calls(read, isVolatile)));
  }

  private static boolean calls(Definition.Named relation, Definition.Routine function) {
    Stream<String> stored =
        switch (relation) {
          case TableDefinition table -> table.expressions();
          case ViewDefinition view -> Stream.of(view.query());
          default -> Stream.empty();
        };
    return stored.anyMatch(sql -> calls(sql, function));
  }

  /// Whether a text of formats 1 to 4 calls a function.
  public static boolean calls(String storedSql, Definition.Routine function) {
    return storedSql.contains(CALL)
        && Lexer.ofFormer(storedSql).remaining().stream()
            .anyMatch(token -> token.value().equals(function.signature()));
  }

  private String shortName(Definition.Routine function) {
    return catalog.qualified(function.name()).name();
  }

  /// Returns the statements that recreate all functions.
  public List<String> createFunctions() {
    var statements = new ArrayList<String>();
    for (Definition.Routine one : functions()) {
      String name = catalog.qualified(one.name()).sql();
      statements.add(one.source().sql(name));
      if (!one.comment().isEmpty()) {
        String signature = name + "(" + String.join(", ", one.source().types()) + ")";
        statements.add("COMMENT ON FUNCTION " + signature + " IS " + Token.literal(one.comment()));
      }
    }
    return statements;
  }

  /// Returns the statements that recreate a table's triggers.
  public List<String> createTriggers(TableDefinition table) {
    var statements = new ArrayList<String>();
    String name = catalog.qualified(table.name()).sql();
    for (Definition.Trigger one : triggersOf(table.name())) {
      var function = (Definition.Routine) catalog.get(one.function());
      statements.add(one.source().sql(name, catalog.qualified(function.name()).sql()));
      if (!one.isEnabled()) {
        statements.add(
            "ALTER TABLE " + name + " DISABLE TRIGGER " + Identifiers.quotedIfNeeded(one.name()));
      }
    }
    return statements;
  }
}
