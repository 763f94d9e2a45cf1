package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Finds the relatives of partitioned tables and of partitions, and what a partition has inherited.
///
/// A partition has its own copy of each index, constraint and row trigger of its parent. No link is
/// stored: the copy is the first one that is equivalent, and for an index, is marked as attached.
public record PartitionTree(Catalog catalog) {
  public Optional<TableDefinition> parent(TableDefinition table) {
    return table.partitioning().parent().flatMap(catalog::table);
  }

  /// Returns them from the parent upwards.
  public List<TableDefinition> ancestors(TableDefinition table) {
    return Stream.iterate(parent(table), Optional::isPresent, one -> parent(one.orElseThrow()))
        .map(Optional::orElseThrow)
        .toList();
  }

  public List<TableDefinition> children(TableDefinition table) {
    return !table.isPartitioned()
        ? List.of()
        : catalog.all(TableDefinition.class).stream()
            .filter(one -> one.partitioning().parent().equals(Optional.of(table.number())))
            .toList();
  }

  /// Returns a table and all partitions below it, each before its own.
  public List<TableDefinition> family(TableDefinition table) {
    return Stream.concat(
            Stream.of(table), children(table).stream().flatMap(child -> family(child).stream()))
        .toList();
  }

  /// Returns the tables of a [#family] that have rows.
  public List<TableDefinition> leaves(TableDefinition table) {
    return family(table).stream().filter(one -> !one.isPartitioned()).toList();
  }

  /// Returns the indexes that users see, without those of unfinished changes.
  public static List<IndexDefinition> indexes(TableDefinition table) {
    return table.indexes().stream()
        .filter(index -> index.isFilled() && !SchemaChangeGuards.isGuard(index.name()))
        .filter(index -> !index.isOfConstraint() || keyOf(table, index).isPresent())
        .toList();
  }

  /// Returns a partition's copy of an index of its parent, or of another ancestor.
  public static Optional<IndexDefinition> copyOf(
      TableDefinition parent, IndexDefinition index, TableDefinition child) {
    return counterpart(
        index,
        indexes(parent),
        one -> traits(parent, one),
        attached(child),
        one -> traitsOfOriginal(child, one));
  }

  private static List<IndexDefinition> attached(TableDefinition table) {
    return indexes(table).stream().filter(IndexDefinition::isAttached).toList();
  }

  /// Returns the indexes of a partition that can be attached to one of its parent, as they would
  /// then be.
  public static List<IndexDefinition> attachable(
      TableDefinition parent, IndexDefinition index, TableDefinition child) {
    return indexes(child).stream()
        .filter(one -> !one.isAttached())
        .map(
            one ->
                one.with(
                    keyOf(parent, index).isPresent()
                        ? IndexDeclaration.Status.ATTACHED_TO_KEY
                        : IndexDeclaration.Status.ATTACHED))
        .filter(one -> traitsOfOriginal(child, one).equals(traits(parent, index)))
        .toList();
  }

  /// Whether a partition has an equivalent index whose build has failed.
  public static boolean hasUnfilled(
      TableDefinition parent, IndexDefinition index, TableDefinition child) {
    return child.indexes().stream()
        .filter(one -> !one.isFilled() && !SchemaChangeGuards.isGuard(one.name()))
        .anyMatch(one -> traits(child, one).equals(traits(parent, index)));
  }

  public static Optional<ConstraintDefinition> copyOf(
      TableDefinition parent, ConstraintDefinition constraint, TableDefinition child) {
    if (constraint instanceof ConstraintDefinition.Unique key) {
      return parent
          .index(key.index())
          .filter(_ -> !key.isImplied())
          .flatMap(index -> copyOf(parent, index, child))
          .flatMap(index -> keyOf(child, index));
    }
    return counterpart(
        constraint,
        constraints(parent),
        one -> traits(parent, one),
        constraints(child),
        one -> traits(child, one));
  }

  public Optional<Definition.Trigger> copyOf(Definition.Trigger trigger, TableDefinition child) {
    return new RoutineCatalog(catalog)
        .triggersOf(child.name()).stream()
            .filter(one -> trigger.source().isForEachRow() && one.name().equals(trigger.name()))
            .findFirst();
  }

  /// Returns the parent's index of which a table's index is the copy.
  public Optional<IndexDefinition> original(TableDefinition table, IndexDefinition index) {
    return parent(table)
        .flatMap(
            parent ->
                counterpart(
                    index,
                    attached(table),
                    one -> traitsOfOriginal(table, one),
                    indexes(parent),
                    one -> traits(parent, one)));
  }

  public Optional<ConstraintDefinition> original(
      TableDefinition table, ConstraintDefinition constraint) {
    if (constraint instanceof ConstraintDefinition.Unique key) {
      return table
          .index(key.index())
          .filter(_ -> !key.isImplied())
          .flatMap(index -> original(table, index))
          .flatMap(index -> keyOf(parent(table).orElseThrow(), index));
    }
    return parent(table).flatMap(parent -> copyOf(table, constraint, parent));
  }

  public Optional<Definition.Trigger> original(TableDefinition table, Definition.Trigger trigger) {
    return parent(table)
        .flatMap(parent -> copyOf(trigger, parent))
        .filter(one -> one.source().isForEachRow());
  }

  /// Whether all partitions have an index, which they need not after ON ONLY.
  public boolean isComplete(TableDefinition table, IndexDefinition index) {
    return children(table).stream()
        .allMatch(
            child ->
                copyOf(table, index, child).filter(copy -> isComplete(child, copy)).isPresent());
  }

  /// Returns the checks and the foreign keys, without those of unfinished changes.
  public static List<ConstraintDefinition> constraints(TableDefinition table) {
    return table.constraints().stream()
        .filter(
            one ->
                !(one instanceof ConstraintDefinition.Unique)
                    && !SchemaChangeGuards.isGuard(one.name()))
        .toList();
  }

  /// Of several equivalent items, the first corresponds to the first, and so on.
  private static <T> Optional<T> counterpart(
      T item,
      List<T> own,
      Function<T, Object> ownTraits,
      List<T> others,
      Function<T, Object> otherTraits) {
    if (!own.contains(item)) {
      return Optional.empty();
    }
    Object traits = ownTraits.apply(item);
    long rank =
        own.subList(0, own.indexOf(item)).stream().map(ownTraits).filter(traits::equals).count();
    return others.stream()
        .filter(one -> otherTraits.apply(one).equals(traits))
        .skip(rank)
        .findFirst();
  }

  private static Optional<ConstraintDefinition.Unique> keyOf(
      TableDefinition table, IndexDefinition index) {
    return table.constraints(ConstraintDefinition.Unique.class).stream()
        .filter(key -> key.index() == index.number() && !key.isImplied())
        .findFirst();
  }

  private static Object traits(TableDefinition table, IndexDefinition index) {
    return traits(table, index, true);
  }

  /// The index of a key can be attached to one that belongs to no key.
  private static Object traitsOfOriginal(TableDefinition table, IndexDefinition index) {
    return traits(
        table,
        index,
        index.isAttached() && index.declared().status() != IndexDeclaration.Status.ATTACHED);
  }

  private static Object traits(TableDefinition table, IndexDefinition index, boolean includesKey) {
    IndexDefinition.Kind kind = table.shownKind(index);
    return List.of(
        kind == IndexDefinition.Kind.PRIMARY ? IndexDefinition.Kind.UNIQUE : kind,
        keyOf(table, index).filter(_ -> includesKey).map(ConstraintDefinition::timing),
        index
            .computed()
            .<Object>map(all -> all.terms().map(term -> StoredSql.tokens(term.sql())).toList())
            .orElseGet(() -> table.columnNames(index.places())),
        index.computed().flatMap(IndexExpressions::predicate).isPresent(),
        index.shown().method(),
        index.shown().classes(),
        table.columnNames(index.declared().included()));
  }

  private static Object traits(TableDefinition table, ConstraintDefinition constraint) {
    return constraint instanceof ConstraintDefinition.ForeignKey key
        ? List.of(
            table.columnNames(key.places()),
            key.parent(),
            key.parentPlaces(),
            key.onDelete(),
            key.onUpdate(),
            key.timing(),
            key.options().matchesFully(),
            table.columnNames(key.options().cleared()))
        : DistinctNames.withoutSuffix(constraint.name());
  }
}
