package meridian.sql.engine.schema;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CollateClause;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.catalog.View;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.upgrade.kept.FormerFunctions;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// One version of the stored definitions as the engine sees it, under one search path. Each object
/// is bound when it is first used, so one that cannot be bound does not affect the others.
public final class BoundCatalog implements meridian.sql.engine.catalog.Catalog {
  private final Names names;
  private final Provider provider;
  private final Map<Long, Type<?>> types = new HashMap<>();
  private final Map<Long, TableDescription> descriptions = new HashMap<>();
  private final Map<Long, Table> tables = new HashMap<>();
  private final Map<Long, View> views = new HashMap<>();
  private final Map<Long, Overload> functions = new HashMap<>();
  private final SequenceFunctions sequences = new SequenceFunctions(this::sequence);

  /// @param stored definitions whose texts have the form of [StoredSql]. Any others are refused.
  public BoundCatalog(Catalog stored, List<String> searchPath, Provider provider) {
    this(new Names(stored, searchPath), provider);
  }

  public BoundCatalog(Names names, Provider provider) {
    this.names = names;
    this.provider = provider;
  }

  /// Returns the same kind of catalog for other definitions.
  public BoundCatalog with(Catalog other) {
    return new BoundCatalog(names.with(other), provider);
  }

  /// Returns the same catalog with a schema at the front of the search path.
  public BoundCatalog preferring(String schema) {
    return new BoundCatalog(names.preferring(schema), provider);
  }

  public Catalog stored() {
    return names.stored();
  }

  public Names names() {
    return names;
  }

  public Printer printer() {
    return new Printer(this);
  }

  /// Returns what a user's statement is bound against.
  public meridian.sql.engine.catalog.Catalog withSystem() {
    return provider.withSystem(this, this);
  }

  /// Returns what a stored text is bound against.
  public meridian.sql.engine.catalog.Catalog scope(Map<Long, List<StoredQuery.Column>> columns) {
    return provider.withSystem(new StoredScope(this, columns), this);
  }

  /// Returns a binder for one stored expression.
  public Binder storedBinder() {
    return new Binder(scope(Map.of()), NeutralContext.INSTANCE, List.of());
  }

  @Override
  public boolean hasSchema(String name) {
    return names.hasSchema(name);
  }

  @Override
  public boolean searches(String schema) {
    return names.searchPath().contains(schema);
  }

  @Override
  public Optional<Type<?>> type(List<String> name) {
    return names.type(name).<Type<?>>map(this::type).or(() -> arrayType(name));
  }

  private Optional<Type<?>> arrayType(List<String> name) {
    if (!name.getLast().startsWith("_")) {
      return Optional.empty();
    }
    List<String> schema = name.subList(0, name.size() - 1);
    String element = name.getLast().substring(1);
    // The array types of `t` and `_t` both get further underscores.
    String plain = element.replaceFirst("^_+", "");
    if (!plain.equals(element) && names.type(Relation.concat(schema, List.of(plain))).isPresent()) {
      throw SqlError.unsupported(
          "the array type name " + name.getLast(), "write the type of its elements with []");
    }
    return names.type(Relation.concat(schema, List.of(element))).map(found -> type(found).array());
  }

  /// Returns a user's type, or the row type of a table or a view.
  public Type<?> type(Definition definition) {
    int oid = Oids.ofType(definition);
    String name = names.of(definition).name();
    return switch (definition) {
      case TableDefinition table -> description(table).rowType();
      case ViewDefinition view -> view(view).rowType();
      case Definition.EnumType type ->
          cached(types, type, () -> new EnumType(oid, oid + 1, name, type.labels()));
      case Definition.CompositeType type ->
          cached(
              types,
              type,
              () -> rowType(type, type.attributes().stream().map(this::field).toList()));
      case Definition.Citext type ->
          cached(types, type, () -> new CitextType(oid, names.of(type).schema()));
      case Definition.Domain domain -> cached(types, domain, () -> Domains.bind(this, domain));
      default -> throw new IllegalArgumentException("not a type: " + definition);
    };
  }

  /// Returns a type of a function's stored signature.
  public Type<?> typeOfText(String text) {
    return fieldOfText(text).type();
  }

  private Field fieldOfText(String text) {
    return new Binder(withSystem(), NeutralContext.INSTANCE, List.of())
        .type(ColumnTypes.parse(CollateClause.removed(text)))
        .collated(CollateClause.nameIn(text));
  }

  private Field field(Definition.CompositeType.Attribute attribute) {
    return fieldOfText(attribute.type()).named(attribute.name());
  }

  public Field field(ColumnDefinition column) {
    Optional<String> userType = column.declared().userType();
    if (userType.isEmpty()) {
      return ColumnTypes.of(column.type(), column.declared().type()).named(column.name());
    }
    Type<?> type = type(userType(userType.get()));
    boolean isArray = ColumnTypes.isArray(column.type()) && !(type.base() instanceof ArrayType);
    return new Field(column.name(), isArray ? type.array() : type)
        .collated(column.declared().collation());
  }

  /// Finds the type of a column by its stored name, whose case earlier formats need not match.
  public Definition userType(String storedName) {
    return names
        .type(names.split(storedName))
        .orElseGet(() -> stored().userType(storedName).orElseThrow());
  }

  @Override
  public Optional<Table> table(List<String> name) {
    if (names.relation(name).isEmpty()) {
      names.rejectComposite(name);
    }
    return names
        .relation(name)
        .flatMap(
            entry -> {
              if (entry.index().isPresent()) {
                throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is an index", name.getLast());
              }
              return asTable(entry.definition());
            });
  }

  Optional<Table> asTable(Definition definition) {
    return switch (definition) {
      case TableDefinition table -> Optional.of(table(table));
      case Definition.Sequence sequence ->
          Optional.of(
              cached(
                  tables,
                  sequence,
                  () ->
                      new SequenceTable(
                          names.of(sequence).schema(),
                          rowType(sequence, SequenceTable.COLUMNS),
                          sequence)));
      case Definition.Unknown unknown ->
          throw SqlError.unsupported(
              "the format " + unknown.format() + " of " + unknown.name(), "upgrade this program");
      default -> Optional.empty();
    };
  }

  public Table table(TableDefinition table) {
    return cached(
        tables,
        table,
        () -> {
          if (Temporary.hasOldLabels(stored(), table)) {
            throw SqlError.unsupported(
                "using the temporary table "
                    + names.of(table).name()
                    + " after another session has renamed a label of its enum",
                "drop the table, and create it again");
          }
          return provider.table(description(table));
        });
  }

  public TableDescription description(TableDefinition table) {
    return cached(descriptions, table, () -> new TableRules(this, table, provider).description());
  }

  @Override
  public Optional<View> view(List<String> name) {
    return names
        .relation(name)
        .map(Names.Entry::definition)
        .filter(ViewDefinition.class::isInstance)
        .map(view -> view((ViewDefinition) view));
  }

  public View view(ViewDefinition view) {
    return cached(
        views,
        view,
        () -> {
          if (!StoredSql.isCurrent(view.query())) {
            throw untranslated("the view " + view.name(), "replace the view");
          }
          StoredQuery stored = StoredQuery.parse(view.query());
          Query query = stored.tree();
          var scope = scope(stored.relations());
          List<Field> bound =
              new Binder(scope, NeutralContext.INSTANCE, List.of()).query(query).fields();
          if (bound.size() != view.columns().size()) {
            throw SqlError.unsupported(
                "the changed columns of the view " + view.name(), "replace the view");
          }
          List<Field> fields =
              IntStream.range(0, bound.size())
                  .mapToObj(i -> bound.get(i).named(view.columns().get(i)))
                  .toList();
          return new View(names.of(view).schema(), rowType(view, fields), query, scope);
        });
  }

  RecordType rowType(Definition relation, List<Field> fields) {
    int oid = Oids.ofType(relation);
    List<Integer> ancestors =
        relation instanceof TableDefinition table
            ? new PartitionTree(stored()).ancestors(table).stream().map(Oids::ofType).toList()
            : List.of();
    return RecordType.named(oid, oid + 1, names.of(relation).name(), fields, ancestors);
  }

  static SqlError untranslated(String object, String remedy) {
    return SqlError.unsupported("the SQL that is stored in H2's dialect for " + object, remedy);
  }

  @Override
  public List<Overload> functions(List<String> name) {
    return Relation.concat(
        Relation.concat(sequences.named(name), FormerFunctions.named(name)),
        names.functions(name).stream().map(this::function).toList());
  }

  public Overload function(Definition.Routine function) {
    stored().require(Extent.WHOLE); // Its body may use any table.
    return cached(functions, function, () -> provider.function(function, this));
  }

  /// Returns the definition behind a function that this catalog has returned.
  synchronized Optional<Definition> definitionOf(Overload function) {
    return functions.entrySet().stream()
        .filter(entry -> entry.getValue().equals(function))
        .findAny()
        .map(entry -> stored().get(entry.getKey()));
  }

  /// Finds a sequence by a name that is given as a text.
  Definition.Sequence sequence(String text) {
    List<String> name = names.local(Identifiers.parts(text));
    if (name.size() == 2 && !hasSchema(name.getFirst())) {
      throw SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", name.getFirst());
    }
    Names.Entry entry =
        names
            .relation(name)
            .orElseThrow(
                () -> SqlState.UNDEFINED_TABLE.error("relation \"%s\" does not exist", text));
    if (entry.definition() instanceof Definition.Sequence sequence) {
      return sequence;
    }
    throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not a sequence", name.getLast());
  }

  /// Binding one object can bind others, which `computeIfAbsent` does not allow.
  private synchronized <T> T cached(
      Map<Long, T> cache, Definition key, Supplier<? extends T> bind) {
    T known = cache.get(key.number());
    if (known == null) {
      known = bind.get();
      cache.put(key.number(), known);
    }
    return known;
  }
}
