package meridian.sql.engine.session;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.define.TemporaryDefinitions;
import meridian.sql.engine.table.TemporaryRows;

/// A session's [Temporary] objects. Each transaction changes a [#copy], which the session takes
/// over once that has committed. They vanish with the session, so a crash leaves nothing to clean
/// up.
final class Temporaries {
  final TemporaryRows rows;

  /// How many values of each sequence are used up. All copies share it, since no rollback undoes
  /// that.
  final Map<Long, Long> counters;

  /// It is replaced by each change, so that plans can depend on its identity.
  private Map<Long, Definition> definitions = Map.of();

  Temporaries(TemporaryMemory memory) {
    this(new TemporaryRows(memory::require), new HashMap<>());
  }

  private Temporaries(TemporaryRows rows, Map<Long, Long> counters) {
    this.rows = rows;
    this.counters = counters;
  }

  Temporaries copy() {
    var copy = new Temporaries(rows.copy(), counters);
    copy.definitions = definitions;
    return copy;
  }

  void restore(Temporaries copy) {
    definitions = copy.definitions;
    rows.restore(copy.rows);
  }

  boolean isEmpty() {
    return definitions.isEmpty();
  }

  Map<Long, Definition> definitions() {
    return definitions;
  }

  /// Takes the temporary definitions of a catalog. The keys of dropped tables stay until [#sweep],
  /// because a schema change may still copy them.
  void define(Catalog catalog) {
    if (!definitions.equals(Temporary.in(catalog))) {
      definitions = new TreeMap<>(Temporary.in(catalog));
    }
  }

  /// Deletes the keys of the tables and indexes that some earlier definitions had, and that are
  /// gone.
  void sweep(Map<Long, Definition> earlier) {
    for (Definition one : earlier.values()) {
      if (one instanceof TableDefinition table) {
        List<Integer> kept =
            definitions.get(table.number()) instanceof TableDefinition now
                ? now.indexNumbers()
                : List.of();
        table.indexNumbers().stream()
            .filter(index -> !kept.contains(index))
            .flatMap(index -> table.keys().entries(index).stream())
            .forEach(rows::delete);
      }
    }
  }

  /// Drops all objects but the schema.
  void discard(Catalog stored) {
    drop(stored, one -> !(one instanceof Definition.Schema));
  }

  /// Carries out ON COMMIT.
  void endTransaction(Catalog stored) {
    for (Definition one : definitions.values()) {
      if (one instanceof TableDefinition table
          && table.contents() == TableDefinition.Contents.DELETED_ON_COMMIT) {
        table.keys().all().forEach(rows::delete);
      }
    }
    drop(
        stored,
        one ->
            one instanceof TableDefinition table
                && table.contents() == TableDefinition.Contents.DROPPED_ON_COMMIT);
  }

  private void drop(Catalog stored, Predicate<Definition> isDropped) {
    Map<Long, Definition> before = definitions;
    List<Long> numbers =
        before.values().stream().filter(isDropped).map(Definition::number).toList();
    if (!numbers.isEmpty()) {
      define(TemporaryDefinitions.without(Temporary.with(stored, before), numbers));
      sweep(before);
    }
  }
}
