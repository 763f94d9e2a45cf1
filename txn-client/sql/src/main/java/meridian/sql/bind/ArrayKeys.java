package meridian.sql.bind;

import java.util.List;
import java.util.Set;
import meridian.sql.lower.Place;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The keys by which arrays are compared. In PostgreSQL a NULL element equals another, and follows
/// all values. H2 sorts it first, and lets it make a comparison NULL, so a key contains no NULL.
record ArrayKeys(Binder binder) {
  private static final Set<String> COMPARING =
      Token.words(
          "array_order array_contains_all array_contained array_overlap array_position array_positions array_remove array_replace");

  boolean appliesTo(Type type) {
    return type.kind() == Kind.ARRAY
        && binder.prefersLibrary()
        && !binder.isIn(Place.TABLE)
        && !type.element().isArray()
        && type.element().kind() != Kind.ROW;
  }

  /// Through JDBC, NULL is the lowest value in a sort.
  boolean sorts(Type type) {
    return binder.isGateway() && appliesTo(type);
  }

  /// Whether H2 would compare the elements by their texts.
  boolean hasElementKeys(Type type) {
    return appliesTo(type)
        && (type.element().isMixedInterval()
            || (type.element().kind() == Kind.JSON && binder.isGateway()));
  }

  /// Returns the name of the library's function that compares these arrays' elements correctly.
  String variant(String function, List<Type> parameters) {
    return parameters.stream()
        .filter(type -> COMPARING.contains(function) && hasElementKeys(type))
        .findFirst()
        .map(type -> function + "_" + type.element().kind().lowerName())
        .orElse(function);
  }

  Typed of(Typed array) {
    Type values =
        hasElementKeys(array.type())
            ? (array.type().element().kind() == Kind.JSON ? Type.BYTEA : Type.NUMERIC).array()
            : array.type().unlimited();
    Type element =
        Type.row(List.of(new Type.Member("is_null", Type.BOOL), new Type.Member("value", values)));
    // H2 would store the key of a constant, from which no dump can restore it.
    boolean isStored = binder.isIn(Place.VIEW) && array.sql().isConstant();
    return binder.library(
        variant("array_order", List.of(array.type())),
        element.array(),
        isStored ? array.wrapped(Comparisons.NOT_FOLDED) : array);
  }

  Typed array(Typed key, Type type) {
    if (hasElementKeys(type)) {
      throw SqlError.unsupported(
          "choosing among values of type " + type + " by their order", "use ORDER BY with LIMIT");
    }
    return binder.library("array_at", type, key);
  }
}
