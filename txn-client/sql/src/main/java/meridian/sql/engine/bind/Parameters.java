package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.TextType.TEXT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import meridian.sql.engine.tree.Scalar.Parameter;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// The types of a statement's parameters. One that is not declared takes the type to which it is
/// first converted.
final class Parameters {
  private final List<Type<?>> types;

  /// The references that were bound while their type was open, and have not been converted since.
  private final Set<Parameter> untyped = Collections.newSetFromMap(new IdentityHashMap<>());

  private boolean isIncomplete;

  Parameters(List<Type<?>> declared) {
    this.types = new ArrayList<>(declared);
  }

  /// Lets the procedure decide the types of its outputs, which JDBC's CallableStatement declares as
  /// `void`.
  void openOutputs() {
    Collections.replaceAll(types, VOID, UNKNOWN);
  }

  Parameter reference(int number) {
    while (types.size() < number) {
      types.add(UNKNOWN);
    }
    var reference = new Parameter(number, types.get(number - 1));
    if (reference.type().equals(UNKNOWN)) {
      untyped.add(reference);
    }
    return reference;
  }

  Parameter infer(Parameter reference, Type<?> type) {
    Type<?> earlier = types.set(reference.number() - 1, type);
    if (!earlier.equals(UNKNOWN) && !earlier.equals(type)) {
      throw SqlState.AMBIGUOUS_PARAMETER.error(
          "inconsistent types deduced for parameter $%d: %s versus %s",
          reference.number(), earlier, type);
    }
    untyped.remove(reference);
    return new Parameter(reference.number(), type);
  }

  /// If [#types] has failed, returns the inferred types, with `text` for the others.
  Optional<List<Type<?>>> completed() {
    return Optional.of(
            types.stream().<Type<?>>map(type -> type.equals(UNKNOWN) ? TEXT : type).toList())
        .filter(_ -> isIncomplete);
  }

  /// Returns all types, once the statement is bound.
  List<Type<?>> types() {
    OptionalInt partial =
        untyped.stream()
            .mapToInt(Parameter::number)
            .filter(n -> !types.get(n - 1).equals(UNKNOWN))
            .min();
    if (partial.isPresent() || types.contains(UNKNOWN)) {
      isIncomplete = true;
      throw (partial.isPresent() ? SqlState.AMBIGUOUS_PARAMETER : SqlState.INDETERMINATE_DATATYPE)
          .error(
              "could not determine data type of parameter $%d",
              partial.orElse(types.indexOf(UNKNOWN) + 1));
    }
    return List.copyOf(types);
  }
}
