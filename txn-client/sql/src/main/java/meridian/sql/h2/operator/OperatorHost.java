package meridian.sql.h2.operator;

import java.util.function.Supplier;
import org.h2.command.Prepared;
import org.h2.value.Value;

/// The execution within which an [OperatorTable] computes its rows.
public interface OperatorHost {
  /// A number that changes with each execution of a statement.
  long executionId();

  /// The value of a parameter of the user's statement.
  Value parameter(int number);

  /// Corrects H2's plan of a statement that is about to run.
  void correct(Prepared statement);

  /// Accounts for rows that are kept until the run ends, and fails if memory is short.
  void retain(long bytes);

  /// Returns the action to take for each row that one scan reads of an operator.
  default Runnable scanning(String operator) {
    return () -> {};
  }

  /// Computes the rows of a query that has at most one, and so cannot run ahead of their use.
  default <T> T singleRow(Supplier<T> query) {
    return query.get();
  }

  void afterRun(Runnable release);
}
