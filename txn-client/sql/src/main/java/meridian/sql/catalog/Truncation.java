package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/// Empties tables of any size in one transaction: each gets a new number, under which the store has
/// no keys, and the keys under its old number are swept like those of a dropped table.
public final class Truncation {
  private Truncation() {}

  /// Returns the next catalog version, in which the given tables are empty.
  public static Catalog of(Catalog stored, Set<Long> tables) {
    var renumbered = new TreeMap<Long, Long>();
    tables.forEach(table -> renumbered.put(table, stored.numberLast() + renumbered.size() + 1));
    LongUnaryOperator number = old -> renumbered.getOrDefault(old, old);
    var named = new ArrayList<Definition.Named>();
    for (Definition.Named one : stored.all(Definition.Named.class)) {
      named.add(
          switch (one) {
            case TableDefinition table -> renumbered(table, number);
            case ViewDefinition view ->
                new ViewDefinition(
                    view.number(),
                    view.name(),
                    view.columns(),
                    view.query(),
                    view.tables().stream().map(number::applyAsLong).sorted().toList(),
                    view.comment(),
                    view.declared());
            case Definition.Sequence sequence -> sequence;
            case Definition.Unknown unknown -> unknown;
          });
    }
    return stored.nextVersion(named, stored.numberLast() + renumbered.size());
  }

  private static TableDefinition renumbered(TableDefinition table, LongUnaryOperator number) {
    return table
        .renumbered(number.applyAsLong(table.number()))
        .mapConstraints(
            one ->
                one instanceof ConstraintDefinition.ForeignKey key
                    ? key.linking(key.index(), number.applyAsLong(key.parent()), key.key())
                    : one);
  }
}
