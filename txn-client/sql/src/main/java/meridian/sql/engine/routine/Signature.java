package meridian.sql.engine.routine;

import static meridian.sql.engine.types.PseudoType.TRIGGER;
import static meridian.sql.engine.types.PseudoType.VOID;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionSource;
import meridian.sql.syntax.FunctionSource.Mode;

/// What a caller knows of a routine.
///
/// @param parameters the input parameters; one that has only a number has an empty name
/// @param outputs the output parameters, or the columns of RETURNS TABLE
/// @param modes those of the inputs and the outputs, in the order of their declaration
/// @param result the type of a single output, a `record` with the fields of several, or else the
///   declared type
/// @param defaults the expressions for the last inputs
public record Signature(
    String name,
    List<Field> parameters,
    List<Field> outputs,
    List<Mode> modes,
    Type<?> result,
    boolean returnsSet,
    List<String> defaults) {
  static Signature ofBlock() {
    return new Signature(
        "inline_code_block", List.of(), List.of(), List.of(), VOID, false, List.of());
  }

  /// @param types finds a type by the text that the definition has for it
  public static Signature of(String name, FunctionSource source, Function<String, Type<?>> types) {
    List<Field> outputs = fields(source.outputs(), types);
    return new Signature(
        name,
        fields(source.inputs(), types),
        outputs,
        source.declared().stream().map(FunctionSource.Parameter::mode).toList(),
        outputs.size() > 1
            ? recordOf(outputs)
            : source.isTrigger() ? TRIGGER : types.apply(source.resultTypes().getFirst()),
        source.returnsSet(),
        source.defaults());
  }

  private static List<Field> fields(
      List<FunctionSource.Parameter> all, Function<String, Type<?>> types) {
    return all.stream().map(one -> new Field(one.name(), types.apply(one.type()))).toList();
  }

  static RecordType recordOf(List<Field> outputs) {
    var fields = new ArrayList<Field>();
    for (Field output : outputs) {
      String name = output.name().isEmpty() ? "column" + (fields.size() + 1) : output.name();
      fields.add(new Field(name, output.type()));
    }
    return RecordType.of(fields);
  }

  boolean isTrigger() {
    return result.equals(TRIGGER);
  }

  boolean isPolymorphic() {
    return parameters.stream().anyMatch(one -> one.type() instanceof PseudoType);
  }

  /// Returns the signature of one call of a polymorphic routine, which has at most one polymorphic
  /// output.
  Signature resolved(List<Type<?>> arguments, Type<?> actualResult) {
    return new Signature(
        name,
        IntStream.range(0, parameters.size())
            .mapToObj(i -> new Field(parameters.get(i).name(), arguments.get(i)))
            .toList(),
        outputs.size() == 1 ? List.of(new Field(outputs.getFirst().name(), actualResult)) : outputs,
        modes,
        actualResult,
        returnsSet,
        defaults);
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
