package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.sql.h2.internals.PassThroughException;
import org.h2.message.DbException;
import org.h2.value.Value;

/// What the triggers of one statement still have to do, and which rows they have skipped.
final class TriggerQueue {
  private boolean callsVolatileFunction;

  /// The work for the end of the statement, in the order in which it runs.
  final List<Runnable> ofRows = new ArrayList<>();

  final List<Runnable> ofCascades = new ArrayList<>();

  /// The values of the rows that a BEFORE trigger has skipped, each with its count.
  private final Map<List<Value>, Integer> skipped = new HashMap<>();

  void begin(ClassifiedStatement statement) {
    callsVolatileFunction = statement.translation().callsVolatileFunction();
    forgetSkipped();
  }

  boolean callsVolatileFunction() {
    return callsVolatileFunction;
  }

  void fireAll() throws SQLException {
    try {
      for (List<Runnable> queue : List.of(ofRows, ofCascades)) {
        queue.forEach(Runnable::run);
        queue.clear();
      }
    } catch (DbException | PassThroughException failed) {
      throw PassThroughException.unwrap(DbException.toSQLException(failed));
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
