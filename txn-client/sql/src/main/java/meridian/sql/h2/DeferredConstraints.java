package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.ConstraintTiming;
import org.h2.constraint.Constraint;
import org.h2.constraint.ConstraintReferential;
import org.h2.message.DbException;

/// The deferred foreign keys of a connection's transaction.
///
/// A statement checks a deferred constraint like any other, but only records each [Violation]. The
/// commit checks those again. So a transaction that keeps its constraints at all times costs
/// nothing more, and its reads are validated as usual. Outside [#begin] and [#end], and within a
/// schema change, every constraint is immediate.
public final class DeferredConstraints {
  /// @param violations only grows, so that a savepoint need not copy it
  /// @param modes whether SET CONSTRAINTS has deferred a constraint, by its stored name or [#ALL]
  private record State(List<Violation> violations, Map<String, Boolean> modes) {}

  private static final String ALL = "";

  private final Engine engine;
  private Optional<State> state = Optional.empty();

  DeferredConstraints(Engine engine) {
    this.engine = engine;
  }

  public void begin() {
    state = Optional.of(new State(new ArrayList<>(), Map.of()));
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
    state = Optional.of(new State(old.violations, modes));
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
        ConstraintReferential key = violation.constraint(engine);
        Consumer<DbException> ifViolated =
            violated -> {
              if (isFinal || !isDeferred(key)) {
                throw violated;
              }
              remaining.add(violation);
            };
        engine.run().orElseThrow().check(() -> violation.check().apply(key).ifPresent(ifViolated));
      }
    } catch (DbException violated) {
      throw DbException.toSQLException(violated);
    }
    return () -> state = Optional.of(new State(remaining, old.modes));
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

  boolean isDeferred(Constraint key) {
    if (state.isEmpty() || engine.isDefining()) {
      return false;
    }
    Map<String, Boolean> modes = state.get().modes;
    ConstraintTiming timing =
        engine
            .catalog()
            .table(((KvTable) key.getTable()).layout().number())
            .flatMap(table -> table.constraint(key.getName()))
            .map(ConstraintDefinition::timing)
            .orElse(ConstraintTiming.NOT_DEFERRABLE);
    boolean initially = timing == ConstraintTiming.DEFERRED;
    return timing.isDeferrable()
        && modes.getOrDefault(key.getName(), modes.getOrDefault(ALL, initially));
  }

  void add(Violation violation) {
    state.orElseThrow().violations.add(violation);
  }
}
