package meridian.sql.engine.routine;

import static meridian.sql.engine.types.IntegerType.INT4;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.ArrayEdits;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// What a value is assigned to: a variable, one of its fields at any depth, or an element of those.
record Target(Variable variable, List<String> fields, Optional<Sql> subscript) {
  static Target of(List<String> path, Names names) {
    for (int length = Math.min(2, path.size()); length > 0; length--) {
      Optional<Variable> found = names.variable(path.subList(0, length));
      if (found.isPresent() && (length == path.size() || found.get().isComposite())) {
        if (found.get().isConstant()) {
          throw new SqlError(
              "22005", "variable \"" + found.get().name() + "\" is declared CONSTANT");
        }
        return new Target(found.get(), path.subList(length, path.size()), Optional.empty());
      }
    }
    throw SqlState.SYNTAX_ERROR.error("\"%s\" is not a known variable", String.join(".", path));
  }

  static SqlError unassigned(Variable record) {
    return new SqlError("55000", "record \"" + record.name() + "\" is not assigned yet");
  }

  boolean isWholeRow() {
    return variable.isComposite() && fields.isEmpty();
  }

  void assign(Activation call, Constant value) {
    if (fields.isEmpty() && subscript.isEmpty()) {
      call.assign(variable, value);
      return;
    }
    Type<?> type = call.types[variable.slot()];
    if (type instanceof RecordType record && record.fields().isEmpty()) {
      throw unassigned(variable);
    }
    var whole = new Field(variable.name(), type, variable.field().modifier());
    call.store(variable, changed(whole, call.values[variable.slot()], 0, value, call));
  }

  /// Returns `old` with a new value for the part that lies `depth` fields down the path.
  private @Nullable Object changed(
      Field whole, @Nullable Object old, int depth, Constant value, Activation call) {
    if (depth == fields.size() && subscript.isEmpty()) {
      return call.convert(value, whole);
    }
    Object result =
        depth == fields.size()
            ? withElement(whole, old, value, call)
            : withField(whole, old, depth, value, call);
    whole.type().erased().check(result, call.execution);
    return result;
  }

  private RecordValue withField(
      Field whole, @Nullable Object old, int depth, Constant value, Activation call) {
    if (!(whole.type().base() instanceof RecordType record) || record.fields().isEmpty()) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "cannot assign to field \"%s\" because type %s is not a composite type",
          fields.get(depth), whole.type());
    }
    List<Field> all = record.fields().orElseThrow();
    int index = all.stream().map(Field::name).toList().indexOf(fields.get(depth));
    if (index < 0) {
      throw SqlState.UNDEFINED_COLUMN.error(
          "record \"%s\" has no field \"%s\"", whole.name(), fields.get(depth));
    }
    @Nullable Object[] values =
        old instanceof RecordValue row ? row.values().toArray() : new Object[all.size()];
    values[index] = changed(all.get(index), values[index], depth + 1, value, call);
    return new RecordValue(all, Arrays.asList(values));
  }

  private ArrayValue withElement(
      Field whole, @Nullable Object before, Constant value, Activation call) {
    if (!(whole.type().base() instanceof ArrayType type)) {
      throw whole.type().base().name().equals("jsonb")
          ? SqlError.unsupported("assignment to a subscript of jsonb", "use jsonb_set")
          : SqlState.DATATYPE_MISMATCH.error(
              "cannot subscript type %s because it does not support subscripting", whole.type());
    }
    ArrayValue old = before == null ? ArrayValue.EMPTY : (ArrayValue) before;
    if (!(call.convert(subscript.orElseThrow().value(call), INT4) instanceof Integer index)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("array subscript in assignment must not be null");
    }
    int modifier =
        whole.type() instanceof DomainType<?> domain ? domain.baseModifier() : whole.modifier();
    Object element = call.convert(value, new Field("", type.element(), modifier));
    return ArrayEdits.withElement(old, List.of(index), element);
  }
}
