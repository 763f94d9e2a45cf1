package meridian.sql.engine.define;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;

/// Goes through the requirements of one table, and lets what was asked for take the place of each
/// proven guard. Columns come first, since the others read them, and foreign keys last, since they
/// need their indexes.
final class TableStages {
  private final Catalog stored;
  private final InPlace change;
  private final TableDefinition old;
  private final Set<String> proven;
  private final Map<Integer, ColumnDefinition> hidden = new TreeMap<>();
  private final Requirements requirements;
  private TableDefinition result;

  TableStages(Catalog stored, InPlace change, TableDefinition wanted, Set<String> proven) {
    this.stored = stored;
    this.change = change;
    this.old = stored.table(wanted.number()).orElseThrow();
    this.proven = proven;
    this.requirements = new Requirements(change, old, wanted, hidden);
    this.result = wanted;
  }

  /// Returns the first requirement that has not been proven.
  Optional<Stage.Prove> pending() {
    for (ColumnDefinition column : requirements.columns()) {
      Optional<Requirement.Values> values = requirements.values(column);
      if (values.isPresent()) {
        Optional<String> guard = provenGuard(values.get());
        if (guard.isEmpty()) {
          return Optional.of(prove(values.get()));
        }
        hidden.put(column.place(), Lookup.column(old, guard.get()));
      }
    }
    result = requirements.moved();
    return pending(requirements.conditions())
        .or(() -> pending(requirements.entries()))
        .or(() -> pending(requirements.parents(result)));
  }

  /// Returns the table after the change, once nothing is [#pending].
  TableDefinition result() {
    return result.countingFrom(old);
  }

  private Optional<Stage.Prove> pending(List<? extends Requirement> all) {
    for (Requirement requirement : all) {
      Optional<String> guard = provenGuard(requirement);
      if (guard.isEmpty()) {
        return Optional.of(prove(requirement));
      }
      result = SchemaChangeGuards.without(result, List.of(guard.get()));
      if (requirement instanceof Requirement.Entries entries) {
        IndexDefinition index = result.index(entries.index().number()).orElseThrow();
        result =
            result.replacing(
                index, index.filledAs(old.indexNamed(guard.get()).orElseThrow().number()));
      }
    }
    return Optional.empty();
  }

  private Optional<String> provenGuard(Requirement requirement) {
    return Guards.find(old, requirement).filter(proven::contains);
  }

  private Stage.Prove prove(Requirement requirement) {
    Optional<String> existing = Guards.find(old, requirement);
    if (existing.isPresent()) {
      return new Stage.Prove(stored, old.number(), requirement, existing.get(), false);
    }
    String guard = SchemaChangeGuards.prefix(requirement.identity()) + (stored.version() + 1);
    Catalog guarded = stored.with(Guards.plus(withoutRivals(requirement), requirement, guard));
    if (requirement instanceof Requirement.Parents(ConstraintDefinition.ForeignKey key)) {
      guarded = withImpliedKey(guarded, key);
    }
    return new Stage.Prove(guarded, old.number(), requirement, guard, true);
  }

  /// An abandoned conversion of the same column could reject rows that this one accepts.
  private TableDefinition withoutRivals(Requirement requirement) {
    return requirement instanceof Requirement.Values(_, var replaced) && replaced.isPresent()
        ? Guards.without(
            old,
            Guards.reading(old, replaced.get()).stream()
                .filter(name -> !proven.contains(name))
                .toList())
        : old;
  }

  /// A foreign key to a unique index needs a constraint in the parent.
  private Catalog withImpliedKey(Catalog catalog, ConstraintDefinition.ForeignKey key) {
    TableDefinition parent = catalog.table(key.parent()).orElseThrow();
    return change
        .wanted()
        .table(key.parent())
        .orElseThrow()
        .constraint(key.key())
        .filter(one -> one instanceof ConstraintDefinition.Unique unique && unique.isImplied())
        .filter(one -> parent.constraint(one.name()).isEmpty())
        .map(one -> catalog.with(parent.plus(one)))
        .orElse(catalog);
  }
}
