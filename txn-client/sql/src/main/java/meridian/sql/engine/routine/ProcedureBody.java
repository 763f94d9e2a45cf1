package meridian.sql.engine.routine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Call;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.FunctionSource;
import org.jspecify.annotations.Nullable;

/// The body of the row that stands for a procedure. CALL has arguments for the outputs too, which
/// the routine does not get.
///
/// @param inputs the positions of the routine's arguments
record ProcedureBody(Routine routine, List<Integer> inputs, List<Integer> outputs)
    implements Body.General<Object>, Body.Procedure {
  static Overload overload(Routine routine, Signature signature) {
    var parameters = new ArrayList<Field>();
    var body = new ProcedureBody(routine, new ArrayList<>(), new ArrayList<>());
    for (FunctionSource.Mode mode : signature.modes()) {
      int position = parameters.size();
      if (mode == FunctionSource.Mode.OUT) {
        parameters.add(signature.outputs().get(body.outputs.size()));
      } else {
        parameters.add(signature.parameters().get(body.inputs.size()));
        body.inputs.add(position);
      }
      if (mode == FunctionSource.Mode.OUT || mode == FunctionSource.Mode.INOUT) {
        body.outputs.add(position);
      }
    }
    return new Overload(
        Overload.Kind.FUNCTION,
        signature.name(),
        parameters.stream().<Type<?>>map(Field::type).toList(),
        body.outputs.isEmpty() ? signature.result() : Signature.recordOf(signature.outputs()),
        Overload.Volatility.VOLATILE,
        false,
        signature.modes().contains(FunctionSource.Mode.VARIADIC),
        parameters.stream().map(Field::name).toList(),
        signature.defaults(),
        body);
  }

  @Override
  public List<List<String>> calledNames() {
    return routine.calledNames();
  }

  @Override
  public @Nullable Object apply(Call call) {
    Object result = routine.call(call, inputs).result;
    if (result == null && outputs.size() > 1) {
      throw SqlState.INTERNAL_ERROR.error("procedure returned null record");
    }
    return outputs.size() != 1
        ? result
        : new RecordValue(
            ((RecordType) call.resultType()).fields().orElseThrow(),
            Collections.singletonList(result));
  }
}
