package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.Token;

/// Derives what a change requires of the rows of one table.
///
/// @param old the table as it is stored
/// @param wanted the table after the change
/// @param hidden by the place of a wanted column, the guard that holds its values
record Requirements(
    InPlace change,
    TableDefinition old,
    TableDefinition wanted,
    Map<Integer, ColumnDefinition> hidden) {

  /// Returns the columns in the order in which they get their guards: a generated column can read
  /// the others.
  List<ColumnDefinition> columns() {
    return wanted.visibleColumns().stream()
        .sorted(Comparator.comparing(column -> column.filling() instanceof Filling.Generated))
        .toList();
  }

  /// Returns the hidden column that a wanted one needs, unless it keeps its place.
  Optional<Requirement.Values> values(ColumnDefinition column) {
    ColumnDefinition plain = column.commented("").with(column.declared().owning(List.of()));
    ColumnDefinition computed = plain.nullable(true).addedAs(Optional.empty());
    return switch (change.workOn(wanted, column.place()).orElse(null)) {
      case ColumnWork.Convert(String sql, String zone) ->
          Optional.of(
              new Requirement.Values(
                  computed.with(new Filling.Generated(sql)).commented(zone),
                  Optional.of(old.columnAt(column.place()))));
      case ColumnWork.Compute(String sql) ->
          Optional.of(
              new Requirement.Values(
                  computed.with(new Filling.Generated(inStoredTerms(sql))), Optional.empty()));
      case null, default ->
          Optional.of(new Requirement.Values(plain, Optional.empty()))
              .filter(_ -> column.place() >= old.placesUsed());
    };
  }

  /// Returns the wanted table with each column at the place of its guard.
  TableDefinition moved() {
    return wanted
        .withColumns(
            wanted.columns().stream()
                .filter(
                    column ->
                        hidden.values().stream().noneMatch(one -> one.name().equals(column.name())))
                .map(
                    column ->
                        Optional.ofNullable(hidden.get(column.place()))
                            .map(guard -> column.addedAs(guard.added()))
                            .orElse(column))
                .toList())
        .mapPlaces(place -> stored(place).place());
  }

  /// Returns the column of the stored table that holds the values for a place of the wanted one.
  private ColumnDefinition stored(int place) {
    return Optional.ofNullable(hidden.get(place)).orElseGet(() -> old.columnAt(place));
  }

  /// Returns an expression with the results that one over the wanted table will have.
  private String inStoredTerms(String sql) {
    return StoredTexts.mapColumns(
        sql,
        name -> {
          int place = Lookup.column(wanted, name).place();
          String column = Token.quoted(stored(place).name());
          return change.workOn(wanted, place).orElse(null)
                      instanceof ColumnWork.Keep(Field type, _, boolean changesResults)
                  && changesResults
              ? "(" + column + "::" + ColumnTypes.declared(type.type(), type.modifier()) + ")"
              : column;
        });
  }

  List<Requirement.Condition> conditions() {
    var all = new ArrayList<Requirement.Condition>();
    for (ColumnDefinition column : wanted.visibleColumns()) {
      ColumnDefinition stored = stored(column.place());
      String name = Token.quoted(stored.name());
      if (change.workOn(wanted, column.place()).orElse(null)
              instanceof ColumnWork.Keep(Field type, Optional<String> fits, _)
          && fits.isPresent()) {
        all.add(
            condition(
                StoredSql.MARK + fits.get().formatted(name),
                "the type of column " + column.name(),
                (table, row, context) ->
                    RowErrors.misfit(table, stored.place(), row, type, context)));
      }
      if (stored.isNullable() && !column.isNullable()) {
        all.add(
            condition(
                StoredSql.MARK + name + " IS NOT NULL",
                "NOT NULL of column " + column.name(),
                (table, _, _) -> RowErrors.nulls(table.name(), column.name())));
      }
    }
    for (ConstraintDefinition.Check check : wanted.constraints(ConstraintDefinition.Check.class)) {
      String sql = inStoredTerms(check.expression());
      if (Guards.needsProof(check) && StoredSql.isCurrent(sql) && !Guards.holds(old, sql)) {
        all.add(
            condition(
                sql,
                "constraint " + Names.of(check),
                (table, _, _) -> RowErrors.violated(table.name(), Names.of(check))));
      }
    }
    return all;
  }

  private Requirement.Condition condition(String sql, String subject, Requirement.Refusal refusal) {
    List<Integer> places =
        old.columns().stream()
            .filter(column -> StoredTexts.reads(sql, column.name()))
            .map(ColumnDefinition::place)
            .toList();
    return new Requirement.Condition(sql, places, subject, refusal);
  }

  List<Requirement.Entries> entries() {
    var all = new ArrayList<Requirement.Entries>();
    var identities = new ArrayList<String>();
    for (IndexDefinition index : moved().indexes()) {
      IndexDefinition needed = index.mapTerms(term -> term.map(this::inStoredTerms));
      boolean exists =
          old.index(index.number())
              .filter(
                  was ->
                      was.places().equals(needed.places())
                          && was.computed().equals(needed.computed()))
              .isPresent();
      if (!exists && index.computed().map(IndexExpressions::hasEntries).orElse(true)) {
        String identity = new Requirement.Entries(needed, 0).identity();
        all.add(new Requirement.Entries(needed, Collections.frequency(identities, identity)));
        identities.add(identity);
      }
    }
    return all;
  }

  /// @param indexed the [#moved] table, whose indexes have the numbers of their guards
  List<Requirement.Parents> parents(TableDefinition indexed) {
    return indexed.constraints(ForeignKey.class).stream()
        .filter(key -> Guards.needsProof(key) && !Guards.holds(old, key))
        .map(Requirement.Parents::new)
        .toList();
  }
}
