package meridian.sql.engine.define;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.syntax.SqlError;

/// Keeps a session's [Temporary] definitions consistent with the stored ones.
public final class TemporaryDefinitions {
  /// Stands for an object that a definition names, and that does not exist.
  private static final long MISSING = -1;

  private TemporaryDefinitions() {}

  /// Adds temporary definitions to a catalog. No other session knows them, so one may have dropped
  /// what they need. Such definitions are left out, as if that DROP had had CASCADE.
  public static Catalog merged(Catalog stored, Map<Long, Definition> temporary) {
    Catalog all = Temporary.with(stored, temporary);
    while (!Temporary.in(all).isEmpty()) {
      var names = new Names(all, List.of());
      List<Long> broken =
          Temporary.in(all).values().stream()
              .filter(one -> !needs(one, names).allMatch(number -> exists(number, names.stored())))
              .map(Definition::number)
              .toList();
      if (broken.isEmpty()) {
        break;
      }
      all = without(all, broken);
    }
    return all;
  }

  /// Drops definitions, with the sequences that they own and the foreign keys that reference them.
  /// [#merged] leaves out their other dependents.
  public static Catalog without(Catalog catalog, List<Long> numbers) {
    List<ColumnDefinition> columns =
        numbers.stream()
            .flatMap(number -> catalog.table(number).stream())
            .flatMap(table -> table.columns().stream())
            .toList();
    return catalog
        .without(numbers)
        .without(SequenceEdits.ownedBy(catalog, columns).stream().map(Definition::number).toList())
        .mapTables(
            table ->
                !table.isTemporary()
                    ? table
                    : Indexes.withForeignKeyIndexes(
                        table.keepConstraints(
                            one ->
                                !(one instanceof ConstraintDefinition.ForeignKey key
                                    && numbers.contains(key.parent())))));
  }

  private static boolean exists(long number, Catalog catalog) {
    if (number > 0 && !Temporary.has(number) && !catalog.definitions().containsKey(number)) {
      catalog.require(Extent.ofNumbers(List.of(number)));
    }
    return catalog.definitions().containsKey(number)
        && !(catalog.get(number) instanceof Definition.Dropped);
  }

  /// Refuses a catalog whose stored part could not do without the session, or whose temporary part
  /// would need the store.
  public static void check(Catalog before, Catalog after) {
    if (Temporary.in(after).isEmpty()) {
      return;
    }
    var names = new Names(after, List.of());
    for (Definition one : after.definitions().values()) {
      if (one.equals(before.definitions().get(one.number()))) {
        continue;
      }
      if (!Temporary.has(one.number()) && needs(one, names).anyMatch(Temporary::has)) {
        throw SqlError.unsupported(
            "a permanent object that depends on a temporary one",
            "make both permanent, or both temporary");
      }
      if (one instanceof TableDefinition table
          && table.isTemporary()
          && (table.isMaterializedView()
              || !table.placement().isDefault()
              || ExpiryPolicy.of(table).isPresent())) {
        throw SqlError.unsupported(
            "a temporary table that is materialized, is in a tablespace or has row expiry",
            "make it permanent");
      }
    }
  }

  /// Returns the numbers of the objects without which a definition cannot be bound.
  static Stream<Long> needs(Definition definition, Names names) {
    return switch (definition) {
      case TableDefinition table ->
          Stream.concat(
              Stream.concat(namedIn(table.expressions()), table.partitioning().parent().stream()),
              table.columns().stream()
                  .flatMap(column -> column.declared().userType().stream())
                  .map(type -> numberOf(names.type(names.split(type)))));
      case ViewDefinition view ->
          Stream.concat(view.tables().stream(), namedIn(Stream.of(view.query())));
      case Definition.Trigger trigger ->
          Stream.concat(
              Stream.of(trigger.function(), numberOf(names.stored().table(trigger.table()))),
              namedIn(trigger.source().condition().stream()));
      case Definition.Domain domain ->
          Stream.concat(
              typesAmong(domain.types(), names),
              namedIn(
                  Stream.concat(
                          domain.initial().stream(),
                          domain.checks().stream().map(Definition.Domain.Check::condition))
                      .map(IndexExpressions.Term::sql)));
      case Definition.Routine function -> typesAmong(function.source().allTypes(), names);
      case Definition.CompositeType type -> typesAmong(type.types(), names);
      case Definition.Comment comment when Temporary.has(comment.owner()) ->
          Stream.of(comment.owner());
      default -> Stream.of();
    };
  }

  private static Stream<Long> namedIn(Stream<String> texts) {
    return texts.flatMap(text -> StoredTexts.objects(text).stream());
  }

  /// Only the types of users are written with their schemas.
  private static Stream<Long> typesAmong(List<String> types, Names names) {
    return types.stream()
        .map(type -> ColumnTypes.parse(type).parts())
        .filter(name -> name.size() == 2 && !name.getFirst().equals("pg_catalog"))
        .map(name -> numberOf(names.type(name)));
  }

  private static long numberOf(Optional<? extends Definition> found) {
    return found.map(Definition::number).orElse(MISSING);
  }
}
