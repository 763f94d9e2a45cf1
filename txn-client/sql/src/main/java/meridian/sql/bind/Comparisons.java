package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.lower.Field;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.types.CommonType;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Comparisons and other predicates, and the keys by which values are compared and sorted.
record Comparisons(Binder binder) {
  static final Set<String> OPERATORS =
      Set.of("=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM", "IS NOT DISTINCT FROM");

  /// Keeps H2 from converting a constant while it prepares a statement.
  static final String NOT_FOLDED = "CASE WHEN CURRENT_DATE IS NOT NULL THEN # END";

  static Typed not(Typed condition) {
    return Typed.of(Type.BOOL, "(NOT #)", condition);
  }

  static Typed connect(String connective, List<Typed> conditions) {
    return conditions.size() == 1
        ? conditions.getFirst()
        : Typed.of(Type.BOOL, "(#)", Sql.join(" " + connective + " ", conditions));
  }

  static boolean isEquality(String operator) {
    return operator.equals("=") || operator.equals("<>") || operator.startsWith("IS");
  }

  /// Returns a value that H2 finds equal to another exactly if PostgreSQL does. H2 compares JSON as
  /// text.
  Typed equalityKey(Typed value) {
    if (value.kind() == Kind.JSON && (!binder.isIn(Place.TABLE) || binder.isGateway())) {
      return Typed.of(Type.BYTEA, "MERIDIAN_JSON_KEY(#)", value);
    }
    if (binder.arrayKeys.hasElementKeys(value.type())) {
      return binder.arrayKeys.of(value);
    }
    if (value.kind() == Kind.ROW && !value.members().isEmpty()) {
      return value.with(
          Typed.row(List.of(), value.members().stream().map(binder.casts::unpadded).toList())
              .sql());
    }
    return value.type().isMixedInterval()
        ? binder.library("interval_length", Type.NUMERIC, value)
        : binder.casts.unpadded(value);
  }

  /// Returns the key of an item of ORDER BY. Within a row, H2 would always sort NULL first.
  Typed orderKey(Typed value) {
    if (value.kind() != Kind.ROW || !binder.isGateway() || value.has(Sql.Trait.VOLATILE)) {
      return sortKey(value);
    }
    Typed key =
        Typed.row(
            List.of(),
            Field.values(binder.expressions.fields(value)).stream()
                .flatMap(
                    field -> Stream.of(test(field, "IS NOT DISTINCT FROM NULL"), orderKey(field)))
                .toList());
    return value.members().isEmpty()
        ? Typed.of(key.type(), "CASE WHEN # IS DISTINCT FROM NULL THEN # END", value, key)
        : key;
  }

  Typed sortKey(Typed value) {
    if (Enums.occurIn(value.type())) {
      return Enums.rank(value);
    }
    if (Networks.occurIn(value.type())) {
      return binder.networks.sortKey(value);
    }
    if (binder.arrayKeys.sorts(value.type())) {
      return binder.arrayKeys.of(value);
    }
    if (value.kind() != Kind.JSON) {
      return equalityKey(value);
    }
    return binder.isGateway() ? Typed.of(Type.BYTEA, "MERIDIAN_JSON_ORDER(#)", value) : value;
  }

  /// Converts values so that H2 compares them with each other correctly.
  List<Typed> comparable(List<Typed> given, boolean isEquality) {
    List<Typed> values = binder.coercion.withIntervals(given);
    if (areRows(values)) {
      List<List<Typed>> rows = values.stream().map(Typed::members).toList();
      List<List<Typed>> columns =
          IntStream.range(0, rows.getFirst().size())
              .mapToObj(i -> comparable(QueryBinder.at(rows, i), isEquality))
              .toList();
      return IntStream.range(0, values.size())
          .mapToObj(i -> Typed.row(List.of(), QueryBinder.at(columns, i)))
          .toList();
    }
    binder.coercion.expectAlike(values);
    List<Type> types = values.stream().map(Typed::type).toList();
    Type common = comparedAs(types);
    return values.stream()
        .map(value -> comparable(binder.paddedStrings.comparable(value, types), common, isEquality))
        .toList();
  }

  Type comparedAs(List<Type> types) {
    Type common =
        types.stream()
            .reduce(
                Type.UNKNOWN,
                (a, b) ->
                    CommonType.of(a, b).orElse(a.kind().isText() || a.kind().isInteger() ? b : a));
    boolean isDouble =
        common.kind().isFloat()
            && binder.isGateway()
            && types.stream().anyMatch(type -> type.kind().isExact());
    // PostgreSQL resolves a list to one type, but has operators for a REAL and a DOUBLE PRECISION.
    return isDouble ? (types.size() > 2 ? Type.of(common.kind()) : Type.FLOAT8) : common;
  }

  Typed comparable(Typed value, Type common, boolean isEquality) {
    if (value.isUnknown()
        && common.kind().isNumber()
        && !binder.isGateway()
        && value.literal().filter(text -> !Constants.isNumber(text)).isPresent()) {
      return value; // as in H2, this is an error only if there is a value to compare it with
    }
    if (common.kind() == Kind.TIMESTAMPTZ
        && value.kind().hasDate()
        && value.kind() != common.kind()
        && !binder.isIn(Place.STATEMENT)) {
      binder.dependsOnSession("a comparison of a local time with a TIMESTAMPTZ");
      if (value.sql().isConstant() && binder.isGateway()) {
        return value.wrapped(NOT_FOLDED);
      }
    }
    boolean keepsIndex = value.isColumn() && value.kind().isInteger() && common.kind().isFloat();
    Typed converted =
        keepsIndex
            ? value
            : binder.coercion.implicit(
                common.kind() == Kind.INTERVAL ? Intervals.ofDays(value) : value, common);
    if (common.kind() == Kind.JSON && converted.kind().isText()) {
      converted = converted.cast(Type.JSON);
    }
    Typed key = isEquality ? equalityKey(converted) : sortKey(converted);
    return common.isArray() && binder.arrayKeys.appliesTo(key.type())
        ? binder.arrayKeys.of(key)
        : key.enclosed();
  }

  private static boolean areRows(List<Typed> values) {
    int size = values.getFirst().members().size();
    return size > 0
        && values.stream()
            .allMatch(value -> value.kind() == Kind.ROW && value.members().size() == size);
  }

  Typed compare(String operator, Typed left, Typed right) {
    if (areRows(List.of(left, right)) && (operator.equals("=") || operator.equals("<>"))) {
      // H2 would merge such comparisons into an IN, which is NULL if any field is.
      return connect(
          operator.equals("=") ? "AND" : "OR",
          IntStream.range(0, left.members().size())
              .mapToObj(i -> compare(operator, left.members().get(i), right.members().get(i)))
              .toList());
    }
    // In these two cases, H2 would store the key of a constant, from which no dump can restore it.
    if ((left.kind().isNetwork() || right.kind().isNetwork()) && !isEquality(operator)) {
      return binder.networks.compare(operator, left, right);
    }
    if (binder.isIn(Place.TABLE)
        && left.kind() == Kind.JSON
        && operator.matches("=|<>")
        && binder.isGateway()) {
      Typed equal =
          Typed.of(
              Type.BOOL,
              "MERIDIAN_JSON_EQUAL(#, #)",
              left,
              binder.coercion.implicit(right, Type.JSON));
      return operator.equals("=") ? equal : not(equal);
    }
    List<Typed> both = comparablePair(List.of(left, right), isEquality(operator));
    Typed a = both.getFirst();
    Typed b = both.getLast();
    if (a.type().isArray()
        && b.type().isArray()
        && !operator.startsWith("IS")
        && binder.prefersLibrary()) {
      return Typed.of(
          Type.BOOL, "(# # 0)", binder.library("array_compare", Type.INT4, a, b), operator);
    }
    return Typed.of(
        Type.BOOL, "(# # #)", b.isColumn() ? a.bare() : a, operator, a.isColumn() ? b.bare() : b);
  }

  /// Two arrays need no keys, because the library compares them.
  private List<Typed> comparablePair(List<Typed> pair, boolean isEquality) {
    Type common = comparedAs(pair.stream().map(Typed::type).toList());
    if (!common.isArray()
        || (common.isCheckedText() && !isEquality)
        || binder.arrayKeys.hasElementKeys(common)) {
      return comparable(pair, isEquality);
    }
    binder.coercion.expectAlike(pair);
    return pair.stream().map(one -> binder.coercion.implicit(one, common)).toList();
  }

  Typed between(List<Typed> operands, boolean isSymmetric) {
    Typed value = operands.getFirst();
    // A REAL has no common type with both bounds, and no dump can restore an address's sort key.
    // PostgreSQL calls a volatile function for each comparison.
    boolean needsPairs =
        (binder.isGateway() && operands.stream().anyMatch(one -> one.has(Sql.Trait.VOLATILE)))
            || ((value.kind().isNetwork()
                    || value.type().isArray()
                    || (value.kind() == Kind.FLOAT4 && binder.isGateway()))
                && !value.has(Sql.Trait.VOLATILE));
    if (needsPairs && isSymmetric) {
      return connect(
          "OR",
          List.of(
              between(operands, false),
              between(List.of(value, operands.get(2), operands.get(1)), false)));
    }
    if (!isSymmetric && (needsPairs || value.isColumn() || value.literal().isPresent())) {
      return connect(
          "AND",
          List.of(compare(">=", value, operands.get(1)), compare("<=", value, operands.get(2))));
    }
    return Typed.of(
        Type.BOOL,
        isSymmetric ? "(# BETWEEN SYMMETRIC # AND #)" : "(# BETWEEN # AND #)",
        comparable(operands, false).toArray());
  }

  Typed in(Typed value, List<Typed> list, boolean isFilter) {
    List<Typed> all = Stream.concat(Stream.of(value), list.stream()).toList();
    boolean needsPairs =
        (areRows(all) && !isFilter) || (value.type().isArray() && !value.has(Sql.Trait.VOLATILE));
    if (list.size() == 1 || (!list.isEmpty() && needsPairs)) {
      return connect("OR", list.stream().map(one -> compare("=", value, one)).toList());
    }
    var items = new ArrayList<>(comparable(all, true));
    Typed sought = items.removeFirst();
    if (areRows(all) && !items.isEmpty()) {
      // In a set of constant rows, H2 converts later fields to the type of an earlier one.
      var fields = new ArrayList<>(items.getFirst().members());
      fields.set(0, notFolded(fields.getFirst()));
      items.set(0, Typed.row(List.of(), fields));
    } else if (sought.isColumn()) {
      // H2 would fail to convert such a constant for an index lookup.
      if (sought.stored() == Kind.INT4
          && items.stream().anyMatch(one -> one.stored() == Kind.INT4)
          && binder.isIn(Place.STATEMENT)) {
        items.removeIf(
            one ->
                one.kind() == Kind.INT8
                    && one.literal().filter(text -> !text.endsWith("L")).isPresent());
      }
      items.replaceAll(Typed::bare);
    }
    return Typed.of(Type.BOOL, "(# IN (#))", sought, items);
  }

  private static Typed notFolded(Typed value) {
    Typed hidden = value.wrapped(value.has(Sql.Trait.STABLE) ? "#" : NOT_FOLDED);
    // H2 takes a CASE whose only result is a constant NULL for a text.
    boolean mayBeNull =
        value.sql().isConstant()
            && value.literal().isEmpty()
            && !value.isUnknown()
            && !value.type().sql().isEmpty();
    return mayBeNull ? hidden.cast(value.type().unlimited()) : hidden;
  }

  Typed test(Typed value, String predicate) {
    boolean isTruth = predicate.matches("IS (NOT )?(TRUE|FALSE|UNKNOWN)");
    Typed operand = isTruth ? binder.coercion.implicit(value, Type.BOOL) : value;
    return Typed.of(Type.BOOL, "(# #)", operand.enclosed(), predicate);
  }
}
