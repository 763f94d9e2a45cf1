package meridian.sql.engine.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.types.SqlState;

/// Finds stored definitions by the names in a statement, with PostgreSQL's namespaces. Letter case
/// matters.
public final class Names {
  /// An object in the namespace that tables, views, sequences and indexes share.
  ///
  /// @param definition for an index, its table
  public record Entry(
      QualifiedName name, Definition.Named definition, Optional<IndexDefinition> index) {}

  private final Catalog stored;
  private final List<String> searchPath;
  private final Predicate<String> isOwnDatabase;
  private final Set<String> schemas = new HashSet<>(Set.of(QualifiedName.DEFAULT_SCHEMA));
  private final Map<QualifiedName, Entry> relations = new HashMap<>();
  private final Map<QualifiedName, Definition> types = new HashMap<>();
  private final Map<QualifiedName, List<Definition.Routine>> functions = new HashMap<>();

  /// @param searchPath the schemas in which to look for an unqualified name; they need not exist
  public Names(Catalog stored, List<String> searchPath) {
    this(stored, searchPath, _ -> false);
  }

  /// @param isOwnDatabase tests whether a name may qualify a schema
  public Names(Catalog stored, List<String> searchPath, Predicate<String> isOwnDatabase) {
    this.isOwnDatabase = isOwnDatabase;
    this.stored = stored;
    this.searchPath = searchPath.stream().map(Temporary::resolved).toList();
    stored.all(Definition.Schema.class).forEach(schema -> schemas.add(schema.name()));
    stored.definitions().values().forEach(this::add);
  }

  Names with(Catalog other) {
    return new Names(other, searchPath, isOwnDatabase);
  }

  Names preferring(String schema) {
    return new Names(
        stored, Stream.concat(Stream.of(schema), searchPath.stream()).toList(), isOwnDatabase);
  }

  private void add(Definition definition) {
    switch (definition) {
      case ViewDefinition view when MaterializedViews.owner(stored, view).isPresent() -> {}
      case Definition.Named named -> {
        QualifiedName name = split(named.name());
        relations.put(name, new Entry(name, named, Optional.empty()));
        if (named instanceof TableDefinition || named instanceof ViewDefinition) {
          types.putIfAbsent(name, named);
        }
        if (named instanceof TableDefinition table) {
          table.indexes().forEach(index -> add(table, index));
        }
      }
      case Definition.UserType type -> types.put(split(type.name()), type);
      case Definition.Routine function ->
          functions.computeIfAbsent(split(function.name()), _ -> new ArrayList<>()).add(function);
      default -> {}
    }
  }

  private void add(TableDefinition table, IndexDefinition index) {
    indexName(table, index)
        .map(name -> new QualifiedName(split(table.name()).schema(), name))
        .ifPresent(name -> relations.putIfAbsent(name, new Entry(name, table, Optional.of(index))));
  }

  public Catalog stored() {
    return stored;
  }

  public List<String> searchPath() {
    return searchPath;
  }

  /// Splits the stored name of a relation, a type or a function.
  public QualifiedName split(String storedName) {
    int dot = storedName.indexOf('.');
    return dot > 0
            && !QualifiedName.isDefault(storedName.substring(0, dot))
            && schemas.contains(storedName.substring(0, dot))
        ? new QualifiedName(storedName.substring(0, dot), storedName.substring(dot + 1))
        : new QualifiedName(QualifiedName.DEFAULT_SCHEMA, storedName);
  }

  /// Returns the name of a relation, a type or a function.
  public QualifiedName of(Definition definition) {
    return switch (definition) {
      case Definition.Named named -> split(named.name());
      case Definition.Auxiliary auxiliary -> split(auxiliary.name());
      case Definition.Dropped _ -> throw new IllegalArgumentException("no name: " + definition);
    };
  }

  /// Returns the name that users know a constraint by.
  public static String of(ConstraintDefinition constraint) {
    return DistinctNames.withoutSuffix(constraint.name());
  }

  /// Returns the name that users know an index by, which for a key's index is that of the key. It
  /// is empty for the index of a foreign key, which PostgreSQL would not have.
  public Optional<String> indexName(TableDefinition table, IndexDefinition index) {
    return index.isOfConstraint()
        ? key(table, index).map(Names::of)
        : Optional.of(DistinctNames.withoutSuffix(split(index.name()).name()));
  }

  /// Returns the primary key or the unique constraint that an index enforces.
  public static Optional<ConstraintDefinition.Unique> key(
      TableDefinition table, IndexDefinition index) {
    return table.constraints(ConstraintDefinition.Unique.class).stream()
        .filter(key -> key.index() == index.number() && !key.isImplied())
        .findFirst();
  }

  public boolean hasSchema(String name) {
    return schemas.contains(Temporary.resolved(name));
  }

  /// Returns the schemas of the search path that exist.
  public List<String> currentSchemas() {
    return searchPath.stream().filter(schemas::contains).distinct().toList();
  }

  public Optional<Entry> relation(QualifiedName name) {
    requireLoaded(name);
    return Optional.ofNullable(relations.get(name));
  }

  public Optional<Entry> relation(List<String> name) {
    return candidates(name, true).flatMap(one -> relation(one).stream()).findFirst();
  }

  /// Fails if a name that no relation has is that of a composite type, which PostgreSQL counts
  /// among the relations.
  public void rejectComposite(List<String> name) {
    if (type(name).orElse(null) instanceof Definition.CompositeType) {
      throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is a composite type", name.getLast());
    }
  }

  /// Returns an enum, a domain, or the table or view whose rows have a type.
  public Optional<Definition> type(QualifiedName name) {
    if (!types.containsKey(name)) {
      requireLoaded(name);
    }
    return Optional.ofNullable(types.get(name));
  }

  public Optional<Definition> type(List<String> name) {
    return candidates(name, true).flatMap(one -> type(one).stream()).findFirst();
  }

  public List<Definition.Routine> functions(QualifiedName name) {
    return Collections.unmodifiableList(functions.getOrDefault(name, List.of()));
  }

  /// Returns the functions that a name can mean. One hides those of later schemas that have the
  /// same parameters.
  public List<Definition.Routine> functions(List<String> name) {
    var byTypes = new LinkedHashMap<List<String>, Definition.Routine>();
    candidates(name, false)
        .flatMap(one -> functions(one).stream())
        .forEach(one -> byTypes.putIfAbsent(one.source().types(), one));
    return List.copyOf(byTypes.values());
  }

  private void requireLoaded(QualifiedName name) {
    if (!stored.extent().isWhole() && hasSchema(name.schema()) && !Temporary.has(name)) {
      stored.require(Extent.ofNames(List.of(name.stored())));
    }
  }

  /// Returns a name without its database, which must be the session's.
  public List<String> local(List<String> name) {
    if (name.size() > 3) {
      throw SqlState.SYNTAX_ERROR.error(
          "improper qualified name (too many dotted names): %s", String.join(".", name));
    }
    if (name.size() == 3 && !isOwnDatabase.test(name.getFirst())) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "cross-database references are not implemented: %s", String.join(".", name));
    }
    return name.size() < 2
        ? name
        : List.of(Temporary.resolved(name.get(name.size() - 2)), name.getLast());
  }

  /// Whether the temporary schema exists, and precedes the search path because that does not name
  /// it.
  public boolean searchesTemporaryFirst() {
    return schemas.contains(Temporary.SCHEMA) && !searchPath.contains(Temporary.SCHEMA);
  }

  /// @param mayBeTemporary false for a function, which is found there only by a qualified name
  private Stream<QualifiedName> candidates(List<String> written, boolean mayBeTemporary) {
    List<String> name = local(written);
    Stream<String> path =
        !mayBeTemporary
            ? searchPath.stream().filter(schema -> !schema.equals(Temporary.SCHEMA))
            : searchesTemporaryFirst()
                ? Stream.concat(Stream.of(Temporary.SCHEMA), searchPath.stream())
                : searchPath.stream();
    return (name.size() == 2 ? Stream.of(name.getFirst()) : path)
        .map(schema -> new QualifiedName(schema, name.getLast()));
  }
}
