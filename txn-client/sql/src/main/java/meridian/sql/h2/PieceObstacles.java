package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition.ForeignKey;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.TableReach;
import meridian.sql.h2.internals.PlanTree;
import meridian.sql.routine.TriggerResult;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TriggerSource.Event;
import org.h2.command.dml.DataChangeStatement;
import org.h2.command.query.Query;
import org.h2.expression.Rownum;
import org.h2.table.Column;
import org.h2.table.DualTable;
import org.h2.table.TableFilter;

/// Finds what would give an UPDATE or DELETE another meaning if it ran in [TablePieces].
///
/// A whole statement evaluates its expressions on the data from before its first change, fires its
/// BEFORE triggers row by row, and fires its AFTER triggers after its last change. Pieces
/// interleave these stages, so no stage may use a table that another one changes.
public final class PieceObstacles {
  private static final Set<String> VOLATILE =
      Token.words(
          "RANDOM RAND RANDOM_UUID GEN_RANDOM_UUID UUID_GENERATE_V4 UUID SECURE_RAND CLOCK_TIMESTAMP NEXTVAL NEXT CURRVAL LASTVAL");

  private final Catalog catalog;
  private final ClassifiedStatement plan;
  private final Statement.Action action;
  private final KvTable table;
  private final TableDefinition target;
  private final List<Object> parts;

  private PieceObstacles(
      Catalog catalog,
      ClassifiedStatement plan,
      Statement.Action action,
      KvTable table,
      List<Object> parts) {
    this.catalog = catalog;
    this.plan = plan;
    this.action = action;
    this.table = table;
    this.target = catalog.table(table.layout().number()).orElseThrow();
    this.parts = parts;
  }

  /// Whether a statement is of a kind that may run in pieces.
  public static boolean isUpdateOrDelete(ClassifiedStatement plan) throws SQLException {
    return plan.text().parsed().statement() instanceof Statement.Change change
        && (change.action() instanceof Statement.Update
            || change.action() instanceof Statement.Delete);
  }

  /// Returns the reason why an UPDATE or DELETE must stay in one transaction, if there is one. The
  /// engine needs the whole catalog, and the plan must be current.
  public static Optional<String> find(Engine engine, ClassifiedStatement plan) throws SQLException {
    if (!(plan.h2Sql().startsWith("UPDATE") || plan.h2Sql().startsWith("DELETE"))
        || !plan.translation().operators().isEmpty()
        || !(plan.text().parsed().statement() instanceof Statement.Change written)
        || !(engine.session().prepare(plan.h2Sql()) instanceof DataChangeStatement change)
        || !(change.getTable() instanceof KvTable table)) {
      return Optional.of("it has RETURNING, WITH, a join or a complex subquery");
    }
    var obstacles =
        new PieceObstacles(engine.catalog(), plan, written.action(), table, PlanTree.parts(change));
    List<Token> tokens = plan.text().tokens();
    return obstacles.inClauses().or(() -> obstacles.inSubqueries(tokens)).or(obstacles::inEffects);
  }

  private Optional<String> inClauses() {
    if (parts.stream().anyMatch(Rownum.class::isInstance)
        || (action instanceof Statement.Delete delete && delete.limit().isPresent())
        || (action instanceof Statement.Update update && update.limit().isPresent())) {
      return Optional.of("it has a limit");
    }
    if (action instanceof Statement.Update update) {
      if (!update.from().isEmpty()) {
        return Optional.of("it has FROM");
      }
      if (keyColumns().anyMatch(column -> changes(update, column))) {
        return Optional.of("it changes the primary key");
      }
      return firedTriggers(target).stream()
          .filter(this::mayChangeKey)
          .findFirst()
          .map(_ -> "a BEFORE trigger may change the primary key");
    }
    return Optional.empty();
  }

  private boolean mayChangeKey(Definition.Trigger trigger) {
    var function = (Definition.Routine) catalog.get(trigger.function());
    return trigger.source().isBefore()
        && keyColumns()
            .anyMatch(column -> TriggerResult.mayChange(function.source(), column.getName()));
  }

  private Stream<Column> keyColumns() {
    return table.primary().stream().flatMap(key -> Stream.of(key.getColumns()));
  }

  private static boolean changes(Statement.Update update, Column column) {
    return column.isGenerated()
        || column.getOnUpdateExpression() != null
        || update.assignments().stream()
            .flatMap(one -> one.columns().stream())
            .anyMatch(name -> name.parts().getLast().equalsIgnoreCase(column.getName()));
  }

  private Optional<String> inSubqueries(List<Token> tokens) {
    if (subqueryTables().anyMatch(read -> !(read.getTable() instanceof KvTable))) {
      return Optional.of("a subquery reads something other than a table");
    }
    boolean isVolatile =
        plan.translation().callsVolatileFunction()
            || tokens.stream().anyMatch(token -> token.isAny(VOLATILE));
    return isVolatile && parts.stream().anyMatch(Query.class::isInstance)
        ? Optional.of(
            "it has a subquery and a volatile function, whose value could differ by piece")
        : Optional.empty();
  }

  /// H2 gives a subquery without FROM a table of one row.
  private Stream<TableFilter> subqueryTables() {
    return parts.stream()
        .filter(TableFilter.class::isInstance)
        .map(TableFilter.class::cast)
        .filter(read -> read.getSelect() != null && !(read.getTable() instanceof DualTable));
  }

  private Optional<String> inEffects() {
    List<TableDefinition> changed = new ArrayList<>(List.of(target));
    List<ForeignKey> checked = new ArrayList<>();
    for (int i = 0; i < changed.size(); i++) {
      for (TableDefinition child : catalog.all(TableDefinition.class)) {
        for (ForeignKey key : keysAffectedBy(changed.get(i), child)) {
          if (child.equals(target)) {
            return Optional.of("foreign key %s leads back to its table".formatted(key.name()));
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
        .map(key -> "foreign key %s connects tables that it changes".formatted(key.name()))
        .or(() -> inStages(changed));
  }

  private boolean cascades(ForeignKey key) {
    return key.parent() != target.number()
        ? key.changesChildren()
        : (action instanceof Statement.Update ? key.onUpdate() : key.onDelete()).changesChildren();
  }

  /// An UPDATE in pieces keeps the primary key, and so concerns no reference to that.
  private List<ForeignKey> keysAffectedBy(TableDefinition parent, TableDefinition child) {
    Optional<List<Integer>> kept =
        parent.equals(target) && action instanceof Statement.Update && table.primary().isPresent()
            ? target.primaryKey().map(key -> key.places())
            : Optional.empty();
    return child.constraints(ForeignKey.class).stream()
        .filter(key -> key.parent() == parent.number())
        .filter(key -> !kept.equals(Optional.of(key.parentPlaces())))
        .toList();
  }

  private Optional<String> inStages(List<TableDefinition> changed) {
    var expressions = new TableReach(catalog);
    subqueryTables().forEach(read -> expressions.addRead(read.getTable().getName()));
    expressions.addCalls(plan.h2Sql());
    List<TableReach> stages = new ArrayList<>(List.of(expressions));
    for (TableDefinition one : changed) {
      if (!one.equals(target) || action instanceof Statement.Update) {
        one.expressions().forEach(expressions::addStored);
      }
      var before = new TableReach(catalog);
      var after = new TableReach(catalog);
      for (Definition.Trigger trigger : firedTriggers(one)) {
        trigger.source().condition().ifPresent(expressions::addSource);
        (trigger.source().isBefore() ? before : after)
            .addFunction((Definition.Routine) catalog.get(trigger.function()));
      }
      stages.addAll(List.of(before, after));
    }
    if (!expressions.changed().isEmpty()) {
      return Optional.of("it calls a function that may change rows");
    }
    for (TableReach stage : stages) {
      Set<String> changedByOthers =
          Stream.concat(
                  changed.stream().map(TableDefinition::name),
                  stages.stream()
                      .filter(other -> !other.equals(stage))
                      .flatMap(other -> other.changed().stream()))
              .collect(Collectors.toCollection(TreeSet::new));
      Optional<String> shared = stage.firstUsedOf(changedByOthers);
      if (shared.isPresent()) {
        return Optional.of(
            "%s may use %s, which earlier pieces would have changed"
                .formatted(
                    stage.equals(expressions) ? "a subquery or a function" : "a trigger",
                    shared.get()));
      }
    }
    return Optional.empty();
  }

  /// A cascade may update or delete.
  private List<Definition.Trigger> firedTriggers(TableDefinition changed) {
    List<Event> events =
        changed.equals(target)
            ? List.of(action instanceof Statement.Update ? Event.UPDATE : Event.DELETE)
            : List.of(Event.UPDATE, Event.DELETE);
    return new RoutineCatalog(catalog)
        .triggersOf(changed.name()).stream()
            .filter(
                one -> one.isEnabled() && events.stream().anyMatch(one.source().events()::contains))
            .toList();
  }
}
