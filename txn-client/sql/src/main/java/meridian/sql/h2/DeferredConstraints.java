package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.ConstraintTiming;
import org.h2.constraint.Constraint;
import org.h2.message.DbException;
import org.h2.result.Row;
import org.h2.table.Table;

/// The deferred constraints of a connection's transaction.
///
/// A statement checks a deferred constraint like any other, but only records each [Violation]. The
/// commit checks those again. So a transaction that keeps its constraints at all times costs
/// nothing more, and its reads are validated as usual. Outside [#begin] and [#end], and within a
/// schema change, every constraint is immediate.
public final class DeferredConstraints {
  /// @param violations only grows, so that a savepoint need not copy it
  /// @param duplicated the keys of unique indexes that may have [spare
  ///   entries][Violation#duplicate]
  /// @param modes whether SET CONSTRAINTS has deferred a constraint, by its stored name or [#ALL]
  private record State(
      List<Violation> violations, Set<Key> duplicated, Map<String, Boolean> modes) {}

  private static final String ALL = "";

  private final Engine engine;
  private Optional<State> state = Optional.empty();

  DeferredConstraints(Engine engine) {
    this.engine = engine;
  }

  public void begin() {
    state = Optional.of(new State(new ArrayList<>(), new HashSet<>(), Map.of()));
  }

  public void end() {
    state = Optional.empty();
  }

  /// Returns an action that restores the present state.
  public Runnable savepoint() {
    Optional<State> saved = state;
    int size = violations().size();
    return () -> {
      state = saved;
      saved.ifPresent(old -> old.violations.subList(size, old.violations.size()).clear());
    };
  }

  /// Applies SET CONSTRAINTS to the constraints with some stored names, or to all if there are
  /// none.
  public void setMode(List<String> names, boolean defers) {
    State old = state.orElseThrow();
    var modes = new HashMap<>(names.isEmpty() ? Map.of() : old.modes);
    (names.isEmpty() ? List.of(ALL) : names).forEach(name -> modes.put(name, defers));
    state = Optional.of(new State(old.violations, old.duplicated, modes));
  }

  public boolean hasViolations() {
    return !violations().isEmpty();
  }

  private List<Violation> violations() {
    return state.map(State::violations).orElse(List.of());
  }

  /// Checks the recorded violations again, as the work of a run.
  ///
  /// @param isFinal whether the transaction is about to commit, so that none may remain
  /// @return an action that forgets the repaired ones, once the run's result stands
  public Runnable recheck(boolean isFinal) throws SQLException {
    State old = state.orElseThrow();
    var remaining = new ArrayList<Violation>();
    try {
      for (Violation violation : old.violations) {
        boolean mayRemain = !isFinal && isDeferred(violation.constraint(engine));
        check(violation, mayRemain ? any -> remaining.add(violation) : DeferredConstraints::fail);
      }
    } catch (DbException violated) {
      throw DbException.toSQLException(violated);
    }
    return () -> state = Optional.of(new State(remaining, old.duplicated, old.modes));
  }

  private void check(Violation violation, Consumer<DbException> ifViolated) {
    engine
        .run()
        .orElseThrow()
        .check(() -> violation.check().apply(violation.constraint(engine)).ifPresent(ifViolated));
  }

  private static void fail(DbException violated) {
    throw violated;
  }

  /// Refuses a schema change after which a violation could not be checked again.
  void refuseChange(Catalog next) {
    refuseChange(
        table ->
            !next.table(table.number())
                .map(now -> now.stamped(table.stamp()))
                .equals(Optional.of(table)));
  }

  void refuseChange(Predicate<TableDefinition> isChanged) {
    for (Violation violation : violations()) {
      for (TableDefinition table :
          violation.tables().stream()
              .flatMap(one -> engine.catalog().table(one).stream())
              .toList()) {
        if (isChanged.test(table)) {
          throw DbException.fromUser(
              "55006",
              "cannot change table %s while its rows violate a deferred constraint: correct them first"
                  .formatted(table.name()));
        }
      }
    }
  }

  // --- for tables and indexes ---

  boolean isDeferred(Constraint constraint) {
    return mayDefer()
        && definition(constraint.getTable())
            .flatMap(table -> table.constraint(constraint.getName()))
            .filter(this::isDeferred)
            .isPresent();
  }

  private boolean mayDefer() {
    return state.isPresent() && !engine.isDefining();
  }

  private boolean isDeferred(ConstraintDefinition one) {
    Map<String, Boolean> modes = state.orElseThrow().modes;
    boolean initially = one.timing() == ConstraintTiming.DEFERRED;
    return one.timing().isDeferrable()
        && modes.getOrDefault(one.name(), modes.getOrDefault(ALL, initially));
  }

  /// Returns the constraints that a unique index enforces, if they are all deferrable.
  List<ConstraintDefinition.Unique> deferrableKeys(KvIndex index) {
    return definition(index.getTable())
        .map(table -> table.deferrableKeys(index.number()))
        .orElse(List.of());
  }

  /// Accepts a row whose key in a unique index is taken, or throws. BEFORE triggers make a
  /// statement write row by row, so there any deferrable constraint waits for the statement's end.
  void addDuplicate(KvIndex index, Key key, Row row) {
    var table = (KvTable) index.getTable();
    List<ConstraintDefinition.Unique> keys = mayDefer() ? deferrableKeys(index) : List.of();
    boolean isDeferred = keys.stream().allMatch(this::isDeferred);
    if (keys.isEmpty() || !(isDeferred || table.triggers().precedeAny())) {
      throw index.duplicate(row);
    }
    Violation duplicate = Violation.duplicate(keys.getFirst().name(), table, key, row);
    add(duplicate);
    state.orElseThrow().duplicated.add(key);
    if (!isDeferred) {
      engine.triggers().checks.add(() -> check(duplicate, DeferredConstraints::fail));
    }
  }

  private Optional<TableDefinition> definition(Table table) {
    return engine.catalog().table(((KvTable) table).layout().number());
  }

  void add(Violation violation) {
    state.orElseThrow().violations.add(violation);
  }

  boolean mayHaveSpares(Key entry) {
    return state.isPresent() && state.get().duplicated.contains(entry);
  }
}
