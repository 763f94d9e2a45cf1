package meridian.sql.engine.schema;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Partitions;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Context;
import org.jspecify.annotations.Nullable;

/// Finds the relatives of a table when they are first needed. Threads may race to do so, which is
/// harmless.
final class PartitionRules implements Partitions {
  private final BoundCatalog catalog;
  private final TableDefinition table;
  private volatile @Nullable PartitionBounds bounds;
  private volatile @Nullable SequencedMap<Long, Relative> leaves;
  private volatile @Nullable List<Relative> ancestors;
  private final Map<Long, Relative> relatives = new ConcurrentHashMap<>();

  PartitionRules(BoundCatalog catalog, TableDefinition table) {
    this.catalog = catalog;
    this.table = table;
  }

  private static PartitionRules of(Relative relative) {
    return (PartitionRules) relative.table().description().partitions().orElseThrow();
  }

  private PartitionBounds bounds() {
    PartitionBounds known = bounds;
    if (known == null) {
      known = new PartitionBounds(catalog, table);
      bounds = known;
    }
    return known;
  }

  private Relative relative(TableDefinition other) {
    Relative known = relatives.get(other.number());
    if (known == null) {
      List<String> names = other.visibleColumns().stream().map(ColumnDefinition::name).toList();
      known =
          new Relative(
              (ChangeableTable) catalog.table(other),
              table.visibleColumns().stream().map(column -> names.indexOf(column.name())).toList());
      relatives.put(other.number(), known);
    }
    return known;
  }

  @Override
  public SequencedMap<Long, Relative> leaves() {
    SequencedMap<Long, Relative> known = leaves;
    if (known == null) {
      var found = new LinkedHashMap<Long, Relative>();
      leafDefinitions().forEach(leaf -> found.put(leaf.number(), relative(leaf)));
      known = found;
      leaves = known;
    }
    return known;
  }

  private Stream<TableDefinition> leafDefinitions() {
    return !table.isPartitioned()
        ? Stream.of(table)
        : bounds().partitions().stream().flatMap(child -> of(relative(child)).leafDefinitions());
  }

  @Override
  public List<Relative> ancestors() {
    List<Relative> known = ancestors;
    if (known == null) {
      known =
          new PartitionTree(catalog.stored())
              .ancestors(table).stream().map(this::relative).toList();
      ancestors = known;
    }
    return known;
  }

  @Override
  public Optional<Relative> route(@Nullable Object[] row, Context context) {
    Optional<TableDefinition> reached = Optional.of(table);
    while (reached.filter(TableDefinition::isPartitioned).isPresent()) {
      Relative level = relative(reached.orElseThrow());
      reached = of(level).bounds().partitionOf(level.convert(row), context);
    }
    return reached.map(this::relative);
  }

  @Override
  public boolean admits(@Nullable Object[] row, Context context) {
    long below = table.number();
    for (Relative level : ancestors()) {
      if (!of(level)
          .bounds()
          .partitionOf(level.convert(row), context)
          .map(TableDefinition::number)
          .equals(Optional.of(below))) {
        return false;
      }
      below = level.number();
    }
    return true;
  }

  @Override
  public Optional<Predicate<Object>> mayHold(int position, String operator) {
    var tests = new ArrayList<Predicate<Object>>();
    TableDefinition below = table;
    for (Relative level : ancestors()) {
      TableDefinition child = below;
      PartitionBounds above = of(level).bounds();
      if (above.terms().getFirst() instanceof Scalar.Column key
          && key.id() == level.positions().get(position)) {
        tests.add(value -> above.mayHold(child, operator, value));
      }
      below = level.table().description().definition();
    }
    return tests.stream().reduce(Predicate::and);
  }
}
