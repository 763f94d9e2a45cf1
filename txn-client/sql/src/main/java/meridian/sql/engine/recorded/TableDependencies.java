package meridian.sql.engine.recorded;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.upgrade.former.FormerLexer;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Token;

/// The functions, types, sequences and other relations that a table's definition and triggers use,
/// directly or through one another.
///
/// A function's body is stored as text, and its names are resolved only when it runs. So this class
/// matches names, and misses those that a body computes for EXECUTE.
final class TableDependencies {
  private static final Set<String> BEFORE_RELATION = Token.words("FROM JOIN INTO UPDATE");

  private final Catalog catalog;
  private final SortedMap<Long, Definition> found = new TreeMap<>();
  private final Deque<Definition> unexamined = new ArrayDeque<>();

  TableDependencies(Catalog catalog, TableDefinition table, List<Definition.Trigger> triggers) {
    this.catalog = catalog;
    catalog.typesOf(table).forEach(this::add);
    table.expressions().forEach(this::searchStored);
    for (Definition.Trigger trigger : triggers) {
      add(catalog.get(trigger.function()));
      trigger.source().condition().ifPresent(this::searchCondition);
    }
    while (!unexamined.isEmpty()) {
      examine(unexamined.remove());
    }
    found.remove(table.number());
  }

  /// Returns the dependencies of one kind, in the order in which they were made.
  <T extends Definition> List<T> all(Class<T> kind) {
    return found.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private void add(Definition definition) {
    if (found.putIfAbsent(definition.number(), definition) == null) {
      unexamined.add(definition);
    }
  }

  private void examine(Definition definition) {
    if (definition instanceof Definition.Routine function) {
      function.source().allTypes().forEach(this::searchSource);
      searchSource(function.source().body());
    } else if (definition instanceof Definition.CompositeType type) {
      type.types().forEach(this::searchSource);
    } else if (definition instanceof Definition.Domain domain) {
      searchSource(domain.source());
      domain.initial().ifPresent(term -> searchStored(term.sql()));
      domain.checks().forEach(check -> searchStored(check.condition().sql()));
    }
  }

  /// Formats 1 to 4 store the condition of a trigger as it was written.
  private void searchCondition(String sql) {
    if (StoredSql.isCurrent(sql)) {
      searchStored(sql);
    } else {
      searchSource(sql);
    }
  }

  /// Searches SQL that an engine has printed, which identifies functions and types exactly.
  private void searchStored(String sql) {
    StoredTexts.objects(sql).forEach(number -> add(catalog.get(number)));
    for (Definition one : catalog.definitions().values()) {
      if ((one instanceof Definition.UserType type && type.isUsedIn(sql))
          || (one instanceof Definition.Routine function && calls(sql, function))) {
        add(one);
      }
    }
  }

  /// Whether a text of formats 1 to 4 calls a function.
  private static boolean calls(String sql, Definition.Routine function) {
    return sql.contains(RoutineCatalog.CALL)
        && FormerLexer.tokens(sql).stream()
            .anyMatch(token -> token.value().equals(function.signature()));
  }

  /// Searches SQL as a user wrote it.
  private void searchSource(String sql) {
    List<Token> tokens = Lexer.tokens(sql);
    for (int at = 0; at < tokens.size(); at++) {
      if (tokens.get(at).isName() || tokens.get(at).category() == Token.Category.STRING) {
        for (Definition one : catalog.definitions().values()) {
          if (isNamedAt(one, tokens, at)) {
            add(one);
          }
        }
      }
    }
  }

  private boolean isNamedAt(Definition definition, List<Token> tokens, int at) {
    return switch (definition) {
      case Definition.Routine function ->
          spells(function.name(), tokens, at)
              && at + 1 < tokens.size()
              && tokens.get(at + 1).is("(");
      case Definition.UserType type -> spells(type.name(), tokens, at);
      case Definition.Sequence sequence ->
          at >= 2
              && tokens.get(at - 2).value().matches("(?i)(next|curr|set)val")
              && tokens
                  .get(at)
                  .value()
                  .replaceAll(".*\\.|\"", "")
                  .equalsIgnoreCase(catalog.qualified(sequence.name()).name());
      case Definition.Named relation -> {
        int before = at - (isQualified(tokens, at) ? 3 : 1);
        yield before >= 0
            && tokens.get(before).isAny(BEFORE_RELATION)
            && spells(relation.name(), tokens, at);
      }
      default -> false;
    };
  }

  /// Whether a name can mean an object. Without a schema it depends on the caller's search path.
  private boolean spells(String stored, List<Token> tokens, int at) {
    QualifiedName name = catalog.qualified(stored);
    return tokens.get(at).isName()
        && tokens.get(at).value().equalsIgnoreCase(name.name())
        && (!isQualified(tokens, at)
            || catalog
                .schema(tokens.get(at - 2).value())
                .filter(name.schema()::equals)
                .isPresent());
  }

  private static boolean isQualified(List<Token> tokens, int at) {
    return at >= 2 && tokens.get(at - 1).is(".");
  }
}
