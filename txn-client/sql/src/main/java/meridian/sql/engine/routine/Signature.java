package meridian.sql.engine.routine;

import static meridian.sql.engine.types.PseudoType.TRIGGER;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;

/// What a caller knows of a routine.
///
/// @param parameters the input parameters; one that has only a number has an empty name
/// @param outputs the columns of RETURNS TABLE
/// @param result the type of a single output, a `record` with the fields of several, or else the
///   declared type
public record Signature(
    String name, List<Field> parameters, List<Field> outputs, Type<?> result, boolean returnsSet) {

  public static Signature of(String name, List<Field> parameters, Type<?> result) {
    return new Signature(name, parameters, List.of(), result, false);
  }

  static Signature ofTable(String name, List<Field> parameters, List<Field> outputs) {
    Type<?> result = outputs.size() == 1 ? outputs.getFirst().type() : RecordType.of(outputs);
    return new Signature(name, parameters, outputs, result, true);
  }

  boolean isTrigger() {
    return result.equals(TRIGGER);
  }

  /// The fields of the result, if it is composite.
  Optional<List<Field>> resultFields() {
    return result.base() instanceof RecordType record ? record.fields() : Optional.empty();
  }

  @Override
  public String toString() {
    return parameters.stream()
        .map(one -> one.type().sqlName())
        .collect(Collectors.joining(",", name + "(", ")"));
  }
}
