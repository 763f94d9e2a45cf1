package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// A row trigger as CREATE TRIGGER defines it, without its table and its function.
///
/// @param condition the text of WHEN
/// @param columns the names after UPDATE OF; empty if any update fires it
public record TriggerSource(
    String name,
    boolean isBefore,
    List<Event> events,
    Optional<String> condition,
    List<String> arguments,
    boolean isForEachRow,
    List<String> columns) {
  /// The kinds of changes, in the order in which PostgreSQL prints them. The names are stored.
  public enum Event {
    INSERT,
    DELETE,
    UPDATE
  }

  /// Creates a row trigger without UPDATE OF.
  public TriggerSource(
      String name,
      boolean isBefore,
      List<Event> events,
      Optional<String> condition,
      List<String> arguments) {
    this(name, isBefore, events, condition, arguments, true, List.of());
  }

  /// Whether it is a row trigger without UPDATE OF, the only kind that formats before 5 can store.
  public boolean isPlain() {
    return isForEachRow && columns.isEmpty();
  }

  public TriggerSource firing(boolean forEachRow, List<String> updated) {
    return new TriggerSource(name, isBefore, events, condition, arguments, forEachRow, updated);
  }

  public TriggerSource withColumnRenamed(String from, String to) {
    return firing(isForEachRow, columns.stream().map(one -> one.equals(from) ? to : one).toList());
  }

  public TriggerSource named(String other) {
    return new TriggerSource(other, isBefore, events, condition, arguments, isForEachRow, columns);
  }

  public TriggerSource mapCondition(UnaryOperator<String> change) {
    return new TriggerSource(
        name, isBefore, events, condition.map(change), arguments, isForEachRow, columns);
  }

  public String timing() {
    return isBefore ? "BEFORE" : "AFTER";
  }

  /// Returns the statement that creates the trigger, in the layout of `pg_get_triggerdef`.
  public String sql(String table, String function) {
    return "CREATE TRIGGER %s %s %s%s ON %s FOR EACH %s %sEXECUTE FUNCTION %s(%s)"
        .formatted(
            Identifiers.quotedIfNeeded(name),
            timing(),
            events.stream().map(Event::name).collect(Collectors.joining(" OR ")),
            columns.isEmpty()
                ? ""
                : columns.stream()
                    .map(Identifiers::quotedIfNeeded)
                    .collect(Collectors.joining(", ", " OF ", "")),
            table,
            isForEachRow ? "ROW" : "STATEMENT",
            condition.map(text -> "WHEN (" + text + ") ").orElse(""),
            function,
            arguments.stream().map(Token::literal).collect(Collectors.joining(", ")));
  }
}
