package meridian.sql.engine.dump;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.syntax.FunctionTypes;

/// Sorts definitions so that each follows those that it names. Foreign keys and triggers do not
/// count, since they can be added last.
final class CreationOrder {
  private final BoundCatalog catalog;
  private final Catalog stored;
  private final Set<Long> seen = new HashSet<>();
  private final List<Definition> sorted = new ArrayList<>();

  /// The table of each sequence that an identity column creates.
  private final Map<Long, TableDefinition> identities = new HashMap<>();

  private CreationOrder(BoundCatalog catalog) {
    this.catalog = catalog;
    this.stored = catalog.stored();
    for (TableDefinition table : stored.all(TableDefinition.class)) {
      for (ColumnDefinition column : table.columns()) {
        if (column.filling() instanceof ColumnDefinition.Filling.Identity(long sequence, _)
            && !TablePrinter.isSerial(column)) {
          identities.put(sequence, table);
        }
      }
    }
  }

  static List<Definition> ofAll(BoundCatalog catalog) {
    var order = new CreationOrder(catalog);
    Stream.of(
            Definition.Tablespace.class,
            Definition.Schema.class,
            Definition.Extension.class,
            Definition.UserType.class,
            Definition.Routine.class,
            TableDefinition.class,
            Definition.Sequence.class,
            ViewDefinition.class,
            Definition.Unknown.class)
        .forEach(kind -> catalog.stored().all(kind).forEach(order::add));
    return order.sorted;
  }

  /// Returns a table with what it needs. If that includes a function, all functions are needed,
  /// because a body does not record what it calls.
  static List<Definition> of(BoundCatalog catalog, TableDefinition table) {
    var order = new CreationOrder(catalog);
    new PartitionTree(catalog.stored()).family(table).forEach(order::add);
    if (!new TablePrinter(catalog, table).triggers().isEmpty()
        || order.sorted.stream().anyMatch(Definition.Routine.class::isInstance)) {
      catalog.stored().all(Definition.Routine.class).forEach(order::add);
    }
    return order.sorted;
  }

  private void add(Definition definition) {
    Optional<TableDefinition> whole =
        definition instanceof ViewDefinition view
            ? MaterializedViews.owner(stored, view)
            : Optional.ofNullable(identities.get(definition.number()));
    if (whole.isPresent()) {
      add(whole.get());
    } else if (seen.add(definition.number())) {
      Stream.concat(schema(definition).stream(), needs(definition)).toList().forEach(this::add);
      sorted.add(definition);
    }
  }

  private Optional<Definition.Schema> schema(Definition definition) {
    return switch (definition) {
      case Definition.Named _, Definition.UserType _, Definition.Routine _ ->
          stored.find(Definition.Schema.class, catalog.names().of(definition).schema());
      default -> Optional.empty();
    };
  }

  private Stream<Definition> needs(Definition definition) {
    return switch (definition) {
      case TableDefinition table when MaterializedViews.hasQuery(stored, table) ->
          Stream.concat(needs(MaterializedViews.query(stored, table)), named(table.expressions()));
      case TableDefinition table -> needs(table);
      case ViewDefinition view -> named(Stream.of(view.query()));
      case Definition.Domain domain ->
          Stream.concat(
              owners(domain.types()),
              named(
                  Stream.concat(
                          domain.initial().stream(),
                          domain.checks().stream().map(Definition.Domain.Check::condition))
                      .map(term -> term.sql())));
      case Definition.Routine function -> owners(function.source().allTypes());
      case Definition.CompositeType type -> owners(type.types());
      default -> Stream.empty();
    };
  }

  private Stream<Definition> needs(TableDefinition table) {
    var printer = new TablePrinter(catalog, table);
    return Stream.of(
            new PartitionTree(stored).parent(table).<Definition>map(parent -> parent).stream(),
            table.placement().holders().stream()
                .filter(stored.definitions()::containsKey)
                .map(stored::get),
            table.columns().stream()
                .flatMap(column -> column.declared().userType().stream())
                .map(catalog::userType),
            table.columns().stream().flatMap(column -> printer.ownedSequences(column).stream()),
            named(table.expressions()))
        .flatMap(some -> some);
  }

  private Stream<Definition> owners(List<String> types) {
    return types.stream()
        .filter(type -> !FunctionTypes.isBuiltIn(type))
        .flatMap(type -> Oids.owner(stored, catalog.typeOfText(type).oid()).stream());
  }

  private Stream<Definition> named(Stream<String> texts) {
    return texts.flatMap(text -> StoredTexts.objects(text).stream()).map(stored::get);
  }
}
