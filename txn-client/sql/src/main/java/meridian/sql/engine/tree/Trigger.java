package meridian.sql.engine.tree;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.types.Context;
import meridian.sql.syntax.TriggerSource.Event;
import org.jspecify.annotations.Nullable;

/// A trigger that is ready to fire. Its rows have the visible columns of its table.
///
/// @param columns the positions after UPDATE OF; empty if any update fires it
/// @param condition its WHEN, whose columns are numbered through the old row and then the new one
public record Trigger(
    String name,
    boolean isBefore,
    boolean isForEachRow,
    List<Event> events,
    List<Integer> columns,
    Optional<Scalar> condition,
    Body body) {

  /// Calls the trigger's function.
  public interface Body {
    /// Returns the row that the function has returned, or null. It must not change its arguments,
    /// which are null where the event or the level has no such row.
    @Nullable Object @Nullable [] fire(
        Event event,
        @Nullable Object @Nullable [] oldRow,
        @Nullable Object @Nullable [] newRow,
        Context context);
  }
}
