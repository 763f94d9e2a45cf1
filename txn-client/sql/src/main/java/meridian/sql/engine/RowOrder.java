package meridian.sql.engine;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.change.Series;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.table.StorageContext;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;

/// Decides how far the source of a change may run ahead of the change itself. PostgreSQL takes one
/// row at a time, but only many rows together can share their round trips.
record RowOrder(Command plan, Dependencies dependencies, Context context) {
  private static final Set<String> READS = Set.of("currval", "lastval");

  /// Whether a trigger or a value of a sequence would show that rows were computed early.
  boolean isObservable() {
    List<Change> changes = plan.allChanges();
    return (changes.size() > 1 && changes.stream().filter(this::mayFireTriggers).count() > 1)
        || (dependencies.volatiles.contains("nextval")
            && ((!plan.changes().isEmpty() && mayReadDraws(dependencies))
                || changes.stream().anyMatch(change -> usesSequencesLater(change, true))));
  }

  /// Whether the results would show that one operator has drawn from a sequence ahead of another.
  /// Mere draws for the rows of a table do not, since the order of those rows is open anyway.
  boolean showsOrderOfDraws() {
    return mayReadDraws(dependencies)
        ? !Dependencies.HARMLESS.containsAll(
            dependencies.volatiles.stream().filter(name -> !READS.contains(name)).toList())
        : dependencies.volatiles.contains("nextval") && dependencies.scans.isEmpty();
  }

  /// Whether some calls may depend on the value that was last drawn, or change it.
  private boolean mayReadDraws(Dependencies calls) {
    return !Collections.disjoint(calls.volatiles, READS)
        || calls.volatiles.contains("setval")
        || calls.routines.stream().anyMatch(this::usesSequences);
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
                        one ->
                            usesSequences(
                                (Definition.Routine) stored().get(one.function()),
                                new HashSet<>())));
  }

  private boolean usesSequences(Relation rows) {
    var calls =
        new Dependencies(new Command(new Command.Query(rows, List.of()), new LinkedHashMap<>()));
    return calls.volatiles.contains("nextval") || mayReadDraws(calls);
  }

  private boolean usesSequences(Overload routine) {
    String name = routine.name().toLowerCase(Locale.ROOT);
    return new RoutineCatalog(stored())
        .functions().stream()
            .filter(function -> unqualified(function).equals(name))
            .anyMatch(function -> usesSequences(function, new HashSet<>()));
  }

  private boolean usesSequences(Definition.Routine function, Set<Long> seen) {
    String body = function.source().body().toLowerCase(Locale.ROOT);
    return seen.add(function.number())
        && (Scalars.ON_SEQUENCES.stream().anyMatch(body::contains)
            || new RoutineCatalog(stored())
                .functions().stream()
                    .filter(other -> body.contains(unqualified(other)))
                    .anyMatch(other -> usesSequences(other, seen)));
  }

  private static String unqualified(Definition.Routine function) {
    return function.name().replaceFirst(".*\\.", "").toLowerCase(Locale.ROOT);
  }

  private Catalog stored() {
    return ((StorageContext) context).catalog().stored();
  }
}
