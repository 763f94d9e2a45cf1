package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// PostgreSQL's rules for a CHAR(n) beside another string. H2 holds a CHAR(n) without its blanks.
final class PaddedStrings {
  private final Binder binder;
  private boolean hasArray;

  PaddedStrings(Binder binder) {
    this.binder = binder;
  }

  /// Prepares one operand of a comparison. Trailing blanks count only in a TEXT.
  Typed comparable(Typed value, List<Type> all) {
    if (!isMixed(all) || !binder.isExactGateway()) {
      return value;
    }
    if (all.contains(Type.TEXT)) {
      return value.kind() == Kind.BPCHAR ? binder.casts.unpadded(value).cast(Type.TEXT) : value;
    }
    return value.kind() == Kind.TEXT ? value.wrapped("RTRIM(#)") : value;
  }

  private static boolean isMixed(List<Type> types) {
    return types.stream().anyMatch(type -> type.kind() == Kind.BPCHAR)
        && types.stream().anyMatch(type -> type.kind() == Kind.TEXT);
  }

  /// Refuses values that PostgreSQL combines into a CHAR of no fixed length.
  void checkCombined(String construct, List<Typed> values) {
    List<Type> types = values.stream().filter(one -> !one.isUnknown()).map(Typed::type).toList();
    if (isMixed(types) && types.getFirst().kind() == Kind.BPCHAR && binder.isExactGateway()) {
      throw refusal(construct + " with another type of string");
    }
  }

  /// Makes literals CHARs if they are as long as the CHARs beside them. H2 would choose VARCHAR.
  List<Typed> ofOneLength(List<Typed> values) {
    Optional<Typed> chars = values.stream().filter(one -> one.stored() == Kind.BPCHAR).findFirst();
    if (chars.isEmpty() || !binder.isGateway() || differInLength(values)) {
      return values;
    }
    return values.stream()
        .map(one -> one.isUnknown() && !one.isNull() ? one.cast(chars.get().type()) : one)
        .toList();
  }

  /// Returns the type of an array's elements or of a set operation's column. H2 compares these
  /// values itself, so each cannot keep its own blanks.
  Type combined(Type common, List<Typed> values) {
    return common.kind() == Kind.BPCHAR && differInLength(values) && binder.isExactGateway()
        ? Type.UNPADDED
        : common;
  }

  /// Restores the blanks of a column that a client receives.
  Typed shown(Typed value) {
    // H2 pads a result by its type, which it forgets in a constant and in an operator's rows.
    boolean mayLoseType = !value.isColumn() || !binder.lowering.operators().isEmpty();
    if (value.stored() != Kind.BPCHAR) {
      return binder.casts.padded(value);
    }
    return mayLoseType && binder.isGateway() ? value.cast(value.type()) : value;
  }

  void checkArray(List<Typed> elements) {
    checkCombined("an array", elements);
    hasArray |= elements.stream().anyMatch(one -> one.stored() == Kind.BPCHAR);
  }

  /// In a statement with parameters, the elements of every array lose their length.
  void checkParameters() {
    if (hasArray
        && !(binder.parameters.assumed().isEmpty() && binder.parameters.expected().isEmpty())
        && binder.isExactGateway()) {
      throw refusal("an array of a statement with parameters");
    }
  }

  /// Whether the results of a CASE or COALESCE include a CHAR, and not all have its length.
  static boolean differInLength(List<Typed> values) {
    return values.stream()
                .filter(one -> !one.isNull())
                .map(
                    one ->
                        one.stored() == Kind.BPCHAR
                            ? one.type().precision()
                            : one.literal()
                                .filter(text -> !text.endsWith(" "))
                                .map(text -> text.codePointCount(0, text.length()))
                                .orElse(-1))
                .distinct()
                .count()
            > 1
        || values.stream().anyMatch(one -> one.kind() != one.stored());
  }

  static SqlError refusal(String place) {
    return SqlError.unsupported("a CHAR(n) in " + place, "cast it to TEXT");
  }
}
