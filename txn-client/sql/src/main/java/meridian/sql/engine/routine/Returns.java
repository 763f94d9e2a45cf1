package meridian.sql.engine.routine;

import static meridian.sql.engine.types.PseudoType.VOID;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.StatementResult;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.FunctionSource.Mode;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;
import org.jspecify.annotations.Nullable;

/// Compiles RETURN, RETURN NEXT and RETURN QUERY.
final class Returns {
  private final Source source;
  private final Tokens in;
  private final Variable found;
  private final Signature signature;
  private final List<Variable> outputs;

  Returns(BlockParser blocks) {
    this.source = blocks.source();
    this.in = blocks.in();
    this.found = blocks.found();
    this.signature = source.unit.signature;
    this.outputs = source.unit.outputs;
  }

  /// Declares a variable for each output that is not an input too. In PL/pgSQL the outputs count in
  /// the numbers of the parameters.
  static Names withOutputs(Names arguments, Compilation unit) {
    Names names = arguments;
    Iterator<Variable> inputs = unit.inputs.iterator();
    int number = 0;
    for (Mode mode : unit.signature.modes()) {
      Variable variable;
      if (mode == Mode.OUT) {
        variable = unit.declare(unit.signature.outputs().get(unit.outputs.size()));
        names = names.with(variable);
      } else {
        variable = inputs.next();
      }
      if (mode == Mode.OUT || mode == Mode.INOUT) {
        unit.outputs.add(variable);
      }
      names = names.with("$" + ++number, variable);
    }
    return names;
  }

  private boolean takesValue() {
    return !signature.returnsSet() && !signature.result().equals(VOID) && outputs.isEmpty();
  }

  /// What happens if the body ends without RETURN.
  Step atEnd() {
    if (!takesValue()) {
      return withoutValue();
    }
    return _ -> {
      throw new SqlError("2F005", "control reached end of function without RETURN");
    };
  }

  private Step withoutValue() {
    return call -> {
      call.result = outputs.isEmpty() ? "" : valueOfOutputs(call); // "" is the value of void
      return Jump.RETURN;
    };
  }

  private @Nullable Object valueOfOutputs(Activation call) {
    var values = new ArrayList<@Nullable Object>();
    outputs.forEach(output -> values.add(call.values[output.slot()]));
    return outputs.size() == 1
        ? values.getFirst()
        : new RecordValue(signature.resultFields().orElseThrow(), values);
  }

  /// Reads a statement after the word RETURN.
  Step parse(Names names) {
    String kind = in.takeAny("NEXT", "QUERY");
    if (!kind.isEmpty() && !signature.returnsSet()) {
      throw SqlState.DATATYPE_MISMATCH.error("cannot use RETURN %s in a non-SETOF function", kind);
    }
    if (kind.equals("QUERY")) {
      return query(names);
    }
    if (kind.equals("NEXT") && outputs.isEmpty()) {
      Sql value = source.expression(names);
      return Step.of(call -> call.returnNext(asRow(converted(value.value(call), call))));
    }
    if (kind.isEmpty() && takesValue()) {
      Sql value = source.expression(names);
      return call -> {
        call.result = converted(value.value(call), call);
        return Jump.RETURN;
      };
    }
    if (!in.is(";")) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "RETURN cannot have a parameter in a function that has outputs, or returns void or a set");
    }
    return kind.isEmpty() ? withoutValue() : Step.of(call -> call.returnNext(valueOfOutputs(call)));
  }

  /// A set of rows has no NULL, but a row of NULLs.
  private @Nullable Object asRow(@Nullable Object value) {
    Optional<List<Field>> fields = signature.resultFields();
    return value == null && fields.isPresent()
        ? new RecordValue(fields.get(), Collections.nCopies(fields.get().size(), null))
        : value;
  }

  private @Nullable Object converted(Constant value, Activation call) {
    if (signature.isTrigger()) {
      return value.value();
    }
    Optional<List<Field>> fields = signature.resultFields();
    if (fields.isPresent() && value.value() != null) {
      if (!(value.value() instanceof RecordValue row)) {
        throw Conversions.notComposite();
      }
      Conversions.checkStructure(
          row.fields(), fields.get(), "returned record type does not match expected record type");
    }
    return call.convert(value, signature.result());
  }

  private Step query(Names names) {
    if (in.take("EXECUTE")) {
      DynamicSql query = DynamicSql.parse(source, names);
      return Step.of(call -> query.run(call, result -> returnAll(call, result)));
    }
    Sql query = source.unit.sql(source.until(in.offset()), names);
    return Step.of(call -> query.run(call, result -> returnAll(call, result)));
  }

  private long returnAll(Activation call, StatementResult result) {
    Optional<List<Field>> fields = signature.resultFields();
    Conversions.checkStructure(
        result
            .fields()
            .orElseThrow(
                () ->
                    SqlState.SYNTAX_ERROR.error(
                        "%s query does not return tuples", result.command())),
        fields.orElse(List.of(new Field("", signature.result()))),
        "structure of query does not match function result type");
    long[] count = {0};
    result
        .rows()
        .forEach(
            row -> {
              count[0]++;
              call.returnNext(
                  fields.isPresent() ? new RecordValue(fields.get(), Arrays.asList(row)) : row[0]);
            });
    call.rowCount = count[0];
    call.store(found, count[0] > 0);
    return count[0];
  }
}
