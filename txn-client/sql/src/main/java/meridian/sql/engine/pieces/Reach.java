package meridian.sql.engine.pieces;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// Collects the tables that some SQL may use or change, also through functions, views, triggers and
/// foreign keys.
///
/// A function's body is bound only when it runs, so this class goes by its words, and errs on the
/// safe side. A name stands for the objects of all schemas that have it, a body that can write
/// changes every table that it names, and EXECUTE reaches all tables.
final class Reach {
  private static final Set<String> WRITES = Token.words("INSERT UPDATE DELETE MERGE TRUNCATE");

  private final Catalog catalog;
  private final Set<String> used = new TreeSet<>();
  private final Set<String> changed = new TreeSet<>();

  /// The numbers of the functions and views that have been added.
  private final Set<Long> visited = new HashSet<>();

  Reach(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Returns the names of the tables that may be changed.
  Set<String> changed() {
    return Collections.unmodifiableSet(changed);
  }

  /// Returns one of the given tables that this SQL may use.
  Optional<String> firstUsedOf(Set<String> tables) {
    return used.stream().filter(tables::contains).findFirst();
  }

  /// Adds a query of a table or a view, or a call of a function.
  void add(Definition object) {
    add(object, false);
  }

  /// Adds a call of any function that has a name.
  void addCall(String name) {
    catalog.all(Definition.Routine.class).stream()
        .filter(one -> catalog.qualified(one.name()).name().equalsIgnoreCase(name))
        .forEach(this::add);
  }

  /// Adds a stored expression or query.
  void addStored(String text) {
    StoredTexts.objects(text).stream()
        .flatMap(number -> Optional.ofNullable(catalog.definitions().get(number)).stream())
        .forEach(this::add);
  }

  private void add(Definition object, boolean writes) {
    switch (object) {
      case TableDefinition table -> {
        used.add(table.name());
        if (writes && changed.add(table.name())) {
          addConsequences(table);
        }
      }
      case ViewDefinition view when visited.add(view.number()) -> addStored(view.query());
      case Definition.Routine function when visited.add(function.number()) ->
          addBody(Lexer.tokens(function.source().body()));
      default -> {}
    }
  }

  private void addBody(List<Token> tokens) {
    if (tokens.stream().anyMatch(token -> token.is("EXECUTE"))) {
      catalog.all(TableDefinition.class).forEach(table -> add(table, true));
      return;
    }
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.get(i).isName() && !isFieldOfTriggerRow(tokens, i)) {
        names.add(tokens.get(i).value());
      }
    }
    boolean writes = tokens.stream().anyMatch(token -> token.isAny(WRITES));
    catalog.all(Definition.Named.class).stream()
        .filter(one -> names.contains(catalog.qualified(one.name()).name()))
        .forEach(one -> add(one, writes));
    names.forEach(this::addCall);
  }

  private boolean isFieldOfTriggerRow(List<Token> tokens, int at) {
    return at >= 2
        && tokens.get(at - 1).is(".")
        && tokens.get(at - 2).isAny(TriggerResult.ROWS)
        && catalog.schema(tokens.get(at - 2).value()).isEmpty();
  }

  private void addConsequences(TableDefinition table) {
    table.expressions().forEach(this::addStored);
    for (Definition.Trigger trigger : triggersOf(table, catalog)) {
      trigger.source().condition().ifPresent(this::addStored);
      add(catalog.get(trigger.function()));
    }
    for (TableDefinition child : catalog.all(TableDefinition.class)) {
      if (child.constraints(ConstraintDefinition.ForeignKey.class).stream()
          .anyMatch(key -> key.parent() == table.number() && key.changesChildren())) {
        add(child, true);
      }
    }
  }

  /// Returns the enabled triggers of a table.
  static List<Definition.Trigger> triggersOf(TableDefinition table, Catalog catalog) {
    return catalog.all(Definition.Trigger.class).stream()
        .filter(one -> one.isEnabled() && one.table().equals(table.name()))
        .toList();
  }
}
