package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.client.Wanted;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// A foreign key between two tables. Its checks go by value: a key is violated while a child row
/// has it and no parent row does.
public final class ForeignKey {
  private final ConstraintDefinition.ForeignKey definition;
  private final KeyValueTable child;
  private final KeyValueTable parent;
  private final KeySearch children;
  private final KeySearch parents;

  public ForeignKey(
      KeyValueTable child, ConstraintDefinition.ForeignKey definition, Schemas catalog) {
    this.definition = definition;
    this.child = child;
    this.parent = catalog.table(definition.parent());
    this.parents = new KeySearch(parent, parent.description().positions(definition.parentPlaces()));
    this.children = new KeySearch(child, childPositions(), parents.fields());
  }

  /// The foreign keys of a table. Finding those that reference it takes a look at every table, so
  /// no statement should repeat that.
  static final class OfTable {
    private final Schemas catalog;
    private volatile @Nullable List<ForeignKey> declared;
    private volatile @Nullable List<ForeignKey> referencing;

    private OfTable(Schemas catalog) {
      this.catalog = catalog;
    }

    @SuppressWarnings("ReferenceEquality") // Two uncommitted catalogs can have one version.
    static OfTable of(KeyValueTable table, Schemas catalog) {
      OfTable known = table.foreignKeys;
      if (known == null || known.catalog != catalog) {
        known = new OfTable(catalog);
        table.foreignKeys = known;
      }
      return known;
    }
  }

  /// Returns the foreign keys that a table declares.
  public static List<ForeignKey> of(KeyValueTable table, Schemas catalog) {
    OfTable all = OfTable.of(table, catalog);
    List<ForeignKey> known = all.declared;
    if (known == null) {
      known = findDeclared(table, catalog);
      all.declared = known;
    }
    return known;
  }

  private static List<ForeignKey> findDeclared(KeyValueTable table, Schemas catalog) {
    return declaredBy(table.description().definition())
        .map(key -> new ForeignKey(table, key, catalog))
        .toList();
  }

  /// Returns the foreign keys that reference a table. That of a partitioned table stands for the
  /// copies in its partitions.
  public static List<ForeignKey> to(KeyValueTable table, Schemas catalog) {
    OfTable all = OfTable.of(table, catalog);
    List<ForeignKey> known = all.referencing;
    if (known == null) {
      known = findReferencing(table, catalog);
      all.referencing = known;
    }
    return known;
  }

  private static List<ForeignKey> findReferencing(KeyValueTable table, Schemas catalog) {
    return catalog.stored().all(TableDefinition.class).stream()
        .flatMap(
            other ->
                declaredBy(other)
                    .filter(key -> key.parent() == table.number())
                    .filter(
                        key -> new PartitionTree(catalog.stored()).original(other, key).isEmpty())
                    .map(key -> new ForeignKey(catalog.table(other.number()), key, catalog)))
        .toList();
  }

  private static Stream<ConstraintDefinition.ForeignKey> declaredBy(TableDefinition table) {
    return table.constraints(ConstraintDefinition.ForeignKey.class).stream();
  }

  public ConstraintDefinition.ForeignKey definition() {
    return definition;
  }

  public KeyValueTable child() {
    return child;
  }

  /// Whether the partitions of either table decide it, which the stamps of these tables do not
  /// cover.
  public boolean involvesPartitions() {
    return child.isPartitioned() || parent.isPartitioned();
  }

  public List<Integer> childPositions() {
    return child.description().positions(definition.places());
  }

  /// Returns the columns of a child that the action after a parent's deletion sets.
  public List<Integer> clearedPositions() {
    List<Integer> cleared = definition.options().cleared();
    return cleared.isEmpty() ? childPositions() : child.description().positions(cleared);
  }

  /// A key that a change has put in doubt.
  ///
  /// @param isOfParent whether it is the old key of a parent, rather than the new key of a child
  public record Doubt(ForeignKey key, List<Object> values, boolean isOfParent) {
    /// The number of the table whose change has caused it.
    long changedTable() {
      return (isOfParent ? key.parent : key.child).number();
    }

    TableDefinition childTable() {
      return key.child.description().definition();
    }

    /// The search of the other table, which decides it if the constraint holds.
    private KeySearch search() {
      return isOfParent ? key.children : key.parents;
    }

    /// Returns the key for that search, unless the other table's types cannot hold it.
    private List<List<Object>> sought(Context context) {
      return converted(List.of(values), isOfParent ? key.parents : key.children, search(), context);
    }
  }

  /// Returns what must be checked after a child row was inserted or updated.
  public Optional<Doubt> afterChildChange(Optional<StoredRow> old, @Nullable Object[] row) {
    Optional<List<Object>> before = old.flatMap(one -> children.keyOf(one.values()));
    return children
        .keyOf(row)
        .filter(key -> before.filter(other -> children.areEqual(key, other)).isEmpty())
        .map(key -> new Doubt(this, key, false));
  }

  /// Returns the key that a parent row has given up. As in PostgreSQL, an equal value that looks
  /// different counts as another one, so that it cascades.
  public Optional<Doubt> afterParentChange(StoredRow old, Optional<StoredRow> row) {
    Optional<List<Object>> after = row.flatMap(one -> parents.keyOf(one.values()));
    return parents
        .keyOf(old.values())
        .filter(
            key ->
                after.filter(other -> Arrays.deepEquals(key.toArray(), other.toArray())).isEmpty())
        .map(key -> new Doubt(this, key, true));
  }

  /// Returns the values that the children of an updated parent take.
  public List<@Nullable Object> childValues(@Nullable Object[] parentRow, Context context) {
    List<Integer> positions = parent.description().positions(definition.parentPlaces());
    var values = new ArrayList<@Nullable Object>();
    for (int i = 0; i < positions.size(); i++) {
      Object value = parentRow[positions.get(i)];
      values.add(
          KeyValues.assigned(value, parents.fields().get(i), children.fields().get(i), context));
    }
    return values;
  }

  /// Returns the children of any of some parent keys.
  public List<StoredRow> childrenOf(
      List<List<Object>> parentKeys, Storage storage, Context context) {
    return children.rows(converted(parentKeys, parents, children, context), storage, true);
  }

  /// Reads what the checks of some keys need if they pass. That takes one round of requests, and
  /// one more for each foreign key whose children have no index.
  public static void readAhead(List<Doubt> doubts, Storage storage, Context context) {
    storage.latest(Storage.Purpose.AHEAD).read(probes(doubts, storage, context));
    bySearch(doubts, context)
        .forEach(
            (search, keys) -> {
              if (!search.isIndexed()) {
                search.exist(keys, storage);
              }
            });
  }

  /// Returns the reads of the indexes by which some keys are checked.
  static List<Wanted> probes(List<Doubt> doubts, Storage storage, Context context) {
    return bySearch(doubts, context).entrySet().stream()
        .filter(entry -> entry.getKey().isIndexed())
        .flatMap(entry -> entry.getKey().probes(entry.getValue(), storage).stream())
        .distinct()
        .toList();
  }

  private static Map<KeySearch, List<List<Object>>> bySearch(List<Doubt> doubts, Context context) {
    var keys = new LinkedHashMap<KeySearch, List<List<Object>>>();
    for (Doubt doubt : doubts) {
      keys.computeIfAbsent(doubt.search(), _ -> new ArrayList<>()).addAll(doubt.sought(context));
    }
    return keys;
  }

  /// Fails if a key is violated now.
  ///
  /// @param restricts whether another parent may not take over the children
  public void check(Doubt doubt, boolean restricts, Storage storage, Context context) {
    if (isViolated(doubt, restricts, storage, context)) {
      var violations = new Violations(child.description(), context);
      throw doubt.isOfParent()
          ? violations.stillReferenced(
              name(), parent.description(), parents.fields(), doubt.values())
          : violations.missingParent(
              name(), parent.description(), children.fields(), doubt.values());
    }
  }

  private boolean isViolated(Doubt doubt, boolean restricts, Storage storage, Context context) {
    List<List<Object>> key = List.of(doubt.values());
    return doubt.isOfParent()
        ? children.exist(converted(key, parents, children, context), storage).contains(true)
            && (restricts || !parents.exist(key, storage).contains(true))
        : !parents.exist(converted(key, children, parents, context), storage).contains(true)
            && children.exist(key, storage).contains(true);
  }

  /// Returns the doubts whose keys are violated now.
  static List<Doubt> violated(List<Doubt> doubts, Storage storage, Context context) {
    var found = new ArrayList<Doubt>();
    for (int from = 0; from < doubts.size(); from += Batches.SIZE) {
      context.checkCanceled();
      List<Doubt> batch = doubts.subList(from, Math.min(doubts.size(), from + Batches.SIZE));
      readAhead(batch, storage, context);
      batch.stream()
          .filter(doubt -> doubt.key().isViolated(doubt, false, storage, context))
          .forEach(found::add);
    }
    return found;
  }

  /// Checks keys that need no action, in batches.
  public static void checkAll(List<Doubt> doubts, Storage storage, Context context) {
    for (int from = 0; from < doubts.size(); from += Batches.SIZE) {
      context.checkCanceled();
      List<Doubt> batch = doubts.subList(from, Math.min(doubts.size(), from + Batches.SIZE));
      readAhead(batch, storage, context);
      batch.forEach(doubt -> doubt.key().check(doubt, false, storage, context));
    }
  }

  public String name() {
    return TableDescription.shownName(definition.name());
  }

  /// Returns this key under a later catalog, unless its constraint or its columns have changed.
  Optional<ForeignKey> in(Schemas catalog) {
    return catalog
        .stored()
        .table(child.number())
        .flatMap(table -> table.constraint(definition.name()))
        .filter(ConstraintDefinition.ForeignKey.class::isInstance)
        .map(ConstraintDefinition.ForeignKey.class::cast)
        .map(key -> new ForeignKey(catalog.table(child.number()), key, catalog))
        .filter(key -> key.types().equals(types()));
  }

  private List<Integer> types() {
    return Relation.concat(children.fields(), parents.fields()).stream()
        .map(field -> field.type().oid())
        .toList();
  }

  /// Leaves out the keys that the other side's types cannot hold.
  private static List<List<Object>> converted(
      List<List<Object>> keys, KeySearch from, KeySearch to, Context context) {
    return keys.stream()
        .filter(to::canReference)
        .flatMap(key -> KeyValues.equal(key, from.fields(), to.fields(), context).stream())
        .toList();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ForeignKey that
        && child.equals(that.child)
        && definition.equals(that.definition);
  }

  @Override
  public int hashCode() {
    return definition.name().hashCode();
  }
}
