package meridian.sql.engine.pieces;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.syntax.TriggerSource.Event;

/// Finds what would give an UPDATE or DELETE another meaning if it ran in pieces.
///
/// A whole statement evaluates its expressions on the data from before its first change, fires its
/// BEFORE triggers row by row, and fires its AFTER triggers after its last change. Pieces
/// interleave these stages, so no stage may use a table that another one changes.
public final class Obstacles {
  private final Catalog catalog;
  private final Change change;
  private final TableDefinition target;
  private final Event event;

  /// What the statement's own expressions use, besides the rows that it changes.
  private final Reach expressions;

  private boolean hasSubquery;
  private boolean locksRows;

  private Obstacles(Change change, Catalog catalog) {
    this.catalog = catalog;
    this.change = change;
    this.target = change.table().description().definition();
    this.event = change.actions().getFirst().event();
    this.expressions = new Reach(catalog);
    add(change.source());
  }

  /// Returns the reason why an UPDATE or DELETE must stay in one transaction, if there is one.
  ///
  /// @param statement bound, but not planned
  /// @param catalog all definitions, since a function may use any table
  public static Optional<String> find(Command statement, Catalog catalog) {
    Change change = DividedChange.change(statement);
    if (change.returning().isPresent() || !statement.changes().isEmpty()) {
      return Optional.of("it has RETURNING, or a change in WITH");
    }
    var obstacles = new Obstacles(change, catalog);
    return obstacles.inSubqueries().or(obstacles::inKey).or(obstacles::inEffects);
  }

  private void add(Relation relation) {
    switch (relation) {
      case Relation.Scan scan
          when !DividedChange.isOfTarget(scan) && scan.table() instanceof ChangeableTable table ->
          expressions.add(table.description().definition());
      case Relation.Join _ -> hasSubquery = true;
      case Relation.Lock _ -> locksRows = true;
      case Relation.Shared shared -> add(shared.query().rows());
      default -> {}
    }
    relation.forEach(this::add, this::add);
  }

  private void add(Scalar scalar) {
    if (scalar instanceof Scalar.Subquery subquery) {
      hasSubquery = true;
      add(subquery.rows());
    } else if (scalar instanceof Scalar.Call call
        && call.function().body() instanceof Body.UserDefined) {
      expressions.addCall(call.function().name());
    }
    scalar.operands().forEach(this::add);
  }

  private Optional<String> inSubqueries() {
    if (locksRows) {
      return Optional.of("a subquery has FOR UPDATE");
    }
    return hasSubquery && change.source().isVolatile()
        ? Optional.of(
            "it has a subquery or a join, and a volatile function whose value could differ by piece")
        : Optional.empty();
  }

  /// A later piece would find a row again if its key had grown.
  private Optional<String> inKey() {
    if (event != Event.UPDATE) {
      return Optional.empty();
    }
    TableDescription table = change.table().description();
    if (!target.deferrableKeys().isEmpty()) {
      return Optional.of("its table has a deferrable key");
    }
    for (int position : table.positions(keyPlaces().orElse(List.of()))) {
      ColumnDefinition column = table.columns().get(position).stored();
      if (change.actions().getFirst().positions().contains(position)
          || column.filling() instanceof ColumnDefinition.Filling.Generated
          || column.onUpdate().isPresent()) {
        return Optional.of("it changes the primary key");
      }
      if (firedTriggers(target).stream().anyMatch(one -> mayChange(one, column))) {
        return Optional.of("a BEFORE trigger may change the primary key");
      }
    }
    return Optional.empty();
  }

  private Optional<List<Integer>> keyPlaces() {
    return target.index(IndexDefinition.ROWS).map(IndexDefinition::places);
  }

  private boolean mayChange(Definition.Trigger trigger, ColumnDefinition column) {
    var function = (Definition.Routine) catalog.get(trigger.function());
    return trigger.source().isBefore()
        && TriggerResult.mayChange(function.source().body(), column.name());
  }

  private Optional<String> inEffects() {
    List<TableDefinition> changed = new ArrayList<>(List.of(target));
    List<ForeignKey> checked = new ArrayList<>();
    for (int i = 0; i < changed.size(); i++) {
      for (TableDefinition child : catalog.all(TableDefinition.class)) {
        for (ForeignKey key : keysAffectedBy(changed.get(i), child)) {
          if (child.number() == target.number()) {
            return Optional.of("foreign key %s leads back to its table".formatted(name(key)));
          }
          if (!cascades(key)) {
            checked.add(key);
          } else if (!changed.contains(child)) {
            changed.add(child);
          }
        }
      }
    }
    // A row that a later piece deletes would still refer to its parent.
    return changed.stream()
        .flatMap(one -> one.constraints(ForeignKey.class).stream())
        .filter(checked::contains)
        .findFirst()
        .map(key -> "foreign key %s connects tables that it changes".formatted(name(key)))
        .or(() -> inStages(changed));
  }

  private static String name(ForeignKey key) {
    return TableDescription.shownName(key.name());
  }

  private boolean cascades(ForeignKey key) {
    return key.parent() != target.number()
        ? key.changesChildren()
        : (event == Event.UPDATE ? key.onUpdate() : key.onDelete()).changesChildren();
  }

  /// An UPDATE in pieces keeps the primary key, and so concerns no reference to that.
  private List<ForeignKey> keysAffectedBy(TableDefinition parent, TableDefinition child) {
    Optional<List<Integer>> kept =
        keyPlaces().filter(_ -> parent.number() == target.number() && event == Event.UPDATE);
    return child.constraints(ForeignKey.class).stream()
        .filter(key -> key.parent() == parent.number())
        .filter(key -> !kept.equals(Optional.of(key.parentPlaces())))
        .toList();
  }

  private Optional<String> inStages(List<TableDefinition> changed) {
    List<Reach> stages = new ArrayList<>(List.of(expressions));
    catalog.all(Definition.Domain.class).stream()
        .flatMap(domain -> domain.checks().stream())
        .forEach(check -> expressions.addStored(check.condition().sql()));
    for (TableDefinition one : changed) {
      if (one.number() != target.number() || event == Event.UPDATE) {
        one.expressions().forEach(expressions::addStored);
      }
      var before = new Reach(catalog);
      var after = new Reach(catalog);
      for (Definition.Trigger trigger : firedTriggers(one)) {
        if (!trigger.source().isForEachRow()) {
          return Optional.of(
              "the statement trigger %s would fire for each piece".formatted(trigger.name()));
        }
        trigger.source().condition().ifPresent(expressions::addStored);
        (trigger.source().isBefore() ? before : after).add(catalog.get(trigger.function()));
      }
      stages.addAll(List.of(before, after));
    }
    if (!expressions.changed().isEmpty()) {
      return Optional.of("it calls a function that may change rows");
    }
    return stages.stream()
        .flatMap(stage -> sharedTable(stage, stages, changed).stream())
        .findFirst();
  }

  private Optional<String> sharedTable(
      Reach stage, List<Reach> stages, List<TableDefinition> changed) {
    Set<String> changedByOthers =
        Stream.concat(
                changed.stream().map(TableDefinition::name),
                stages.stream()
                    .filter(other -> !other.equals(stage))
                    .flatMap(other -> other.changed().stream()))
            .collect(Collectors.toCollection(TreeSet::new));
    String user = stage.equals(expressions) ? "a subquery or a function" : "a trigger";
    return stage
        .firstUsedOf(changedByOthers)
        .map(
            name -> "%s may use %s, which earlier pieces would have changed".formatted(user, name));
  }

  /// A cascade may update or delete.
  private List<Definition.Trigger> firedTriggers(TableDefinition changed) {
    List<Event> events =
        changed.number() == target.number() ? List.of(event) : List.of(Event.UPDATE, Event.DELETE);
    return Reach.triggersOf(changed, catalog).stream()
        .filter(one -> events.stream().anyMatch(one.source().events()::contains))
        .toList();
  }
}
