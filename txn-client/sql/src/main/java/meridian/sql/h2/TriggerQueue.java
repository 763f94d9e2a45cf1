package meridian.sql.h2;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.routine.Firing;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.TriggerSource.Event;
import org.h2.message.DbException;
import org.h2.value.Value;

/// What the triggers of one statement still have to do, and which rows they have skipped.
final class TriggerQueue {
  /// The order of the AFTER triggers of a statement that makes several kinds of changes.
  private static final List<Event> LAST_EVENTS = List.of(Event.DELETE, Event.UPDATE, Event.INSERT);

  private Optional<ClassifiedStatement> plan = Optional.empty();
  private final List<Runnable> checks = new ArrayList<>();

  /// The firings of AFTER triggers, in the order in which they run.
  private final List<Firing> ofRows = new ArrayList<>();

  private final List<Firing> ofCascades = new ArrayList<>();
  private final List<Firing> ofStatements = new ArrayList<>();

  /// H2 announces a change again for each parent of a cascade, and for each row of an upsert.
  private final Set<Firing> announced = new HashSet<>();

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

  /// Returns whether a statement trigger is new to this statement.
  boolean announce(Firing firing) {
    return announced.add(firing);
  }

  void addStatement(Firing firing) {
    ofStatements.add(firing);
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
    ofStatements.sort(Comparator.comparing(one -> LAST_EVENTS.indexOf(one.event())));
    for (List<Firing> queue : List.of(ofRows, ofCascades, ofStatements)) {
      for (Firing firing : queue) {
        routines.fire(firing);
      }
      queue.clear();
    }
    announced.clear();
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

  /// Returns the columns of a table that the statement's SET clauses name.
  List<String> assignedColumns(String table, SearchPath path) throws SQLException {
    return assigned(plan.orElseThrow().text().parsed().statement(), table, path).toList();
  }

  private static Stream<String> assigned(Statement statement, String table, SearchPath path) {
    Function<List<Query.Named>, Stream<String>> inWith =
        with -> with.stream().flatMap(named -> assigned(named.body(), table, path));
    return switch (statement) {
      case Statement.Explain explain -> assigned(explain.statement(), table, path);
      case Statement.Read(Query.With with) -> inWith.apply(with.queries());
      case Statement.Read(Query.Ordered ordered) ->
          assigned(new Statement.Read(ordered.body()), table, path);
      case Statement.Change change ->
          Stream.concat(
              inWith.apply(change.with()),
              path.relation(change.target().name()).equalsIgnoreCase(table)
                  ? assigned(change.action(), path.catalog().table(table).orElseThrow())
                  : Stream.empty());
      default -> Stream.empty();
    };
  }

  private static Stream<String> assigned(Statement.Action action, TableDefinition table) {
    return switch (action) {
      case Statement.Update update -> names(update.assignments());
      case Statement.Insert insert ->
          insert.conflict().stream().flatMap(conflict -> names(conflict.assignments()));
      case Statement.Merge merge ->
          merge.branches().stream()
              .flatMap(when -> when.action().stream())
              .flatMap(one -> assigned(one, table));
      case Statement.Replace replace ->
          replace.rows().columns().isEmpty()
              ? table.columns().stream().map(ColumnDefinition::name)
              : replace.rows().columns().stream().map(name -> name.parts().getLast());
      case Statement.Delete delete -> Stream.empty();
    };
  }

  private static Stream<String> names(List<Statement.Assignment> assignments) {
    return assignments.stream()
        .flatMap(one -> one.columns().stream())
        .map(name -> name.parts().getLast());
  }
}
