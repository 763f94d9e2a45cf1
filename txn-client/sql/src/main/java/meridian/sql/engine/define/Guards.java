package meridian.sql.engine.define;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.SchemaChangeGuards;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.tree.Relation;
import meridian.sql.syntax.ConstraintTiming;

/// Adds, finds and removes the [guards][SchemaChangeGuards] of requirements.
final class Guards {
  private Guards() {}

  static Stream<String> names(TableDefinition table) {
    return Stream.of(
            table.columns().stream().map(ColumnDefinition::name),
            table.constraints().stream().map(ConstraintDefinition::name),
            table.indexes().stream().map(IndexDefinition::name))
        .flatMap(names -> names)
        .filter(SchemaChangeGuards::isGuard);
  }

  static Optional<String> find(TableDefinition table, Requirement requirement) {
    String prefix = SchemaChangeGuards.prefix(requirement.identity());
    return names(table).filter(name -> name.startsWith(prefix)).findFirst();
  }

  /// Whether a constraint claims that all stored rows satisfy it.
  static boolean needsProof(ConstraintDefinition constraint) {
    return constraint.isValid() && !SchemaChangeGuards.isGuard(constraint.name());
  }

  /// Whether all rows of a table are known to satisfy a condition.
  static boolean holds(TableDefinition table, String sql) {
    return table.constraints(ConstraintDefinition.Check.class).stream()
        .anyMatch(check -> needsProof(check) && check.expression().equals(sql));
  }

  /// Whether all rows of a table are known to satisfy a foreign key.
  static boolean holds(TableDefinition table, ForeignKey key) {
    return table.constraints(ForeignKey.class).stream()
        .anyMatch(
            one ->
                needsProof(one)
                    && one.places().equals(key.places())
                    && one.parent() == key.parent()
                    && (one.options().matchesFully() || !key.options().matchesFully())
                    && one.parentPlaces().equals(key.parentPlaces()));
  }

  static TableDefinition plus(TableDefinition table, Requirement requirement, String guard) {
    return switch (requirement) {
      case Requirement.Values(ColumnDefinition column, _) ->
          table.withColumns(
              Relation.concat(
                  table.columns(), List.of(column.named(guard).at(table.placesUsed()))));
      case Requirement.Condition condition ->
          table.plus(new ConstraintDefinition.Check(guard, condition.sql()));
      case Requirement.Entries entries ->
          table.plusUnfilled(guard, entries.kind(), entries.index());
      case Requirement.Parents(ForeignKey key) ->
          // Deleting a parent looks up its children, so their index must now be readable.
          table
              .mapIndexes(index -> index.number() == key.index() ? readable(index) : index)
              .plus(restricting(key, guard));
    };
  }

  private static IndexDefinition readable(IndexDefinition index) {
    return SchemaChangeGuards.isGuard(index.name()) ? index.filled().ofConstraint() : index;
  }

  /// With CASCADE, writers could delete children because of a constraint that then fails.
  private static ForeignKey restricting(ForeignKey key, String guard) {
    return new ForeignKey(
            guard,
            key.places(),
            key.index(),
            key.parent(),
            key.parentPlaces(),
            key.key(),
            ConstraintDefinition.Action.RESTRICT,
            ConstraintDefinition.Action.RESTRICT,
            ConstraintTiming.NOT_DEFERRABLE)
        .with(new ForeignKey.Options(key.options().matchesFully(), List.of()));
  }

  /// Returns the guards that read a column.
  static List<String> reading(TableDefinition table, ColumnDefinition column) {
    return Stream.of(
            table.columns().stream()
                .filter(
                    one ->
                        one.filling() instanceof ColumnDefinition.Filling.Generated(String sql)
                            && StoredTexts.reads(sql, column.name()))
                .map(ColumnDefinition::name),
            table.constraints().stream()
                .filter(one -> Dependencies.reads(one, column))
                .map(ConstraintDefinition::name),
            table.indexes().stream()
                .filter(index -> index.places().contains(column.place()))
                .map(IndexDefinition::name))
        .flatMap(names -> names)
        .filter(SchemaChangeGuards::isGuard)
        .toList();
  }

  /// Removes guards and unfilled indexes, and the guards that read the removed columns.
  static TableDefinition without(TableDefinition table, Collection<String> names) {
    var all = new HashSet<>(names);
    // A hidden column reads only earlier ones.
    for (ColumnDefinition column : table.columns()) {
      if (SchemaChangeGuards.isGuard(column.name()) && all.contains(column.name())) {
        all.addAll(reading(table, column));
      }
    }
    return SchemaChangeGuards.without(table, all);
  }
}
