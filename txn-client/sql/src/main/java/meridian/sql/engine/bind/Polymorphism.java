package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLE;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLEARRAY;
import static meridian.sql.engine.types.PseudoType.ANYENUM;
import static meridian.sql.engine.types.PseudoType.ANYNONARRAY;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.PseudoType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// What the polymorphic types of a signature stand for in one call.
///
/// @param element the meaning of `anyelement`, unless all its arguments are unknown
/// @param compatible the meaning of anycompatible
record Polymorphism(Optional<Type<?>> element, Type<?> compatible) {
  static boolean isPolymorphic(Type<?> type) {
    return type instanceof PseudoType
        && !type.equals(ANY)
        && !type.equals(UNKNOWN)
        && !type.equals(VOID)
        && !type.equals(PseudoType.TRIGGER);
  }

  /// Returns empty if the arguments contradict the signature or each other.
  static Optional<Polymorphism> of(List<Type<?>> parameters, List<Type<?>> arguments) {
    var exact = new ArrayList<Type<?>>();
    var loose = new ArrayList<Type<?>>();
    for (int i = 0; i < parameters.size(); i++) {
      Type<?> parameter = parameters.get(i);
      Type<?> argument = arguments.get(i);
      if (!isPolymorphic(parameter) || argument.equals(UNKNOWN)) {
        continue;
      }
      if (parameter.equals(ANYARRAY) || parameter.equals(ANYCOMPATIBLEARRAY)) {
        if (!(argument.base() instanceof ArrayType array)) {
          return Optional.empty();
        }
        argument = array.element();
      }
      (parameter.equals(ANYCOMPATIBLE) || parameter.equals(ANYCOMPATIBLEARRAY) ? loose : exact)
          .add(argument);
    }
    Optional<Type<?>> element = exact.stream().findFirst();
    if (exact.stream().distinct().count() > 1
        || (parameters.contains(ANYNONARRAY)
            && element.filter(type -> type.base() instanceof ArrayType).isPresent())
        || (parameters.contains(ANYENUM) && element.filter(EnumType.class::isInstance).isEmpty())) {
      return Optional.empty();
    }
    return (loose.isEmpty() ? Optional.<Type<?>>of(TEXT) : Casts.commonType(loose))
        .filter(common -> loose.stream().allMatch(type -> Casts.isImplicit(type, common)))
        .map(common -> new Polymorphism(element, common));
  }

  /// Returns the actual type for a declared one.
  Type<?> resolve(Type<?> declared) {
    if (!isPolymorphic(declared)) {
      return declared;
    }
    if (declared.equals(ANYCOMPATIBLE) || declared.equals(ANYCOMPATIBLEARRAY)) {
      return declared.equals(ANYCOMPATIBLE)
          ? RecordType.withoutAnonymousFields(compatible)
          : compatible.array();
    }
    Type<?> actual =
        element.orElseThrow(
            () ->
                SqlState.DATATYPE_MISMATCH.error(
                    "could not determine polymorphic type because input has type unknown"));
    return declared.equals(ANYARRAY) ? actual.array() : RecordType.withoutAnonymousFields(actual);
  }
}
