package meridian.sql.bind;

import java.util.List;
import meridian.sql.lower.Place;
import meridian.sql.lower.Typed;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// The keys by which arrays are compared. In PostgreSQL a NULL element equals another, and follows
/// all values. H2 sorts it first, and lets it make a comparison NULL, so a key contains no NULL.
record ArrayKeys(Binder binder) {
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

  Typed of(Typed array) {
    Type element =
        Type.row(
            List.of(
                new Type.Member("is_null", Type.BOOL),
                new Type.Member("value", array.type().unlimited())));
    // H2 would store the key of a constant, from which no dump can restore it.
    boolean isStored = binder.isIn(Place.VIEW) && array.sql().isConstant();
    return binder.library(
        "array_order", element.array(), isStored ? array.wrapped(Comparisons.NOT_FOLDED) : array);
  }

  Typed array(Typed key, Type type) {
    return binder.library("array_at", type, key);
  }
}
