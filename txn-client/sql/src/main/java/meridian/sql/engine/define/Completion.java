package meridian.sql.engine.define;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.ConstraintDefinition.Unique;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Field;
import meridian.sql.syntax.FunctionTypes;
import meridian.sql.syntax.SqlError;

/// Completes the edits of a statement: it restores what the stored format requires, and derives the
/// work on the rows from the differences to the old tables.
record Completion(Draft draft) {
  SchemaChange change(String command) {
    Optional<InPlace> inPlace = Optional.empty();
    if (!draft.stored().equals(draft.before.stored()) || !draft.copies.isEmpty()) {
      new Inheritance(draft).complete();
      Set<String> referenced =
          draft.stored().all(TableDefinition.class).stream()
              .flatMap(table -> table.constraints(ForeignKey.class).stream())
              .map(ForeignKey::key)
              .collect(Collectors.toSet());
      draft.set(
          draft
              .stored()
              .mapTables(
                  table ->
                      Indexes.withForeignKeyIndexes(
                          table.keepConstraints(
                              one ->
                                  !(one instanceof Unique key && key.isImplied())
                                      || referenced.contains(one.name())))));
      checkViews();
      inPlace = inPlace();
      addWork();
      draft.set(draft.stored().mapTables(this::withRenamesCounted));
    }
    return new SchemaChange(
        command,
        draft.stored(),
        List.copyOf(draft.work),
        List.copyOf(draft.notices),
        Map.copyOf(draft.constraintNames),
        Map.copyOf(draft.newNumbers),
        inPlace);
  }

  private TableDefinition withRenamesCounted(TableDefinition table) {
    Catalog before = draft.before.stored();
    return table.isTemporary()
            && before
                .table(table.number())
                .filter(old -> Temporary.hasOldLabels(before, old))
                .isEmpty()
        ? table.stamped(Temporary.renames(draft.stored(), table))
        : table;
  }

  /// Returns the columns of a view, unless it cannot be bound.
  static Optional<List<Field>> fields(BoundCatalog catalog, ViewDefinition view) {
    try {
      return catalog.view(view).rowType().fields();
    } catch (SqlError _) {
      return Optional.empty();
    }
  }

  /// A view that selects a field of a whole row finds it by its present name.
  private void checkViews() {
    Set<Long> changed =
        draft.stored().all(Definition.Named.class).stream()
            .filter(one -> !one.equals(draft.before.stored().definitions().get(one.number())))
            .map(Definition::number)
            .collect(Collectors.toSet());
    for (long number : readers(changed)) {
      if (draft.stored().get(number) instanceof ViewDefinition view
          && draft.before.stored().definitions().get(number) instanceof ViewDefinition old
          && fields(draft.catalog(), view).isEmpty()
          && fields(draft.before, old).isPresent()) {
        throw SqlError.unsupported(
            "this change, which the view " + view.name() + " cannot follow,",
            "drop the view first");
      }
    }
  }

  /// Any view may read a table's columns through a function that returns its rows.
  private Collection<Long> readers(Set<Long> changed) {
    var dependencies = new Dependencies(draft.catalog());
    List<String> types =
        draft.stored().all(Definition.Routine.class).stream()
            .flatMap(function -> function.source().allTypes().stream())
            .filter(type -> !FunctionTypes.isBuiltIn(type))
            .toList();
    if (changed.stream().noneMatch(one -> dependencies.isAmong(draft.stored().get(one), types))) {
      return Views.readers(draft.stored(), changed);
    }
    draft.stored().require(Extent.WHOLE);
    return draft.stored().all(ViewDefinition.class).stream().map(Definition::number).toList();
  }

  private Optional<InPlace> inPlace() {
    var change = new InPlace(draft.stored(), Map.copyOf(draft.columnWork));
    Catalog stored = draft.before.stored();
    boolean isPossible =
        draft.rechecked.isEmpty()
            && draft.work.stream().noneMatch(RowWork.CheckDomain.class::isInstance)
            && draft.copies.entrySet().stream()
                .allMatch(
                    copy ->
                        !copy.getValue().isEmpty()
                            && copy.getValue().keySet().stream()
                                .allMatch(
                                    place ->
                                        change
                                            .columns()
                                            .containsKey(new Part.Column(copy.getKey(), place))))
            && draft.stored().all(TableDefinition.class).stream()
                .allMatch(
                    table ->
                        (stored.table(table.number()).equals(Optional.of(table))
                                && !change.hasWork(table))
                            || (change.isReachable(stored, table)
                                && unprovenKeys(table).isEmpty()));
    return Optional.of(change).filter(_ -> isPossible);
  }

  /// Returns the deferrable keys that the stored rows may violate. Their indexes accept duplicates.
  private List<Unique> unprovenKeys(TableDefinition table) {
    return draft.before.stored().table(table.number()).stream()
        .flatMap(
            old ->
                table.deferrableKeys().stream()
                    .filter(
                        key ->
                            old.index(key.index()).isEmpty()
                                || isComputed(table.number(), key.places())))
        .toList();
  }

  private void addWork() {
    var parents = new ArrayList<Part.Constraint>();
    for (TableDefinition table : draft.stored().all(TableDefinition.class)) {
      Optional<TableDefinition> old = draft.before.stored().table(table.number());
      if (!old.equals(Optional.of(table))) {
        new Placements(draft).checkTable(table);
      }
      if (old.isPresent()
          && old.get().index(IndexDefinition.ROWS).isPresent()
          && table.index(IndexDefinition.ROWS).isEmpty()) {
        var _ = draft.copy(table.number());
      }
      if (old.isPresent() && !draft.onlyRenames) {
        compare(old.get(), table, parents);
      }
    }
    var numbers = new HashMap<Long, Long>();
    draft.copies.forEach(
        (from, values) -> {
          draft.edit(from, table -> afresh(table, !values.isEmpty()));
          long to = Renumbering.apply(draft, from);
          numbers.put(from, to);
          draft.work.add(new RowWork.Copy(from, to, withAddedValues(from, to, values)));
        });
    for (Part part : draft.rechecked) {
      if (part instanceof Part.Constraint key) {
        parents.add(key);
      } else if (!numbers.containsKey(part.owner())) {
        draft.work.add(new RowWork.CheckRows(part.owner()));
      }
    }
    for (Part.Constraint key : parents) {
      TableDefinition table = draft.table(numbers.getOrDefault(key.owner(), key.owner()));
      draft.work.add(
          switch (table.constraint(key.name()).orElseThrow()) {
            case Unique unique -> new RowWork.CheckKey(table.number(), unique);
            case ConstraintDefinition other ->
                new RowWork.CheckParents(table.number(), (ForeignKey) other);
          });
    }
  }

  /// @param parents receives the deferrable and the foreign keys that must be checked
  private void compare(TableDefinition old, TableDefinition table, List<Part.Constraint> parents) {
    long number = table.number();
    unprovenKeys(table).forEach(key -> parents.add(new Part.Constraint(number, key.name())));
    for (ForeignKey key : table.constraints(ForeignKey.class)) {
      if (Guards.needsProof(key)
          && (!Guards.holds(old, key)
              || isComputed(number, key.places())
              || isComputed(key.parent(), key.parentPlaces()))) {
        parents.add(new Part.Constraint(number, key.name()));
      }
    }
    if (draft.copies.containsKey(number)) {
      return;
    }
    table.indexes().stream()
        .filter(
            index ->
                old.index(index.number()).isEmpty()
                    && index.computed().map(IndexExpressions::hasEntries).orElse(true))
        .forEach(index -> draft.work.add(new RowWork.Build(number, index.number())));
    // A sequence's new number changes the texts that name it, which at worst checks them again.
    boolean hasNewCheck =
        table.constraints(ConstraintDefinition.Check.class).stream()
            .anyMatch(
                check ->
                    Guards.needsProof(check)
                        && (!Guards.holds(old, check.expression())
                            || readsNewColumn(old, table, check)));
    boolean hasNewNotNull =
        table.columns().stream()
            .anyMatch(
                column ->
                    !column.isNullable()
                        && (column.place() < old.placesUsed()
                            ? old.columnAt(column.place()).isNullable()
                            : column.added().isEmpty()));
    if (hasNewCheck || hasNewNotNull) {
      draft.work.add(new RowWork.CheckRows(number));
    }
  }

  /// A statement can drop a column, and add another with its name and its check.
  private static boolean readsNewColumn(
      TableDefinition old, TableDefinition table, ConstraintDefinition check) {
    return table.columns().stream()
        .anyMatch(
            column -> column.place() >= old.placesUsed() && Dependencies.reads(check, column));
  }

  private boolean isComputed(long table, List<Integer> places) {
    return !Collections.disjoint(draft.copies.getOrDefault(table, Map.of()).keySet(), places);
  }

  /// Returns the definition for a new copy of the rows, which are stored by their primary key.
  ///
  /// @param changesValues whether PostgreSQL rewrites the table too. Only then does it build the
  ///   invalid indexes, which the rows may contradict.
  static TableDefinition afresh(TableDefinition table, boolean changesValues) {
    TableDefinition filled =
        Guards.without(table, Guards.names(table).toList())
            .mapIndexes(index -> index.isAbandoned() && !changesValues ? index : index.filled());
    return filled
        .immediatePrimaryKey()
        .flatMap(key -> filled.index(key.index()))
        .map(index -> filled.replacing(index, index.filledAs(IndexDefinition.ROWS)))
        .orElse(filled);
  }

  /// In a copy, every row has its own value for each column that was added with a constant.
  private Map<Integer, Scalar> withAddedValues(long from, long to, Map<Integer, Scalar> computed) {
    var values = new TreeMap<>(computed);
    int placesBefore = draft.before.stored().table(from).orElseThrow().placesUsed();
    for (ColumnDefinition column : draft.table(to).columns()) {
      if (column.place() >= placesBefore && column.added().isPresent()) {
        values.put(column.place(), TableRules.added(column, draft.catalog().field(column)));
      }
    }
    draft.edit(to, table -> table.mapColumns(column -> column.addedAs(Optional.empty())));
    return values;
  }
}
