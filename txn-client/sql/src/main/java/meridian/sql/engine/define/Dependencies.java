package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.GroupedViews;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.tree.Relation;
import meridian.sql.syntax.FunctionTypes;

/// Finds what depends on a part of the catalog. As in PostgreSQL, that is of two kinds: what
/// [belongs][#belongings] to it and is dropped silently, and its [users][#users], which need
/// CASCADE.
record Dependencies(BoundCatalog catalog) {
  static TableDefinition tableOf(Names names, Definition.Trigger trigger) {
    return (TableDefinition)
        names.relation(names.split(trigger.table())).orElseThrow().definition();
  }

  private Catalog stored() {
    return catalog.stored();
  }

  private TableDefinition table(Part part) {
    return stored().table(part.owner()).orElseThrow();
  }

  List<Part> belongings(Part part) {
    var found = new ArrayList<>(inPartitions(part));
    if (!(stored().definitions().get(part.owner()) instanceof TableDefinition table)) {
      return found;
    }
    long number = table.number();
    switch (part) {
      case Part.Whole _ -> {
        SequenceEdits.ownedBy(stored(), table.columns()).forEach(one -> found.add(whole(one)));
        triggers(table).forEach(one -> found.add(whole(one)));
        Tables.query(stored(), table).ifPresent(one -> found.add(whole(one)));
      }
      case Part.Column(_, int place) -> {
        ColumnDefinition column = table.columnAt(place);
        found.add(new Part.Default(number, place));
        List<String> guards = Guards.reading(table, column);
        table.columns().stream()
            .filter(one -> guards.contains(one.name()))
            .forEach(one -> found.add(new Part.Column(number, one.place())));
        SequenceEdits.ownedBy(stored(), List.of(column)).forEach(one -> found.add(whole(one)));
        table.indexes().stream()
            .filter(
                index ->
                    index.places().contains(place) || index.declared().included().contains(place))
            .forEach(index -> found.add(new Part.Index(number, index.number())));
        table.constraints().stream()
            .filter(one -> reads(one, column))
            .forEach(one -> found.add(new Part.Constraint(number, one.name())));
      }
      case Part.Constraint(_, String name) -> {
        if (table.constraint(name).orElseThrow() instanceof Unique key && !key.isImplied()) {
          found.add(new Part.Index(number, key.index()));
        }
      }
      case Part.Index(_, int index) ->
          table.constraints(Unique.class).stream()
              .filter(key -> key.index() == index)
              .forEach(key -> found.add(new Part.Constraint(number, key.name())));
      case Part.Default _ -> {}
    }
    return found;
  }

  /// Returns the partitions of a table, or their copies of one of its parts or triggers.
  private List<Part> inPartitions(Part part) {
    var tree = new PartitionTree(stored());
    if (stored().definitions().get(part.owner()) instanceof Definition.Trigger trigger) {
      return tree.children(tableOf(catalog.names(), trigger)).stream()
          .flatMap(child -> tree.copyOf(trigger, child).stream())
          .map(this::whole)
          .toList();
    }
    return stored().table(part.owner()).stream()
        .flatMap(
            table ->
                tree.children(table).stream().flatMap(child -> copyOf(table, part, child).stream()))
        .toList();
  }

  private Optional<Part> copyOf(TableDefinition table, Part part, TableDefinition child) {
    long number = child.number();
    return switch (part) {
      case Part.Whole _ -> Optional.of(whole(child));
      case Part.Column(_, int place) ->
          Lookup.findColumn(child, table.columnAt(place).name())
              .map(column -> new Part.Column(number, column.place()));
      case Part.Constraint(_, String name) ->
          PartitionTree.copyOf(table, table.constraint(name).orElseThrow(), child)
              .map(copy -> new Part.Constraint(number, copy.name()));
      case Part.Index(_, int index) ->
          PartitionTree.copyOf(table, table.index(index).orElseThrow(), child)
              .map(copy -> new Part.Index(number, copy.number()));
      case Part.Default _ -> Optional.empty();
    };
  }

  static boolean reads(ConstraintDefinition constraint, ColumnDefinition column) {
    return switch (constraint) {
      case Unique key -> key.places().contains(column.place());
      case ForeignKey key -> key.places().contains(column.place());
      case ConstraintDefinition.Check check -> StoredTexts.reads(check.expression(), column.name());
    };
  }

  List<Part> users(Part part) {
    return switch (part) {
      case Part.Whole _ when part.equals(Part.PUBLIC) ->
          wholes(members(QualifiedName.DEFAULT_SCHEMA));
      case Part.Whole(long number) when stored().get(number) instanceof Definition.Schema schema ->
          wholes(members(schema.name()));
      case Part.Whole(long number) ->
          stored().definitions().values().stream()
              .flatMap(user -> partsThatName(user, stored().get(number)))
              .toList();
      case Part.Column column -> readers(column);
      case Part.Constraint(long number, String name)
          when stored().get(number) instanceof TableDefinition table
              && table.constraint(name).orElseThrow() instanceof Unique key ->
          Relation.concat(
              children(number, name), key.isPrimary() ? viewsThatNeed(table, key) : List.of());
      case Part.Constraint _, Part.Index _, Part.Default _ -> List.of();
    };
  }

  /// Returns the objects in a schema.
  List<Long> members(String schema) {
    stored().require(Extent.WHOLE);
    return stored().definitions().values().stream()
        .filter(
            one ->
                switch (one) {
                  case Definition.Extension extension -> extension.schema().equals(schema);
                  case ViewDefinition view
                      when MaterializedViews.owner(stored(), view).isPresent() ->
                      false;
                  case Definition.Named _, Definition.UserType _, Definition.Routine _ ->
                      catalog.names().of(one).schema().equals(schema);
                  default -> false;
                })
        .map(Definition::number)
        .toList();
  }

  private Stream<Part> partsThatName(Definition user, Definition used) {
    Predicate<String> names =
        sql ->
            sql.contains(StoredSql.qualifier(used.number()))
                && StoredTexts.objects(sql).contains(used.number());
    return switch (user) {
      case TableDefinition table -> partsThatName(table, used, names);
      case ViewDefinition view
          when view.tables().contains(used.number()) || names.test(view.query()) ->
          Stream.of(whole(view));
      case Definition.Domain domain
          when isAmong(used, domain.types())
              || domain.initial().map(IndexExpressions.Term::sql).filter(names).isPresent() ->
          Stream.of(whole(domain));
      case Definition.Domain domain ->
          domain.checks().stream()
              .filter(check -> names.test(check.condition().sql()))
              .map(check -> new Part.Constraint(domain.number(), check.name()));
      case Definition.Trigger trigger
          when trigger.function() == used.number()
              || trigger.source().condition().filter(names).isPresent() ->
          Stream.of(whole(trigger));
      case Definition.Routine function when isAmong(used, function.source().allTypes()) ->
          Stream.of(whole(function));
      case Definition.CompositeType type when isAmong(used, type.types()) -> Stream.of(whole(type));
      default -> Stream.of();
    };
  }

  private Stream<Part> partsThatName(
      TableDefinition table, Definition used, Predicate<String> names) {
    long number = table.number();
    Stream.Builder<Part> found = Stream.builder();
    List<Long> ancestors =
        used instanceof TableDefinition partition
            ? new PartitionTree(stored())
                .ancestors(partition).stream().map(TableDefinition::number).toList()
            : List.of();
    if (table.partitioning().terms().stream().anyMatch(names)) {
      found.add(whole(table));
    }
    for (ColumnDefinition column : table.columns()) {
      if (hasType(column, used)
          || (column.filling() instanceof Filling.Generated(String sql) && names.test(sql))) {
        found.add(new Part.Column(number, column.place()));
      } else if (column.filling() instanceof Filling.Default(String sql) && names.test(sql)) {
        found.add(new Part.Default(number, column.place()));
      }
    }
    for (ConstraintDefinition one : table.constraints()) {
      if ((one instanceof ConstraintDefinition.Check check && names.test(check.expression()))
          || (one instanceof ForeignKey key
              && (key.parent() == used.number() || ancestors.contains(key.parent())))) {
        found.add(new Part.Constraint(number, one.name()));
      }
    }
    for (IndexDefinition index : table.indexes()) {
      if (index.computed().stream()
          .flatMap(IndexExpressions::terms)
          .anyMatch(term -> names.test(term.sql()))) {
        found.add(new Part.Index(number, index.number()));
      }
    }
    return found.build();
  }

  boolean hasType(ColumnDefinition column, Definition type) {
    return column
        .declared()
        .userType()
        .map(catalog::userType)
        .filter(found -> found.number() == type.number())
        .isPresent();
  }

  /// Whether a definition gives one of some types, which are named as a signature names them.
  boolean isAmong(Definition definition, List<String> types) {
    if (!(definition instanceof Definition.UserType || definition instanceof TableDefinition)) {
      return false;
    }
    String name = catalog.names().of(definition).sql();
    return types.stream().anyMatch(one -> FunctionTypes.isOf(one, name));
  }

  /// Returns the generated columns, triggers and views that read a column.
  List<Part> readers(Part.Column part) {
    TableDefinition table = table(part);
    String name = table.columnAt(part.place()).name();
    var found = new ArrayList<Part>();
    if (table.partitioning().terms().stream().anyMatch(sql -> StoredTexts.reads(sql, name))) {
      found.add(whole(table));
    }
    for (ColumnDefinition other : table.visibleColumns()) {
      if (other.filling() instanceof Filling.Generated(String sql)
          && StoredTexts.reads(sql, name)) {
        found.add(new Part.Column(table.number(), other.place()));
      }
    }
    triggers(table)
        .filter(
            one ->
                one.source().columns().contains(name)
                    || one.source()
                        .condition()
                        .filter(sql -> StoredTexts.reads(sql, name))
                        .isPresent())
        .forEach(one -> found.add(whole(one)));
    views(table)
        .filter(view -> ColumnUse.reads(catalog, view, catalog.description(table), part.place()))
        .forEach(view -> found.add(whole(view)));
    return found;
  }

  private List<Part> children(long parent, String key) {
    return stored().all(TableDefinition.class).stream()
        .flatMap(
            child ->
                child.constraints(ForeignKey.class).stream()
                    .filter(one -> one.parent() == parent && one.key().equals(key))
                    .<Part>map(one -> new Part.Constraint(child.number(), one.name())))
        .toList();
  }

  private List<Part> viewsThatNeed(TableDefinition table, Unique key) {
    return GroupedViews.needing(catalog, table, key).stream().map(this::whole).toList();
  }

  /// Returns the views that may read a table's columns.
  private Stream<ViewDefinition> views(TableDefinition table) {
    List<Definition.Routine> functions =
        stored().all(Definition.Routine.class).stream()
            .filter(function -> isAmong(table, function.source().allTypes()))
            .toList();
    if (!functions.isEmpty()) {
      stored().require(Extent.WHOLE);
    }
    return stored().all(ViewDefinition.class).stream()
        .filter(
            view ->
                view.tables().contains(table.number())
                    || functions.stream()
                        .anyMatch(one -> view.query().contains(StoredSql.qualifier(one.number()))));
  }

  private Stream<Definition.Trigger> triggers(TableDefinition table) {
    return stored().all(Definition.Trigger.class).stream()
        .filter(one -> one.table().equals(table.name()));
  }

  private Part whole(Definition definition) {
    return new Part.Whole(definition.number());
  }

  private static List<Part> wholes(List<Long> numbers) {
    return numbers.stream().<Part>map(Part.Whole::new).toList();
  }
}
