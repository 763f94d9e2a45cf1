package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// A trigger as CREATE TRIGGER defines it, without its table and its function.
///
/// @param columns those of UPDATE OF
/// @param isForRow whether it fires for each row, rather than for each statement
/// @param condition the text of WHEN
public record TriggerSource(
    String name,
    boolean isBefore,
    List<Event> events,
    List<String> columns,
    boolean isForRow,
    Optional<String> condition,
    List<String> arguments) {
  /// The kinds of changes, in the order in which PostgreSQL prints them. The names are stored.
  public enum Event {
    INSERT,
    DELETE,
    UPDATE
  }

  public TriggerSource reading(List<String> otherColumns, Optional<String> otherCondition) {
    return new TriggerSource(
        name, isBefore, events, otherColumns, isForRow, otherCondition, arguments);
  }

  public String timing() {
    return isBefore ? "BEFORE" : "AFTER";
  }

  public String level() {
    return isForRow ? "ROW" : "STATEMENT";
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
            level(),
            condition.map(text -> "WHEN (" + text + ") ").orElse(""),
            function,
            arguments.stream().map(Token::literal).collect(Collectors.joining(", ")));
  }
}
