package meridian.sql.engine.functions;

import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import meridian.sql.engine.json.Jsonb;
import meridian.sql.engine.json.JsonbEdit;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// The bodies of the [Forms] that assign to parts. Each takes the whole value, the new part, and
/// then the subscripts.
final class PartAssignments {
  private static final int FIRST_SUBSCRIPT = 2;

  private PartAssignments() {}

  static ArrayValue element(Call call) {
    List<Integer> subscripts = subscripts(call).mapToObj(i -> call.get(i, INT4)).toList();
    return ArrayEdits.withElement(array(call), subscripts, call.value(1));
  }

  static ArrayValue slice(Call call) {
    List<OptionalInt> bounds =
        subscripts(call)
            .mapToObj(
                i -> call.value(i) instanceof Integer n ? OptionalInt.of(n) : OptionalInt.empty())
            .toList();
    if (call.isNull(1)) {
      return array(call);
    }
    List<ArrayEdits.Bounds> slice =
        bounds.stream()
            .gather(Gatherers.windowFixed(2))
            .map(pair -> new ArrayEdits.Bounds(pair.getFirst(), pair.getLast()))
            .toList();
    return ArrayEdits.withSlice(array(call), slice, call.get(1, ANYARRAY));
  }

  /// A NULL document becomes an array if the first subscript is a number, and else an object.
  static Jsonb path(Call call) {
    List<String> path = subscripts(call).mapToObj(call::text).toList();
    Jsonb empty =
        call.type(FIRST_SUBSCRIPT).equals(INT4) ? Jsonb.array(List.of()) : Jsonb.object(List.of());
    return JsonbEdit.assign(
        call.isNull(0) ? empty : call.get(0, JSONB),
        path,
        call.isNull(1) ? Jsonb.NULL : call.get(1, JSONB));
  }

  /// A NULL record becomes one of NULLs.
  static RecordValue field(Call call) {
    List<Field> fields = ((RecordType) call.resultType()).fields().orElseThrow();
    @Nullable Object[] values =
        call.value(0) instanceof RecordValue old
            ? old.values().toArray()
            : new Object[fields.size()];
    values[call.get(FIRST_SUBSCRIPT, INT4)] = call.value(1);
    return new RecordValue(fields, Arrays.asList(values));
  }

  private static ArrayValue array(Call call) {
    return call.isNull(0) ? ArrayValue.EMPTY : call.get(0, ANYARRAY);
  }

  private static IntStream subscripts(Call call) {
    if (IntStream.range(FIRST_SUBSCRIPT, call.count()).anyMatch(call::isNull)) {
      throw SqlState.NULL_VALUE_NOT_ALLOWED.error("subscript in assignment must not be null");
    }
    return IntStream.range(FIRST_SUBSCRIPT, call.count());
  }
}
