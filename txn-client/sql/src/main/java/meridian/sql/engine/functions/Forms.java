package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.RecordType.RECORD;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.engine.functions.Overload.Volatility;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.CharType;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.Members;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// The operations that have a syntax of their own, such as `IS NULL` or `ARRAY[...]`. No name finds
/// them, but they are called like any row of the function table, so that the rest of the engine
/// needs no case for them. The binder checks their arguments and decides their result type.
public final class Forms {
  public static final Overload NOT = strict("not", (Body.Unary<Boolean, Boolean>) b -> !b);
  public static final Overload IS_NULL = lax("is null", call -> call.isNull(0));
  public static final Overload IS_TRUE = lax("is true", call -> Boolean.TRUE.equals(call.value(0)));
  public static final Overload IS_FALSE =
      lax("is false", call -> Boolean.FALSE.equals(call.value(0)));

  /// `IS NULL` of a composite value, which requires that every field is NULL.
  public static final Overload ROW_IS_NULL =
      lax("row is null", call -> call.isNull(0) || fields(call).allMatch(Objects::isNull));

  public static final Overload ROW_IS_NOT_NULL =
      lax("row is not null", call -> !call.isNull(0) && fields(call).allMatch(Objects::nonNull));

  public static final Overload GREATEST = lax("greatest", call -> extreme(call, 1));
  public static final Overload LEAST = lax("least", call -> extreme(call, -1));

  /// Changes only the type or the modifier.
  public static final Overload RELABEL = strict("relabel", new Body.Same());

  /// For each collation, the mark of a text that has its COLLATE clause; see [Call#isAsciiOnly].
  private static final List<Overload> COLLATE =
      Stream.of(Collation.values())
          .map(one -> strict("collate " + one.label, new Body.Same()))
          .toList();

  /// Returns its argument, and keeps the calls around it from being folded.
  public static final Overload UNFOLDED =
      form("unfolded", Volatility.STABLE, false, (Body.General<?>) call -> call.value(0));

  /// Converts through the text form.
  public static final Overload VIA_TEXT = strict("via text", (Body.General<?>) Forms::viaText);

  /// Like [#VIA_TEXT], for types whose text form depends on the session or the catalog.
  public static final Overload VIA_SESSION_TEXT =
      form("via session text", Volatility.STABLE, true, (Body.General<?>) Forms::viaText);

  /// Takes a value, a modifier, and whether the cast is explicit; see [Type#fit].
  public static final Overload FIT =
      general(
          "fit", call -> call.type(0).fit(call.get(0, ANY), call.get(1, INT4), call.get(2, BOOL)));

  /// Checks the constraints of the domain that is the result type.
  public static final Overload CHECK =
      form("check", Volatility.STABLE, false, (Body.General<?>) Forms::checked);

  public static final Overload ARRAY =
      lax("array", call -> ArrayValue.of(call.arguments().clone()));

  /// `ARRAY[...]` of arrays, which has one more dimension.
  public static final Overload STACK =
      lax("stack", call -> ArrayShapes.stack(Arrays.asList(call.arguments())));

  /// Takes an array and its subscripts.
  public static final Overload ELEMENT = general("element", ArrayShapes::element);

  /// Takes an array, and the lower and upper bound for each dimension.
  public static final Overload SLICE = general("slice", ArrayShapes::slice);

  /// Takes an array, a new element and its subscripts, and returns the changed array.
  public static final Overload SET_ELEMENT = lax("set element", PartAssignments::element);

  /// Like [#SET_ELEMENT], with the bounds of a [#SLICE]. An omitted bound is a `void`.
  public static final Overload SET_SLICE = lax("set slice", PartAssignments::slice);

  /// Like [#SET_ELEMENT], for a `jsonb` value, whose subscripts are integers or texts.
  public static final Overload SET_PATH = lax("set path", PartAssignments::path);

  /// A subscript of a name, which is an array of 64 bytes that starts at 0.
  public static final Overload BYTE_OF_NAME =
      strict(
          "byte of name",
          (Body.Binary<String, Integer, String>)
              (name, i) -> i < 0 || i >= 64 ? null : CharType.at(name, i));

  public static final Overload ROW = lax("row", Forms::row);

  /// Takes a record and the index of a field.
  public static final Overload FIELD =
      strict(
          "field", (Body.Binary<RecordValue, Integer, ?>) (row, index) -> row.values().get(index));

  /// Takes a record, a new value and the index of its field, and returns the changed record.
  public static final Overload SET_FIELD = lax("set field", PartAssignments::field);

  private Forms() {}

  public static Overload collate(Collation collation) {
    return COLLATE.get(List.of(Collation.values()).indexOf(collation));
  }

  /// Returns the collation that a function marks its argument with.
  public static Optional<Collation> collationOf(Overload function) {
    return function.body() instanceof Body.Same
        ? Stream.of(Collation.values()).filter(one -> collate(one).equals(function)).findFirst()
        : Optional.empty();
  }

  /// Adapts a function of `VARIADIC "any"` to a call that passes one array after VARIADIC.
  public static Overload spreading(Overload function) {
    return form(function.name(), function.volatility(), false, new Spread(function));
  }

  private record Spread(Overload function) implements Body.General<Object> {
    @Override
    public @Nullable Object apply(Call call) {
      int last = call.count() - 1;
      // Only `format` can do without the array.
      if (call.isNull(last) && !function.name().equals("format")) {
        return null;
      }
      var values = new ArrayList<>(Arrays.asList(call.arguments()).subList(0, last));
      values.addAll((call.isNull(last) ? ArrayValue.EMPTY : call.get(last, ANYARRAY)).elements());
      var types = new ArrayList<>(call.site().argumentTypes.subList(0, last));
      types.addAll(Collections.nCopies(values.size() - last, ArrayShapes.elementType(call, last)));
      var site = new CallSite(types, call.resultType(), call.isAsciiOnly());
      return ((Body.General<?>) function.body())
          .apply(new Call(site, call.context(), values.toArray()));
    }
  }

  private static Stream<@Nullable Object> fields(Call call) {
    return call.get(0, RECORD).values().stream();
  }

  private static @Nullable Object extreme(Call call, int sign) {
    Type<Object> type = call.resultType().erased();
    Members.checkComparable(type);
    Object best = null;
    for (Object value : call.arguments()) {
      if (value != null && (best == null || Integer.signum(type.compare(value, best)) == sign)) {
        best = value;
      }
    }
    return best;
  }

  private static Object viaText(Call call) {
    return call.resultType().parse(call.text(0), call.context());
  }

  private static @Nullable Object checked(Call call) {
    call.resultType().erased().check(call.value(0), call.context());
    return call.value(0);
  }

  private static RecordValue row(Call call) {
    return new RecordValue(
        ((RecordType) call.resultType()).fields().orElseThrow(),
        Arrays.asList(call.arguments().clone()));
  }

  private static Overload strict(String name, Body body) {
    return form(name, Volatility.IMMUTABLE, true, body);
  }

  private static Overload general(String name, Body.General<?> body) {
    return strict(name, body);
  }

  private static Overload lax(String name, Body.General<?> body) {
    return form(name, Volatility.IMMUTABLE, false, body);
  }

  static Overload form(String name, Volatility volatility, boolean isStrict, Body body) {
    return new Overload(
        Overload.Kind.FUNCTION,
        name,
        List.of(ANY),
        ANY,
        volatility,
        isStrict,
        true,
        List.of(),
        List.of(),
        body);
  }
}
