package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.routine.Firing;
import org.h2.message.DbException;
import org.h2.value.Value;

/// What the triggers of one statement still have to do, and which rows they have skipped.
final class TriggerQueue {
  private Optional<ClassifiedStatement> plan = Optional.empty();
  private final List<Runnable> checks = new ArrayList<>();

  /// The firings of AFTER triggers, in the order in which they run.
  private final List<Firing> ofRows = new ArrayList<>();

  private final List<Firing> ofCascades = new ArrayList<>();

  /// The values of the rows that a BEFORE trigger has skipped, each with its count.
  private final Map<List<Value>, Integer> skipped = new HashMap<>();

  void begin(ClassifiedStatement statement) {
    plan = Optional.of(statement);
    forgetSkipped();
  }

  Optional<ClassifiedStatement> plan() {
    return plan;
  }

  void addRow(Firing firing, boolean isCascaded) {
    (isCascaded ? ofCascades : ofRows).add(firing);
  }

  /// Queues the check of a constraint, which precedes the AFTER triggers.
  void addCheck(Runnable check) {
    checks.add(check);
  }

  void fireAll(Routines routines) throws SQLException {
    try {
      checks.forEach(Runnable::run);
    } catch (DbException violated) {
      throw DbException.toSQLException(violated);
    } finally {
      checks.clear();
    }
    for (List<Firing> queue : List.of(ofRows, ofCascades)) {
      for (Firing firing : queue) {
        routines.fire(firing);
      }
      queue.clear();
    }
  }

  void skip(Value[] row) {
    skipped.merge(List.of(row), 1, Integer::sum);
  }

  /// Returns whether a row was skipped, and stops counting it.
  boolean takeSkipped(Value[] row) {
    if (skipped.isEmpty() || !skipped.containsKey(List.of(row))) {
      return false;
    }
    skipped.computeIfPresent(List.of(row), (values, count) -> count == 1 ? null : count - 1);
    return true;
  }

  int rowsSkipped() {
    return skipped.isEmpty() ? 0 : skipped.values().stream().mapToInt(count -> count).sum();
  }

  void forgetSkipped() {
    skipped.clear();
  }
}
