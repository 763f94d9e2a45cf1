package meridian.sql.engine.functions;

import static java.util.Objects.requireNonNull;
import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.OidType.OID;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.PseudoType.ANYENUM;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The few functions of records, enums and `oid`, and those that accept any value.
final class OtherFunctions {
  private OtherFunctions() {}

  static void declare(Rows rows) {
    rows.comparisons(RECORD);

    rows.polymorphicComparisons(ANYENUM);
    rows.minAndMax(ANYENUM);
    rows.function("enum_first", ANYENUM)
        .computes(ANYENUM, call -> usable(end(labels(call)), call))
        .acceptsNulls()
        .stable();
    rows.function("enum_last", ANYENUM)
        .computes(ANYENUM, call -> usable(end(labels(call).reversed()), call))
        .acceptsNulls()
        .stable();
    rows.function("enum_range", ANYENUM)
        .computes(ANYARRAY, call -> usable(ArrayValue.of(labels(call)), call))
        .acceptsNulls()
        .stable();
    rows.function("enum_range", ANYENUM, ANYENUM)
        .computes(ANYARRAY, call -> usable(range(call), call))
        .acceptsNulls()
        .stable();

    rows.comparisons(OID);
    rows.minAndMax(OID);
    rows.cast(IMPLICIT_CAST, INT2).returns(OID, Short::intValue);
    rows.cast(IMPLICIT_CAST, INT4).relabels(OID);
    rows.cast(IMPLICIT_CAST, INT8).returns(OID, OtherFunctions::toOid);
    rows.cast(ASSIGNMENT_CAST, OID).relabels(INT4);
    rows.cast(ASSIGNMENT_CAST, OID).returns(INT8, Integer::toUnsignedLong);

    rows.function("hashtext", TEXT).returns(INT4, text -> (int) TextHash.of(text, 0));
    rows.function("hashtextextended", TEXT, INT8).returns(INT8, TextHash::of);

    rows.function("num_nulls", ANY).computes(INT4, OtherFunctions::nulls).variadic().acceptsNulls();
    rows.function("num_nonnulls", ANY)
        .computes(INT4, call -> call.count() - nulls(call))
        .variadic()
        .acceptsNulls();
    rows.function("current_setting", TEXT)
        .stable(TEXT, (context, name) -> setting(context, name, false));
    rows.function("current_setting", TEXT, BOOL).stable(TEXT, OtherFunctions::setting);
  }

  private static List<String> labels(Call call) {
    Type<?> type = call.type(0);
    return ((EnumType) type).labels();
  }

  private static String usable(String label, Call call) {
    Type<?> type = call.type(0);
    return ((EnumType) type).usable(label, call.context());
  }

  private static ArrayValue usable(ArrayValue labels, Call call) {
    return labels.map(label -> usable((String) requireNonNull(label), call));
  }

  private static String end(List<String> labels) {
    if (labels.isEmpty()) {
      throw new SqlError("55000", "the enum contains no values");
    }
    return labels.getFirst();
  }

  private static ArrayValue range(Call call) {
    List<String> labels = labels(call);
    int first = call.isNull(0) ? 0 : labels.indexOf(call.text(0));
    int end = call.isNull(1) ? labels.size() : labels.indexOf(call.text(1)) + 1;
    return ArrayValue.of(labels.subList(first, Math.max(first, end)));
  }

  static int toOid(long n) {
    if (n >> Integer.SIZE != 0) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("OID out of range");
    }
    return (int) n;
  }

  private static int nulls(Call call) {
    return (int) IntStream.range(0, call.count()).filter(call::isNull).count();
  }

  private static @Nullable String setting(Context context, String name, boolean mayBeMissing) {
    Optional<String> value = context.setting(Ascii.toLowerCase(name));
    if (value.isEmpty() && !mayBeMissing) {
      throw SqlState.UNDEFINED_OBJECT.error("unrecognized configuration parameter \"%s\"", name);
    }
    return value.orElse(null);
  }
}
