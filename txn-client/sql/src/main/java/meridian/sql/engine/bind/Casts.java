package meridian.sql.engine.bind;

import static meridian.sql.engine.functions.Overload.Kind.EXPLICIT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Overload.Kind;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.types.VectorType;

/// Answers which types can be converted to which, and in which places.
final class Casts {
  private Casts() {}

  static boolean isImplicit(Type<?> source, Type<?> target) {
    return exists(source, target, IMPLICIT_CAST);
  }

  /// @param allowed the least automatic kind of cast that may be used
  static boolean exists(Type<?> source, Type<?> target, Kind allowed) {
    Type<?> from = source.base();
    Type<?> to = target.base();
    if (from.equals(to)
        || from.equals(UNKNOWN)
        || isAlready(from, to)
        || (from.equals(RECORD) && to instanceof RecordType)
        || (from instanceof RecordType partition && partition.descendsFrom(to))) {
      return true;
    }
    Optional<Overload> row = row(from, to);
    if (row.isPresent()) {
      return row.get().kind().compareTo(allowed) <= 0;
    }
    if (from instanceof ArrayType a && to instanceof ArrayType b && !(b instanceof VectorType)) {
      return !a.element().equals(RECORD) && exists(a.element(), b.element(), allowed);
    }
    return (allowed != IMPLICIT_CAST && to.category() == Category.STRING)
        || (allowed == EXPLICIT_CAST && from.category() == Category.STRING);
  }

  /// Whether `target` accepts the values of `source` with the type that they have.
  static boolean isAlready(Type<?> source, Type<?> target) {
    return target.equals(ANY)
        || (target.equals(RECORD) && source.base() instanceof RecordType)
        || (target.equals(RECORD.array())
            && source instanceof ArrayType array
            && array.element().category() == Category.COMPOSITE);
  }

  static Optional<Overload> row(Type<?> source, Type<?> target) {
    if (source instanceof CitextType || target instanceof CitextType) {
      return CitextLookup.cast(source, target);
    }

    for (Overload row : FunctionTable.namedInPostgres(target.name())) {
      if (row.kind().isCast() && row.parameters().getFirst().equals(source)) {
        // A user's type can have the name of a built-in one.
        return Optional.of(row)
            .filter(_ -> PostgresCatalog.type(target.name()).equals(Optional.of(target)));
      }
    }
    return Optional.empty();
  }

  /// Chooses the type for values that must have the same one, as in CASE or UNION. It is empty if
  /// their categories differ. Not all values need be convertible to it.
  static Optional<Type<?>> commonType(List<? extends Type<?>> types) {
    if (!types.getFirst().equals(UNKNOWN) && types.stream().allMatch(types.getFirst()::equals)) {
      return Optional.of(sameShape(types.getFirst(), types));
    }
    Type<?> chosen = UNKNOWN;
    for (Type<?> type : types) {
      Type<?> next = type.base();
      if (chosen.equals(UNKNOWN)) {
        chosen = next;
      } else if (!next.equals(UNKNOWN) && !next.equals(chosen)) {
        if (next.category() != chosen.category()) {
          return Optional.empty();
        }
        if (!chosen.isPreferred() && isImplicit(chosen, next) && !isImplicit(next, chosen)) {
          chosen = next;
        }
      }
    }
    return Optional.of(chosen.equals(UNKNOWN) ? TEXT : sameShape(chosen, types));
  }

  /// Forgets the fields of an anonymous record, unless all records have the same ones.
  private static Type<?> sameShape(Type<?> chosen, List<? extends Type<?>> types) {
    return chosen instanceof RecordType first
            && chosen.equals(RECORD)
            && types.stream()
                .anyMatch(
                    type ->
                        type instanceof RecordType other && !other.fields().equals(first.fields()))
        ? RECORD
        : chosen;
  }
}
