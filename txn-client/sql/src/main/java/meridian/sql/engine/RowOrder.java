package meridian.sql.engine;

import static meridian.sql.engine.SequenceUses.READS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.SequenceUses.Place;
import meridian.sql.engine.SequenceUses.Use;
import meridian.sql.engine.change.Series;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.SqlError;

/// Decides how far the source of a change may run ahead of the change itself. PostgreSQL takes one
/// row at a time, but only many rows together can share their round trips.
record RowOrder(Command plan, Dependencies dependencies, Context context) {
  /// Whether a trigger or a value of a sequence would show that rows were computed early.
  boolean isObservable() {
    List<Change> changes = plan.allChanges();
    return (changes.size() > 1 && changes.stream().filter(this::mayFireTriggers).count() > 1)
        || (dependencies.volatiles.contains("nextval")
            && ((!plan.changes().isEmpty() && mayReadDraws(dependencies))
                || changes.stream().anyMatch(change -> usesSequencesLater(change, true))))
        || (mayReadDraws(dependencies)
            && changes.stream()
                .anyMatch(change -> mayFireTriggers(change) || usesSequencesLater(change, true)));
  }

  /// Whether the results would show that one operator has drawn from a sequence ahead of another.
  /// Mere draws for the rows of a table do not, since the order of those rows is open anyway.
  boolean showsOrderOfDraws() {
    return mayReadDraws(dependencies)
        ? !Dependencies.HARMLESS.containsAll(
            dependencies.volatiles.stream().filter(name -> !READS.contains(name)).toList())
        : dependencies.volatiles.contains("nextval") && dependencies.scans.isEmpty();
  }

  /// Refuses a statement whose values of a sequence would depend on PostgreSQL's choice of a plan,
  /// or on how far its window functions read ahead.
  ///
  /// @param written the statement before planning, which may merge its operators
  void requireKnownOrderOfDraws(Command written) {
    if ((dependencies.routines.isEmpty() && !dependencies.hasWindows)
        || !(showsOrderOfDraws() || isObservable())) {
      return;
    }
    var queries = new ArrayList<Relation>();
    written.allChanges().forEach(change -> queries.add(change.source()));
    if (written.main() instanceof Command.Query query) {
      queries.add(query.rows());
    }
    Set<Use> all = uses().of(queries);
    boolean isUsedLater =
        plan.allChanges().stream().anyMatch(change -> usesSequencesLater(change, true));
    for (Use use : all) {
      Place place = use.place();
      List<Place> rivals = all.stream().filter(use::interferesWith).map(Use::place).toList();
      if (use.isMovable()
          && (isUsedLater || !rivals.isEmpty())
          && !(place.isOutermost() && rivals.stream().allMatch(place::equals))) {
        throw SqlError.unsupported(
            "using a sequence both in a function that is not VOLATILE and in another part of the"
                + " statement",
            "declare " + use.function() + " VOLATILE");
      }
      if (!place.windows().isEmpty()
          && (isUsedLater
              || rivals.stream().anyMatch(rival -> !rival.isBelow(place.windows().getLast())))) {
        throw SqlError.unsupported(
            "using a sequence both before and after a window function",
            "use the sequence in only one of the two places");
      }
    }
  }

  /// Whether some calls may depend on the value that was last drawn, or change it.
  private boolean mayReadDraws(Dependencies calls) {
    return !Collections.disjoint(calls.volatiles, READS)
        || calls.volatiles.contains("setval")
        || calls.routines.stream().anyMatch(uses()::areIn);
  }

  /// Whether several executions may be one statement of the store, which can start again. The order
  /// of explicit locks matters to the application, and so does that of a function's other effects.
  boolean allowsSeries() {
    return plan.main() instanceof Command.Write(_, var input)
        && input.isEmpty()
        && !dependencies.locksRows
        && dependencies.volatiles.stream()
            .allMatch(
                name ->
                    Dependencies.DRAWS.contains(name)
                        || READS.contains(name)
                        || dependencies.routines.stream()
                            .anyMatch(routine -> routine.name().equals(name)));
  }

  /// Returns how the rows of several executions can be known before the first.
  Series.Foresight foresight() {
    if (!(plan.main() instanceof Command.Write(var change, var input))
        || input.isPresent()
        || change.table().description().definition().isPartitioned()
        || !plan.changes().isEmpty()
        || dependencies.locksRows
        || !dependencies.routines.isEmpty()
        || dependencies.scans.stream().anyMatch(scan -> scan.access().isWhole())) {
      return Series.Foresight.NONE;
    }
    Set<String> volatiles = dependencies.volatiles;
    boolean isHarmless = Dependencies.HARMLESS.containsAll(volatiles);
    if (!volatiles.isEmpty()
        && dependencies.scans.isEmpty()
        && isValues(change.source())
        && (isHarmless
            || (Dependencies.DRAWS.containsAll(volatiles) && !usesSequencesLater(change, false)))) {
      return Series.Foresight.EARLY_ROWS;
    }
    return isHarmless ? Series.Foresight.REHEARSAL : Series.Foresight.NONE;
  }

  private static boolean isValues(Relation source) {
    return source instanceof Relation.Project project
        ? isValues(project.input())
        : source instanceof Relation.Values;
  }

  /// A partition can have triggers of its own, and so can a table that a referential action
  /// reaches.
  boolean mayFireTriggers(Change change) {
    boolean onlyInserts = change.command().equals("INSERT") && change.conflict().isEmpty();
    return change.table().description().definition().isPartitioned()
        || !change.table().description().rules().get().triggers().isEmpty()
        || (!onlyInserts
            && hasTriggersBelow(change.table().description().definition(), new HashSet<>()));
  }

  private boolean hasTriggersBelow(TableDefinition parent, Set<Long> seen) {
    var routines = new RoutineCatalog(stored());
    return !routines.functions().isEmpty()
        && stored().all(TableDefinition.class).stream()
            .filter(child -> child.parents().contains(parent.number()) && seen.add(child.number()))
            .anyMatch(
                child ->
                    !routines.triggersOf(child.name()).isEmpty() || hasTriggersBelow(child, seen));
  }

  /// Whether something that follows the computation of a row may use a sequence.
  ///
  /// @param isWithinStatement whether to ignore the AFTER triggers, which follow all rows
  private boolean usesSequencesLater(Change change, boolean isWithinStatement) {
    TableDescription table = change.table().description();
    Stream<Change.RowQuery> queries =
        Stream.concat(
            change.returning().map(Change.Returning::values).stream(),
            change.conflict().flatMap(Change.Conflict::update).map(Change.Upsert::values).stream());
    return queries.anyMatch(query -> usesSequences(query.rows()))
        || (!table.rules().get().triggers().isEmpty()
            && new RoutineCatalog(stored())
                .triggersOf(table.definition().name()).stream()
                    .filter(
                        one ->
                            !isWithinStatement
                                || (one.source().isBefore() && one.source().isForEachRow()))
                    .anyMatch(
                        one -> uses().areIn((Definition.Routine) stored().get(one.function()))));
  }

  private boolean usesSequences(Relation rows) {
    var calls =
        new Dependencies(new Command(new Command.Query(rows, List.of()), new LinkedHashMap<>()));
    return calls.volatiles.contains("nextval") || mayReadDraws(calls);
  }

  private SequenceUses uses() {
    return new SequenceUses(context);
  }

  private Catalog stored() {
    return ((StorageContext) context).catalog().stored();
  }
}
