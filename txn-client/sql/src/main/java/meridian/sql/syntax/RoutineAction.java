package meridian.sql.syntax;

import java.util.List;
import java.util.Optional;

/// A change of a function, or of a trigger on the statement's subject.
public sealed interface RoutineAction extends SchemaAction.OnRoutine {
  /// Names a function.
  ///
  /// @param types empty if the name alone must identify it
  record Signature(List<String> name, Optional<List<String>> types) {}

  /// CREATE FUNCTION.
  record CreateFunction(List<String> name, FunctionSource source, boolean replaces)
      implements RoutineAction {}

  /// COMMENT ON FUNCTION, or without a comment, ALTER FUNCTION ... OWNER TO, which changes nothing.
  record AlterFunction(Signature function, Optional<String> comment) implements RoutineAction {}

  /// One function of DROP FUNCTION.
  record DropFunction(Signature function, boolean cascades) implements RoutineAction {}

  /// CREATE TRIGGER.
  record CreateTrigger(TriggerSource source, List<String> function, boolean replaces)
      implements RoutineAction {}

  /// ENABLE TRIGGER or DISABLE TRIGGER, of all triggers if it names none.
  record EnableTrigger(Optional<String> name, boolean isEnabled) implements RoutineAction {}

  /// DROP TRIGGER.
  record DropTrigger(String name) implements RoutineAction {}
}
