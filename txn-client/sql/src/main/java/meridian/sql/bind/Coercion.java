package meridian.sql.bind;

import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.CommonType;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The implicit conversions: of untyped literals and parameters, to a common type, and in
/// assignments.
record Coercion(Binder binder) {
  /// Text that is parsed as JSON. Through JDBC any other text becomes a JSON string.
  private static final Pattern JSON_TEXT =
      Pattern.compile(
          "(?s)\\s*([{\\[\"].*|true|false|null|-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?)\\s*");

  /// Values and their common type.
  record Unified(Type type, List<Typed> values) {}

  /// Converts a value, except where H2 does so correctly by itself. A cast would hide a column's
  /// index.
  Typed implicit(Typed value, Type target) {
    if (value.isUnknown()) {
      return typed(value, target);
    }
    Kind from = value.kind();
    Kind to = target.kind();
    if (from == Kind.ROW
        && to == from
        && value.members().size() == target.members().size()
        && !value.members().isEmpty()) {
      return Typed.row(
          value.type().members().stream().map(Type.Member::name).toList(),
          IntStream.range(0, value.members().size())
              .mapToObj(i -> implicit(value.members().get(i), target.members().get(i).type()))
              .toList());
    }
    if (from == Kind.ENUM && to == from && !value.type().equals(target)) {
      throw new SqlError(
          "42883",
          "the enums "
              + value.type()
              + " and "
              + target
              + " cannot be combined: cast both to text");
    }
    if (target.isArray()
        && target.element().isMixedInterval()
        && value.type().isArray()
        && value.type().element().kind() == Kind.INTERVAL
        && !value.type().element().isMixedInterval()) {
      return binder.library("intervals", target, value);
    }
    boolean isNeeded =
        (to == Kind.ENUM && from != to)
            || (target.hasAddresses() && !value.type().equals(target))
            || (target.stored().isFloat() && from.isExact() && binder.isGateway())
            || (from == Kind.INTERVAL
                && target.isMixedInterval()
                && !value.type().isMixedInterval())
            || (from.isNamedOid() && to.isText())
            || (target.isArray()
                && !target.element().kind().isText()
                && value.type().isArray()
                && !value.members().isEmpty()
                && value.members().stream().allMatch(Typed::isUnknown));
    return isNeeded
        ? binder.casts.convert(value, target.unlimited())
        : binder.casts.unpadded(value);
  }

  private Typed typed(Typed value, Type target) {
    binder.parameters.expect(value, target);
    Kind kind = target.kind();
    if (kind == Kind.UNKNOWN || kind == Kind.OTHER) {
      return value;
    }
    if (value.isNull()) {
      return kind == Kind.ROW ? value.as(target) : value.cast(target);
    }
    if (kind == Kind.JSON
        && !binder.isGateway()
        && value.literal().filter(Coercion::isJson).isEmpty()) {
      return value.wrapped(value.literal().isPresent() ? "#" : "MERIDIAN_JSON(#)").cast(target);
    }
    if (value.literal().isPresent()
        && !target.isArray()
        && !kind.isNamedOid()
        && !target.isCheckedText()) {
      return implicit(Constants.read(value.literal().get(), target), target);
    }
    if (kind.isText()) {
      return value.as(Type.TEXT).wrapped(kind == Kind.BPCHAR ? "RTRIM(#)" : "#").as(Type.TEXT);
    }
    return binder.casts.convert(
        value,
        target.members().isEmpty() && !kind.isInteger() ? Type.of(kind) : target.unlimited());
  }

  static boolean isJson(String text) {
    return JSON_TEXT.matcher(text).matches();
  }

  /// Makes a value that no context has typed a text.
  Typed resolved(Typed value) {
    return value.isUnknown() && !value.isNull() ? value.as(Type.TEXT) : value;
  }

  /// Gives a parameter the type of an array beside it. Its value is an array of texts also if it
  /// has no elements, or holds enums or addresses.
  List<Typed> withArrayParameters(List<Typed> values) {
    return values.stream()
        .map(
            one ->
                one.parameter().isPresent() && one.type().equals(Type.TEXT.array())
                    ? besideOthers(one, values)
                    : one)
        .toList();
  }

  private Typed besideOthers(Typed texts, List<Typed> values) {
    return values.stream()
        .map(Typed::type)
        .filter(
            type -> type.isArray() && !type.element().kind().isText() && !type.element().isArray())
        .findFirst()
        .map(type -> binder.casts.convert(texts, type.unlimited()))
        .orElse(texts);
  }

  /// Reads the untyped values beside an interval, because their fields decide the representation.
  List<Typed> withIntervals(List<Typed> values) {
    return values.stream().noneMatch(one -> one.kind() == Kind.INTERVAL)
        ? values
        : values.stream()
            .map(one -> one.isUnknown() && !one.isNull() ? interval(one) : one)
            .toList();
  }

  private Typed interval(Typed untyped) {
    return untyped
        .literal()
        .map(text -> Constants.read(text, Type.INTERVAL))
        .orElseGet(() -> typed(untyped, Type.INTERVAL));
  }

  Type common(List<Typed> values) {
    Type type = Type.UNKNOWN;
    for (Typed value : values) {
      Type known = type;
      // Where PostgreSQL has no common type, H2's applies.
      type =
          CommonType.of(known, value.type())
              .orElseGet(
                  () ->
                      known.kind().isNamedOid() || value.kind().isNamedOid()
                          ? Type.TEXT
                          : binder
                              .typedByH2(
                                  "COALESCE(#, #)", List.of(Typed.parameter(1, known), value))
                              .type());
    }
    if (type.stored() == Kind.DAYS
        && values.stream().anyMatch(Intervals::mayCarryHours)
        && binder.isExactGateway()) {
      return Type.INTERVAL;
    }
    return type.kind().isFloat() && binder.isGateway() ? Type.of(type.kind()) : type;
  }

  /// Converts values that form one result to their common type.
  Unified unify(List<Typed> given) {
    List<Typed> values = withIntervals(withArrayParameters(given));
    expectAlike(values);
    Type common = common(values);
    Type target = common.kind() == Kind.UNKNOWN ? Type.TEXT : common;
    if (!values.isEmpty() && values.stream().allMatch(Typed::isNull)) {
      return new Unified(Type.UNKNOWN, values);
    }
    // A literal beside a CHAR keeps its trailing blanks here, unlike in a comparison.
    List<Typed> converted =
        values.stream()
            .map(
                value ->
                    value.isNull()
                        ? value
                        : implicit(value, target.kind() == Kind.BPCHAR ? Type.TEXT : target))
            .toList();
    if (target.stored() == Kind.HOURS
        && values.stream().anyMatch(Intervals::mayCarryHours)
        && binder.isExactGateway()) {
      // Less than a day of hours is held in H2's type for days, which would prevail.
      return new Unified(
          target, converted.stream().map(one -> one.cast(target.unlimited())).toList());
    }
    return new Unified(values.isEmpty() ? target : common(converted).as(target.kind()), converted);
  }

  /// Unifies the results of CASE or COALESCE. As in H2, a string that does not fit their type is an
  /// error only if a row needs it.
  Unified unifyAlternatives(List<Typed> values) {
    return unifyAlternatives(values, Typed.NULL);
  }

  /// @param otherwise the ELSE of a CASE, which counts as the first value
  Unified unifyAlternatives(List<Typed> values, Typed otherwise) {
    Type type = common(values);
    if (hasChar(type, values)
        && (binder.isIn(Place.STATEMENT) || PaddedStrings.differInLength(values))
        && binder.isGateway()) {
      return withChar(values, otherwise);
    }

    List<Typed> fitting = values.stream().map(one -> fits(one, type) ? one : Typed.NULL).toList();
    Unified unified = unify(binder.paddedStrings.ofOneLength(fitting));
    return new Unified(
        unified.type(),
        IntStream.range(0, values.size())
            .mapToObj(i -> (fitting.get(i).isNull() ? values : unified.values()).get(i))
            .toList());
  }

  /// Unifies values that H2 does not compare, so that each CHAR can keep its own length.
  Unified unifyRows(List<Typed> values) {
    return keepsLengths(values)
        ? withChar(values, Typed.NULL)
        : unify(binder.paddedStrings.ofOneLength(values));
  }

  boolean keepsLengths(List<Typed> values) {
    return values.stream().anyMatch(one -> one.kind() == Kind.BPCHAR)
        && hasChar(common(values), values)
        && PaddedStrings.differInLength(values)
        && binder.isGateway();
  }

  private static boolean hasChar(Type common, List<Typed> values) {
    return common.kind().isText() && values.stream().anyMatch(one -> one.kind() == Kind.BPCHAR);
  }

  /// Among strings, the first with a type decides whether each CHAR keeps its blanks.
  private Unified withChar(List<Typed> values, Typed otherwise) {
    expectAlike(values);
    values.forEach(value -> binder.parameters.expect(value, Type.TEXT));
    boolean isPadded =
        Stream.concat(Stream.of(otherwise), values.stream())
                .filter(one -> !one.isUnknown())
                .findFirst()
                .orElseThrow()
                .kind()
            == Kind.BPCHAR;
    Type type = isPadded ? Type.of(Kind.BPCHAR) : Type.TEXT;
    return new Unified(
        type,
        values.stream()
            .map(one -> (isPadded ? binder.casts.padded(one) : binder.casts.text(one)).cast(type))
            .toList());
  }

  private boolean fits(Typed value, Type type) {
    boolean isConvertedByH2 =
        type.kind().isNumber()
            || type.kind().hasDate()
            || switch (type.kind()) {
              case BOOL, TIME, UUID -> true;
              case INTERVAL -> !type.isMixedInterval();
              default -> false;
            };
    if (!value.isUnknown() || value.literal().isEmpty() || !isConvertedByH2) {
      return true;
    }
    if (type.kind().hasDate()) {
      implicit(value, type); // refuses an ambiguous date, which H2 would misread
    }
    try {
      // H2 evaluates the cast of a constant while it prepares a statement.
      binder.environment.describe(H2Text.of(Sql.of("SELECT #", implicit(value, type))).sql());
      return true;
    } catch (SqlError invalid) {
      return !invalid.state().startsWith("22");
    }
  }

  /// Notes that the parameters among some values are expected to have the type of the others.
  void expectAlike(List<Typed> values) {
    if (binder.isGateway() && values.stream().allMatch(Typed::isUnknown)) {
      values.forEach(value -> binder.parameters.expect(value, Type.TEXT));
    } else if (values.stream().anyMatch(value -> value.has(Sql.Trait.PARAMETER))) {
      values.stream()
          .filter(
              value ->
                  !value.isUnknown()
                      && (!value.has(Sql.Trait.PARAMETER)
                          || value.has(Sql.Trait.COLUMN)
                          || value.has(Sql.Trait.STABLE)))
          .map(Typed::type)
          .reduce((a, b) -> CommonType.of(a, b).orElse(a))
          .ifPresent(type -> values.forEach(value -> binder.parameters.expect(value, type)));
    }
  }

  /// Makes H2 give a value a wider type. Unlike a cast, this adds no decimal places or padding.
  static Typed widened(Typed value, Type type) {
    return type.kind() == Kind.UNKNOWN
            || type.kind().isNetwork()
            || type.kind().isText()
            || !type.members().isEmpty()
        ? value.as(type)
        : Typed.of(type, "COALESCE(#, CAST(NULL AS #))", value, type.sql());
  }

  /// Prepares a value for a column. The table converts it, and reports errors with the column's
  /// name.
  Typed assigned(Typed value, Type column) {
    binder.parameters.expect(value, column);
    if (column.hasAddresses()) {
      return implicit(value, column);
    }
    if (value.kind() == Kind.INET && column.kind().isText()) {
      return binder.casts.text(value);
    }
    boolean isParsed =
        column.kind() == Kind.BOOL
            || (column.kind() == Kind.ENUM && value.literal().isPresent())
            || column.isArray();
    return value.isUnknown() && isParsed ? implicit(value, column) : binder.casts.unpadded(value);
  }

  /// Prepares a default or a generated value for its column.
  Typed stored(Typed value, Type column) {
    Kind kind = column.kind();
    if (value.isNull()) {
      return value;
    }
    if (column.isCheckedText()
        || (value.kind().isFloat() && kind == Kind.NUMERIC && binder.isGateway())) {
      return binder.casts.convert(value, column);
    }
    if (kind.isInteger()) {
      return binder.casts.roundedToEven(value).orElse(value);
    }
    // The table itself formats a default that is a number or a boolean.
    if (kind.isText()
        && (value.kind() == Kind.INET
            || (binder.isGateway()
                && (binder.isGenerating
                    || value.kind() == Kind.BYTEA
                    || value.kind() == Kind.INTERVAL)))) {
      return binder.casts.text(value);
    }
    boolean isParsed =
        kind.hasDate()
            || kind == Kind.JSON
            || kind == Kind.BYTEA
            || kind == Kind.BOOL
            || column.isArray();
    return isParsed ? implicit(value, column) : value;
  }
}
