package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.syntax.ConstraintTiming;

/// The next stage of a schema change on a large table.
///
/// The stage is derived from the stored catalog, the target catalog, and the [SchemaChangeGuards]
/// that this client has validated. No other state exists, so a repeated statement resumes the
/// change.
public sealed interface SchemaChangeStage {
  /// A stage that stores `catalog`, which contains a guard, and then establishes the requirement
  /// for all existing rows.
  ///
  /// @param isNew whether this stage adds the guard
  record Prove(Catalog catalog, SchemaChangeRequirement requirement, String guard, boolean isNew)
      implements SchemaChangeStage {}

  /// A stage that stores `catalog`, which contains an unfilled index that the user has named, and
  /// then builds that index.
  record Build(Catalog catalog, long table, IndexDefinition index) implements SchemaChangeStage {}

  /// The final stage: storing `catalog` completes the change.
  record Complete(Catalog catalog) implements SchemaChangeStage {}

  /// The change cannot be divided into steps.
  record Indivisible() implements SchemaChangeStage {}

  /// @param wanted the result of the statement if all tables were empty, with new indexes unfilled
  /// @param proven the names of the guards that hold for all stored rows
  /// @param zone the time zone of the statement's session
  static SchemaChangeStage next(Catalog stored, Catalog wanted, Set<String> proven, String zone) {
    var requirements = new ArrayList<SchemaChangeRequirement>();
    for (TableDefinition table : wanted.all(TableDefinition.class)) {
      if (!(stored.definitions().get(table.number()) instanceof TableDefinition old)) {
        return new Indivisible(); // the rows are copied to a new table
      }
      List<SchemaChangeRequirement> own = SchemaChangeRequirement.between(old, table);
      if (!own.isEmpty() && table.placesUsed() != old.placesUsed()) {
        return new Indivisible(); // a guard cannot name a column that does not exist yet
      }
      if (!table.columns().equals(old.columns())
          && own.stream()
              .anyMatch(
                  one ->
                      one instanceof SchemaChangeRequirement.Entries entries
                          && entries.index().computed().isPresent())) {
        return new Indivisible(); // the index's expressions are bound to the new column types
      }
      requirements.addAll(own);
    }
    if (!wanted.all(Definition.Sequence.class).equals(stored.all(Definition.Sequence.class))
        || !wanted.all(Definition.Auxiliary.class).equals(stored.all(Definition.Auxiliary.class))) {
      return new Indivisible();
    }
    if (requirements.stream().map(SchemaChangeRequirement::identity).distinct().count()
        < requirements.size()) {
      return new Indivisible(); // two equal indexes cannot share one guard
    }
    Catalog complete = wanted;
    for (SchemaChangeRequirement requirement : requirements) {
      var table = (TableDefinition) stored.get(requirement.table());
      if (requirement instanceof SchemaChangeRequirement.Converted change
          && !ShadowColumn.isPossible(stored, change)) {
        return new Indivisible();
      }
      Optional<String> guard = SchemaChangeGuards.find(table, requirement);
      if (guard.isEmpty()) {
        return guarded(stored, wanted, table, requirement, zone);
      }
      if (requirement instanceof SchemaChangeRequirement.Converted change
          && !ShadowColumn.isForZone(table, change, guard.get(), zone)) {
        return guarded(
            stored, wanted, SchemaChangeGuards.without(table, List.of(guard.get())), change, zone);
      }
      if (!proven.contains(guard.get())) {
        return new Prove(stored, requirement, guard.get(), false);
      }
      if (requirement instanceof SchemaChangeRequirement.Converted change) {
        var converted = (TableDefinition) wanted.get(change.table());
        return next(
            stored,
            wanted.with(ShadowColumn.swapped(converted, change, guard.get())),
            proven,
            zone);
      }
      complete = complete.with(promoted(complete, requirement, guard.get()));
    }
    return new Complete(
        stored.nextVersion(complete.all(Definition.Named.class), wanted.numberLast()));
  }

  private static SchemaChangeStage guarded(
      Catalog stored,
      Catalog wanted,
      TableDefinition table,
      SchemaChangeRequirement requirement,
      String zone) {
    String guard = SchemaChangeGuards.name(requirement, stored.version() + 1);
    return switch (requirement) {
      case SchemaChangeRequirement.Condition condition -> {
        var check = new ConstraintDefinition.Check(guard, condition.expression());
        yield new Prove(stored.nextVersion(table.plus(check)), requirement, guard, true);
      }
      case SchemaChangeRequirement.Converted change ->
          new Prove(
              stored.nextVersion(ShadowColumn.added(table, change, guard, zone)),
              change,
              guard,
              true);
      case SchemaChangeRequirement.Entries entries -> {
        IndexDefinition index = entries.index();
        boolean isUsers =
            stored.tableWithIndex(index.name()).isEmpty()
                && !((TableDefinition) wanted.get(table.number())).isUsedByConstraint(index);
        TableDefinition next =
            table.plusUnfilled(isUsers ? index.name() : guard, entries.kind(), index);
        yield isUsers
            ? new Build(stored.nextVersion(next), table.number(), next.indexes().getLast())
            : new Prove(stored.nextVersion(next), requirement, guard, true);
      }
      case SchemaChangeRequirement.Parents(long number, ConstraintDefinition.ForeignKey key) -> {
        // Deleting a parent row looks up its children, so the foreign key's index must now be
        // readable.
        TableDefinition next = table;
        int indexNumber = key.index();
        if (table.index(indexNumber).isEmpty()) {
          IndexDefinition index =
              ((TableDefinition) wanted.get(number)).index(indexNumber).orElseThrow();
          IndexDefinition built = built(table, new SchemaChangeRequirement.Entries(number, index));
          indexNumber = built.number();
          next = table.replacing(built, index.filledAs(indexNumber));
        }
        // The temporary foreign key always uses RESTRICT. With CASCADE, concurrent writers could
        // delete child rows because of a constraint whose creation later fails.
        var restricting =
            new ConstraintDefinition.ForeignKey(
                guard,
                key.places(),
                indexNumber,
                key.parent(),
                key.parentPlaces(),
                key.key(),
                ConstraintDefinition.Action.RESTRICT,
                ConstraintDefinition.Action.RESTRICT,
                ConstraintTiming.NOT_DEFERRABLE);
        Catalog linked = stored.with(next.plus(restricting));
        var parent = (TableDefinition) linked.get(key.parent());
        if (parent.constraint(key.key()).isEmpty()) { // implied by a unique index
          var target = (TableDefinition) wanted.get(key.parent());
          linked = linked.with(parent.plus(target.constraint(key.key()).orElseThrow()));
        }
        yield new Prove(stored.nextVersion(linked), requirement, guard, true);
      }
    };
  }

  /// Returns the target table, with the requested constraint or index replacing its validated
  /// guard.
  private static TableDefinition promoted(
      Catalog wanted, SchemaChangeRequirement requirement, String guard) {
    var table = (TableDefinition) wanted.get(requirement.table());
    TableDefinition without = SchemaChangeGuards.without(table, List.of(guard));
    if (!(requirement instanceof SchemaChangeRequirement.Entries entries)) {
      return without;
    }
    IndexDefinition index = entries.index();
    return without.replacing(index, index.filledAs(built(table, entries).number()));
  }

  private static IndexDefinition built(
      TableDefinition table, SchemaChangeRequirement.Entries entries) {
    return SchemaChangeGuards.find(table, entries).flatMap(table::indexNamed).orElseThrow();
  }
}
