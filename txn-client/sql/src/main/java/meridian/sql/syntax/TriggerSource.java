package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// A row trigger as CREATE TRIGGER defines it, without its table and its function.
///
/// @param condition the text of WHEN
public record TriggerSource(
    String name,
    boolean isBefore,
    List<Event> events,
    Optional<String> condition,
    List<String> arguments) {
  /// The kinds of changes, in the order in which PostgreSQL prints them. The names are stored.
  public enum Event {
    INSERT,
    DELETE,
    UPDATE
  }

  public TriggerSource named(String other) {
    return new TriggerSource(other, isBefore, events, condition, arguments);
  }

  public TriggerSource mapCondition(UnaryOperator<String> change) {
    return new TriggerSource(name, isBefore, events, condition.map(change), arguments);
  }

  public String timing() {
    return isBefore ? "BEFORE" : "AFTER";
  }

  /// Returns the statement that creates the trigger, in the layout of `pg_get_triggerdef`.
  public String sql(String table, String function) {
    return "CREATE TRIGGER %s %s %s ON %s FOR EACH ROW %sEXECUTE FUNCTION %s(%s)"
        .formatted(
            Identifiers.quotedIfNeeded(name),
            timing(),
            events.stream().map(Event::name).collect(Collectors.joining(" OR ")),
            table,
            condition.map(text -> "WHEN (" + text + ") ").orElse(""),
            function,
            arguments.stream().map(Token::literal).collect(Collectors.joining(", ")));
  }
}
