package meridian.sql.catalog;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.Token;

/// Collects the tables that some SQL may use or change, also through functions, views, triggers and
/// foreign keys.
///
/// A function's body is bound only when it runs, so this class goes by its words, and errs on the
/// safe side. A name stands for the objects of all schemas that have it, a body that can write
/// changes every table that it names, and EXECUTE reaches all tables.
public final class TableReach {
  private static final Set<String> WRITES = Token.words("INSERT UPDATE DELETE MERGE TRUNCATE");
  private static final Set<String> TRIGGER_ROWS = Token.words("NEW OLD");

  private final Catalog catalog;
  private final Set<String> used = new TreeSet<>();
  private final Set<String> changed = new TreeSet<>();

  /// The numbers of the functions and views that have been added.
  private final Set<Long> visited = new HashSet<>();

  public TableReach(Catalog catalog) {
    this.catalog = catalog;
  }

  /// Returns the names of the tables that may be changed.
  public Set<String> changed() {
    return Collections.unmodifiableSet(changed);
  }

  /// Adds a query of a table or a view.
  public void addRead(String relation) {
    catalog.named(relation).ifPresent(one -> add(one, false));
  }

  /// Adds the functions that a statement in H2's syntax calls.
  public void addCalls(String sql) {
    for (Token token : Lexer.tokens(sql, Profile.JDBC)) {
      if (token.category() == Token.Category.STRING) {
        new RoutineCatalog(catalog).withSignature(token.value()).ifPresent(this::addFunction);
      }
    }
  }

  /// Adds a stored expression or query, in which every relation has its schema.
  public void addStored(String sql) {
    addCalls(sql);
    List<Token> tokens = Lexer.tokens(sql, Profile.JDBC);
    for (int i = 2; i < tokens.size(); i++) {
      if (tokens.get(i - 1).is(".") && QualifiedName.isDefault(tokens.get(i - 2).value())) {
        addRead(tokens.get(i).value());
      }
    }
  }

  public void addFunction(Definition.Routine function) {
    if (visited.add(function.number())) {
      addSource(function.source().body());
    }
  }

  /// Adds the body of a function or the condition of a trigger.
  public void addSource(String text) {
    List<Token> tokens = Lexer.tokens(text, Profile.GATEWAY);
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
    catalog.all(Definition.Routine.class).stream()
        .filter(one -> names.contains(catalog.qualified(one.name()).name()))
        .forEach(this::addFunction);
  }

  private boolean isFieldOfTriggerRow(List<Token> tokens, int at) {
    return at >= 2
        && tokens.get(at - 1).is(".")
        && tokens.get(at - 2).isAny(TRIGGER_ROWS)
        && catalog.schema(tokens.get(at - 2).value()).isEmpty();
  }

  private void add(Definition.Named relation, boolean writes) {
    if (relation instanceof ViewDefinition view && visited.add(view.number())) {
      addStored(view.query());
    } else if (relation instanceof TableDefinition table) {
      used.add(table.name());
      if (writes && changed.add(table.name())) {
        addConsequences(table);
      }
    }
  }

  private void addConsequences(TableDefinition table) {
    table.expressions().forEach(this::addStored);
    for (Definition.Trigger trigger : new RoutineCatalog(catalog).triggersOf(table.name())) {
      trigger.source().condition().ifPresent(this::addSource);
      addFunction((Definition.Routine) catalog.get(trigger.function()));
    }
    for (TableDefinition child : catalog.all(TableDefinition.class)) {
      if (child.constraints(ConstraintDefinition.ForeignKey.class).stream()
          .anyMatch(key -> key.parent() == table.number() && key.changesChildren())) {
        add(child, true);
      }
    }
  }

  /// Returns one of the given tables that this SQL may use.
  public Optional<String> firstUsedOf(Set<String> tables) {
    return used.stream().filter(tables::contains).findFirst();
  }
}
