package meridian.sql.catalog;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.syntax.FunctionTypes;
import meridian.txn.Entry;

/// One immutable version of the SQL schema: the definitions of all tables, views and sequences.
///
/// Every schema change reads and writes the version, which serializes schema changes. A statement
/// that uses a table reads only that table's stamp, the version of its definition.
///
/// @param numberLast the highest number assigned to a definition
/// @param extent which of the stored definitions it holds
/// @param former the numbers of the definitions that the store has in formats 1 to 4. Only a
///   catalog as it is stored has any, and not one that is derived from it.
public record Catalog(
    long version,
    long numberLast,
    NavigableMap<Long, Definition> definitions,
    Extent extent,
    Set<Long> former) {
  /// The catalog of a store in which SQL has never been used.
  public static final Catalog EMPTY = new Catalog(0, 0, new TreeMap<>());

  /// The version of a dropped database's catalog.
  private static final long DROPPED = -1;

  public Catalog {
    definitions = Collections.unmodifiableNavigableMap(new TreeMap<>(definitions));
    former = Collections.unmodifiableSet(new TreeSet<>(former));
  }

  public Catalog(
      long version, long numberLast, NavigableMap<Long, Definition> definitions, Extent extent) {
    this(version, numberLast, definitions, extent, Set.of());
  }

  /// Creates a catalog that holds all definitions.
  public Catalog(long version, long numberLast, NavigableMap<Long, Definition> definitions) {
    this(version, numberLast, definitions, Extent.WHOLE);
  }

  public DatabaseId database() {
    return DatabaseId.of(numberLast);
  }

  /// Whether its database has been dropped.
  public boolean isDropped() {
    return version == DROPPED;
  }

  static void markDropped(Transaction tx, DatabaseId database) {
    tx.put(SqlKeyLayout.version(database), versionValue(DROPPED, database.base()));
  }

  public Catalog covering(Extent other) {
    return new Catalog(version, numberLast, definitions, other, former);
  }

  /// Returns a copy in which some definitions count as stored in formats 1 to 4.
  public Catalog withFormer(Set<Long> numbers) {
    return new Catalog(version, numberLast, definitions, extent, numbers);
  }

  /// @throws MissingDefinitions unless it holds all definitions of an extent
  public void require(Extent needed) {
    if (!extent.covers(needed)) {
      throw new MissingDefinitions(needed);
    }
  }

  /// Whether a recovery lies between this version and another; see [CatalogFence].
  public boolean isOfOtherEpoch(Catalog other) {
    return version / CatalogFence.VERSION_STEP != other.version / CatalogFence.VERSION_STEP;
  }

  /// The definitions of one kind, in the order in which they were made.
  public <T extends Definition> List<T> all(Class<T> kind) {
    return definitions.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /// Returns the table, view or sequence with a name. Only if none has exactly that name is its
  /// case ignored, as it was in formats 1 to 4.
  public Optional<Definition.Named> named(String name) {
    Optional<Definition.Named> similar = Optional.empty();
    for (Definition one : definitions.values()) {
      if (one instanceof Definition.Named named && named.name().equalsIgnoreCase(name)) {
        if (named.name().equals(name)) {
          return Optional.of(named);
        }
        similar = similar.or(() -> Optional.of(named));
      }
    }
    return similar;
  }

  /// Returns the definition with a number.
  ///
  /// @throws IllegalArgumentException if there is none, which means that the store is corrupt
  public Definition get(long number) {
    return Optional.ofNullable(definitions.get(number))
        .orElseThrow(() -> new IllegalArgumentException("there is no definition " + number));
  }

  /// Returns the table with a number, unless it was dropped.
  public Optional<TableDefinition> table(long number) {
    return definitions.get(number) instanceof TableDefinition table
        ? Optional.of(table)
        : Optional.empty();
  }

  public Optional<TableDefinition> table(String name) {
    return named(name).flatMap(found -> table(found.number()));
  }

  public <T extends Definition.Auxiliary> Optional<T> find(Class<T> kind, String name) {
    for (Definition one :
        definitions.values()) { // avoids a stream: this runs for each value of an enum
      if (kind.isInstance(one) && areSameName(kind.cast(one).name(), name)) {
        return Optional.of(kind.cast(one));
      }
    }
    return Optional.empty();
  }

  public Optional<Definition.EnumType> enumType(String name) {
    return find(Definition.EnumType.class, name);
  }

  public Optional<Definition.UserType> userType(String name) {
    return find(Definition.UserType.class, name);
  }

  /// Returns a type, and the domains and composite types whose values hold its values.
  public List<Definition.UserType> containersOf(Definition.UserType type) {
    var found = new ArrayList<>(List.of(type));
    for (int i = 0; i < found.size(); i++) {
      String name = qualified(found.get(i).name()).sql();
      all(Definition.UserType.class).stream()
          .filter(outer -> outer.types().stream().anyMatch(text -> FunctionTypes.isOf(text, name)))
          .filter(outer -> !found.contains(outer))
          .forEach(found::add);
    }
    return found;
  }

  /// Returns the user's types that a table uses, also within other types.
  public List<Definition.UserType> typesOf(TableDefinition table) {
    return all(Definition.UserType.class).stream()
        .filter(type -> containersOf(type).stream().anyMatch(one -> one.isUsedBy(table)))
        .toList();
  }

  /// By itself, `equalsIgnoreCase` would let a type with a dotless i in its name hide `bigint`.
  private static boolean areSameName(String one, String other) {
    return one.equalsIgnoreCase(other)
        && one.toLowerCase(Locale.ROOT).equals(other.toLowerCase(Locale.ROOT));
  }

  /// Returns the exact name of a schema, if it exists.
  public Optional<String> schema(String name) {
    return QualifiedName.isDefault(name)
        ? Optional.of(QualifiedName.DEFAULT_SCHEMA)
        : find(Definition.Schema.class, name).map(Definition.Schema::name);
  }

  /// Splits a stored name.
  public QualifiedName qualified(String stored) {
    int dot = stored.indexOf('.');
    Optional<Definition.Schema> schema =
        dot < 0 ? Optional.empty() : find(Definition.Schema.class, stored.substring(0, dot));
    return schema
        .map(found -> new QualifiedName(found.name(), stored.substring(dot + 1)))
        .orElse(new QualifiedName(QualifiedName.DEFAULT_SCHEMA, stored));
  }

  /// Returns the stored form of a name in the schema of another object.
  public String sibling(String stored, String name) {
    return new QualifiedName(qualified(stored).schema(), name).stored();
  }

  /// Returns a copy with one definition added or replaced, and the same version.
  public Catalog with(Definition definition) {
    var changed = new TreeMap<>(definitions);
    changed.put(definition.number(), definition);
    long last =
        Temporary.has(definition.number()) ? numberLast : Math.max(numberLast, definition.number());
    return new Catalog(version, last, changed, extent);
  }

  public Catalog mapTables(UnaryOperator<TableDefinition> change) {
    var changed = new TreeMap<>(definitions);
    changed.replaceAll(
        (number, one) -> one instanceof TableDefinition table ? change.apply(table) : one);
    return new Catalog(version, numberLast, changed, extent);
  }

  public Catalog mapColumns(UnaryOperator<ColumnDefinition> change) {
    return mapTables(table -> table.mapColumns(change));
  }

  /// Returns a copy with other tables, views and sequences, and the same version.
  public Catalog withRelations(List<Definition.Named> named, long highestNumber) {
    var changed = new TreeMap<>(definitions);
    changed
        .values()
        .removeIf(one -> one instanceof Definition.Named && !(one instanceof Definition.Unknown));
    for (Definition.Named definition : named) {
      // Keep an unchanged definition's instance, so that later comparisons need not descend into
      // it.
      Definition old = definitions.getOrDefault(definition.number(), definition);
      changed.put(definition.number(), old.equals(definition) ? old : definition);
    }
    return new Catalog(version, highestNumber, changed, extent);
  }

  /// Returns the next catalog version, with one table's definition replaced.
  public Catalog nextVersion(TableDefinition table) {
    return nextVersion(with(table).all(Definition.Named.class), numberLast);
  }

  /// Reads the catalog of the default database.
  public static Catalog read(ReadTransaction tx) {
    return DatabaseId.DEFAULT.catalog(tx);
  }

  static Map<Key, Value> rows(ReadTransaction tx, DatabaseId database) {
    var rows = new TreeMap<Key, Value>();
    tx.scan(SqlKeyLayout.definitions(database))
        .list()
        .forEach(row -> rows.put(row.key(), row.value()));
    return rows;
  }

  /// Whether the stored definitions can be used without the renaming of [DistinctNames].
  static boolean hasDistinctNames(ReadTransaction tx, DatabaseId database) {
    Catalog stored = asStored(database, rows(tx, database));
    return DistinctNames.of(stored).equals(stored);
  }

  /// Decodes the rows of [SqlKeyLayout#definitions].
  public static Catalog decodeOf(DatabaseId database, Map<Key, Value> rows) {
    Catalog stored = asStored(database, rows);
    return DistinctNames.of(stored).withFormer(stored.former);
  }

  /// Decodes only the tablespaces among some rows of [SqlKeyLayout#definitions], so that a damaged
  /// definition of another kind does not prevent a restore.
  public static List<Definition.Tablespace> tablespacesIn(
      DatabaseId database, Map<Key, Value> rows) {
    var selected = new TreeMap<>(rows);
    selected.values().removeIf(value -> !DefinitionCodec.isTablespace(value));
    return asStored(database, selected).all(Definition.Tablespace.class);
  }

  private static Catalog asStored(DatabaseId database, Map<Key, Value> rows) {
    var definitions = new TreeMap<Long, Definition>();
    var former = new TreeSet<Long>();
    long[] counts = {0, database.base()};
    Key versionKey = SqlKeyLayout.version(database);
    for (var row : rows.entrySet()) {
      if (row.getKey().equals(versionKey)) {
        counts = counts(row.getValue());
      } else {
        long number = SqlKeyLayout.number(database, row.getKey());
        if (!isGuard(number)) {
          Definition definition = DefinitionCodec.decode(number, row.getValue());
          definitions.put(number, definition);
          if (DefinitionCodec.isFormer(definition, row.getValue())) {
            former.add(number);
          }
        }
      }
    }
    return new Catalog(counts[0], counts[1], definitions, Extent.WHOLE, former);
  }

  public static long version(Value stored) {
    return counts(stored)[0];
  }

  /// Without the final mark, drivers of release 0.5.0 refuse some changes of existing tables.
  private static Value versionValue(long version, long numberLast) {
    return Value.wrap(new TupleWriter().integer(version).integer(numberLast).integer(2).toBytes());
  }

  /// Whether a number belongs to no object. Drivers of release 0.5.0 store entries under such
  /// numbers to lock out older drivers.
  static boolean isGuard(long number) {
    return number <= 0 || number >= DatabaseId.of(number).last() - 1;
  }

  private static long[] counts(Value value) {
    var in = new TupleReader(value.unsafeBytes());
    return new long[] {in.integer(), in.integer()};
  }

  /// Returns the next catalog version, with the given definitions. Affected tables get that version
  /// as their stamp, so that sessions reload them. Dropped tables and indexes leave a record of the
  /// keys to delete.
  ///
  /// @param numberLast the highest number assigned to a definition
  public Catalog nextVersion(List<Definition.Named> named, long numberLast) {
    return nextVersion(withRelations(named, numberLast));
  }

  /// Makes an edited copy of this catalog its next version. An edit of only [Temporary] definitions
  /// keeps the version.
  ///
  /// @throws MissingDefinitions if the edit might be another with all definitions
  public Catalog nextVersion(Catalog edited) {
    Catalog stored = Temporary.without(this);
    Catalog wanted = Temporary.without(edited);
    boolean isPrivate =
        !Temporary.in(this).equals(Temporary.in(edited))
            && stored.definitions.equals(wanted.definitions);
    return Temporary.with(
        isPrivate ? stored : stored.nextStoredVersion(wanted), Temporary.in(edited));
  }

  private Catalog nextStoredVersion(Catalog edited) {
    if (!extent.isWhole()) {
      require(CatalogIndex.requiredBy(this, edited));
    }
    long next = version + 1;
    var after = new TreeMap<>(edited.definitions);
    long last = edited.numberLast;
    for (TableDefinition old : all(TableDefinition.class)) {
      long table = old.number();
      List<Long> holders = old.placement().holders();
      if (!(after.get(table) instanceof TableDefinition now)) {
        after.put(table, new Definition.Dropped(table, table, 0, holders));
        continue;
      }
      List<Long> left =
          holders.stream().filter(one -> !now.placement().holders().contains(one)).toList();
      if (!left.isEmpty()) {
        last++;
        after.put(last, new Definition.Dropped(last, table, 0, left));
      }
      for (IndexDefinition index : old.indexes()) {
        if (now.indexes().stream().noneMatch(one -> one.number() == index.number())) {
          last++;
          after.put(last, new Definition.Dropped(last, table, index.number(), holders));
        }
      }
    }
    Set<Long> concerned = affectedTables(after);
    after.replaceAll(
        (number, definition) ->
            definition instanceof TableDefinition table && concerned.contains(number)
                ? table.stamped(next)
                : definition);
    return new Catalog(next, last, after, extent);
  }

  /// Returns the tables that changed, or that a changed definition references through a foreign key
  /// or a view.
  private Set<Long> affectedTables(NavigableMap<Long, Definition> after) {
    var concerned = new TreeSet<Long>();
    var numbers = new TreeSet<>(definitions.keySet());
    numbers.addAll(after.keySet());
    for (long number : numbers) {
      Optional<Definition> before = Optional.ofNullable(definitions.get(number));
      Optional<Definition> now = Optional.ofNullable(after.get(number));
      if (now.orElse(null) instanceof Definition.Named named
          && !(before.orElse(null) instanceof Definition.Named old
              && old.name().equals(named.name()))) {
        concerned.addAll(shadowedBy(named));
      }
      if (!before.equals(now)) {
        concerned.add(number);
        Stream.of(before, now)
            .flatMap(Optional::stream)
            .forEach(definition -> concerned.addAll(referencedTables(definition)));
      }
    }
    return concerned;
  }

  /// Returns the tables of other schemas that a new name may hide in a session's search path.
  private List<Long> shadowedBy(Definition.Named added) {
    String name = qualified(added.name()).name();
    return all(Definition.Named.class).stream()
        .filter(one -> qualified(one.name()).name().equalsIgnoreCase(name))
        .flatMap(
            one ->
                one instanceof ViewDefinition view
                    ? view.tables().stream()
                    : Stream.of(one.number()))
        .toList();
  }

  private List<Long> referencedTables(Definition definition) {
    return switch (definition) {
      case TableDefinition table -> table.parents();
      case Definition.UserType type ->
          containersOf(type).stream().flatMap(one -> tablesWhere(one::isUsedBy).stream()).toList();
      case Definition.Trigger trigger ->
          table(trigger.table()).stream().map(TableDefinition::number).toList();
      // Any trigger may call it, and a writer reads only the stamp of its table.
      case Definition.Routine function ->
          List.copyOf(RoutineCatalog.tablesWithCode(definitions.values()));
      case Definition.Auxiliary other -> List.of();
      case ViewDefinition view when StoredSql.isCurrent(view.query()) -> tablesBehind(view);
      case ViewDefinition view -> view.tables();
      case Definition.Sequence sequence -> tablesWhere(table -> table.uses(sequence));
      case Definition.Unknown unknown -> List.of();
      case Definition.Dropped dropped -> List.of();
    };
  }

  /// Returns the tables whose stamps tell a session that a view of format 5 has changed. Such a
  /// view lists only what it names. If that leads to no table, a statement may join it with any.
  private List<Long> tablesBehind(ViewDefinition view) {
    var reached = new TreeSet<Long>();
    for (var open = new ArrayDeque<>(view.tables()); !open.isEmpty(); ) {
      long number = open.remove();
      if (reached.add(number) && definitions.get(number) instanceof ViewDefinition inner) {
        open.addAll(inner.tables());
      }
    }
    List<Long> tables = tablesWhere(table -> reached.contains(table.number()));
    if (!tables.isEmpty() || !definitions.containsKey(view.number())) {
      return tables;
    }
    require(Extent.WHOLE);
    return tablesWhere(_ -> true);
  }

  private List<Long> tablesWhere(Predicate<TableDefinition> test) {
    return all(TableDefinition.class).stream().filter(test).map(TableDefinition::number).toList();
  }

  /// Returns a copy without the given definitions.
  public Catalog without(Collection<Long> numbers) {
    var left = new TreeMap<>(definitions);
    numbers.forEach(left::remove);
    return new Catalog(version, numberLast, left, extent);
  }

  /// Deletes the record of a dropped table or index whose keys are all deleted. The version is
  /// unchanged, since no session needs to reload the catalog.
  public static void forget(Transaction tx, Definition.Dropped dropped) {
    long table = dropped.table();
    for (long tablespace : dropped.tablespaces()) {
      if (dropped.index() == 0) {
        Key notes = SqlKeyLayout.in(tablespace, SqlKeyLayout.notesOf(table));
        tx.scan(KeyRange.prefix(notes)).list().stream()
            .map(Entry::key)
            .filter(note -> !dropped.isOfCopy() || SqlKeyLayout.hasValues(table, note))
            .forEach(tx::delete);
      } else {
        tx.delete(SqlKeyLayout.in(tablespace, SqlKeyLayout.fillPosition(table, dropped.index())));
      }
    }
    tx.delete(SqlKeyLayout.definition(dropped.number()));
    tx.delete(SqlKeyLayout.listing(Extent.COMMON_TERM, dropped.number()));
  }

  /// Whether the store still has the record of a dropped table or index.
  public static boolean records(ReadTransaction tx, Definition.Dropped dropped) {
    return tx.get(SqlKeyLayout.definition(dropped.number()))
        .filter(stored -> DefinitionCodec.decode(dropped.number(), stored).equals(dropped))
        .isPresent();
  }

  /// Whether format 4 has a field for everything in a definition.
  public static boolean fitsFormerLayout(Definition definition) {
    try {
      return DefinitionCodec.decode(definition.number(), DefinitionCodec.encode(definition, true))
          .equals(definition);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Writes this catalog's differences from `before` to the store. A definition gets format 4 if it
  /// is among the [#former] ones of this catalog, and otherwise format 5.
  public void write(Transaction tx, Catalog before) {
    write(tx, before, any -> true);
  }

  /// @param isAvailable selects the stamps to write
  void write(Transaction tx, Catalog before, Predicate<Key> isAvailable) {
    tx.put(SqlKeyLayout.version(database()), versionValue(version, numberLast));
    definitions.forEach(
        (number, definition) -> {
          boolean isFormer = former.contains(number);
          if (!definition.equals(before.definitions.get(number))
              || isFormer != before.former.contains(number)) {
            tx.put(SqlKeyLayout.definition(number), DefinitionCodec.encode(definition, isFormer));
            if (definition instanceof TableDefinition table) {
              // Every copy of the stamp changes, since a statement reads only one (rule C27).
              table.keys().stamps().stream()
                  .filter(isAvailable)
                  .forEach(stamp -> tx.put(stamp, Value.number(table.stamp())));
            } else if (definition instanceof Definition.Dropped gone && gone.index() == 0) {
              // This invalidates cached copies of the table's definition.
              Key stamp = SqlKeyLayout.stamp(gone.table());
              gone.tablespaces().forEach(one -> tx.delete(SqlKeyLayout.in(one, stamp)));
            }
          }
        });
    for (long number : before.definitions.keySet()) {
      if (!definitions.containsKey(number)) {
        if (before.get(number) instanceof Definition.Sequence dropped && dropped.canRetire()) {
          tx.put(SqlKeyLayout.counter(number), Value.number(Definition.Sequence.RETIRED));
        }
        tx.delete(SqlKeyLayout.definition(number));
      }
    }
    CatalogIndex.write(tx, before, this);
  }
}
