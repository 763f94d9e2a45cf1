package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.ANYARRAY;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLE;
import static meridian.sql.engine.types.PseudoType.ANYCOMPATIBLEARRAY;
import static meridian.sql.engine.types.PseudoType.ANYELEMENT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// A row of the function table, laid over the arguments of one call.
///
/// @param parameters the declared type for each argument, in the order in which they are written
/// @param positions the index of the parameter for each argument
/// @param isExpanded whether the last parameter collects the remaining arguments
record Candidate(
    Overload function, List<Type<?>> parameters, List<Integer> positions, boolean isExpanded) {

  /// Returns empty if the function cannot take such arguments, whatever their types.
  ///
  /// @param names the names of the last arguments
  /// @param hasVariadic whether the call has the keyword VARIADIC
  static Optional<Candidate> of(
      Overload function, int count, List<String> names, boolean hasVariadic) {
    List<Type<?>> declared = function.parameters();
    boolean isExpanded = function.isVariadic() && !hasVariadic && count >= declared.size();
    if (isExpanded ? !names.isEmpty() : count > declared.size()) {
      return Optional.empty();
    }
    var positions = new ArrayList<Integer>();
    var parameters = new ArrayList<Type<?>>();
    for (int i = 0; i < count; i++) {
      int named = i - (count - names.size());
      int position =
          named < 0
              ? Math.min(i, declared.size() - 1)
              : function.parameterNames().indexOf(names.get(named));
      if (position < 0
          || position >= declared.size()
          || (named >= 0 && positions.contains(position))) {
        return Optional.empty();
      }
      positions.add(position);
      Type<?> type = declared.get(position);
      parameters.add(isExpanded && position == declared.size() - 1 ? elementOf(type) : type);
    }
    for (int i = 0; i < declared.size() - function.defaults().size(); i++) {
      if (!positions.contains(i)) {
        return Optional.empty();
      }
    }
    return Optional.of(new Candidate(function, parameters, positions, isExpanded));
  }

  private static Type<?> elementOf(Type<?> variadic) {
    if (variadic instanceof ArrayType array) {
      return array.element();
    }
    return variadic.equals(ANYARRAY)
        ? ANYELEMENT
        : variadic.equals(ANYCOMPATIBLEARRAY) ? ANYCOMPATIBLE : variadic;
  }

  boolean accepts(List<Type<?>> arguments) {
    boolean isPolymorphic = false;
    for (int i = 0; i < arguments.size(); i++) {
      if (Polymorphism.isPolymorphic(parameters.get(i))) {
        isPolymorphic = true;
      } else if (!Casts.isImplicit(arguments.get(i), parameters.get(i))) {
        return false;
      }
    }
    return !isPolymorphic || Polymorphism.of(parameters, arguments).isPresent();
  }

  /// Returns the positions of the parameters that the call omits.
  List<Integer> omitted() {
    return IntStream.range(0, function.parameters().size())
        .filter(position -> !positions.contains(position))
        .boxed()
        .toList();
  }

  String defaultAt(int position) {
    List<String> defaults = function.defaults();
    return defaults.get(position - function.parameters().size() + defaults.size());
  }

  /// Returns the candidate for a call that has one more argument.
  Candidate with(int position) {
    return new Candidate(
        function,
        Relation.concat(parameters, List.<Type<?>>of(function.parameters().get(position))),
        Relation.concat(positions, List.of(position)),
        isExpanded);
  }

  /// Converts the arguments for all parameters, and puts them in the order of the parameters.
  Scalar.Call apply(List<Scalar> arguments, Coercions coercions) {
    if (function.body() instanceof Body.Missing) {
      throw SqlError.unsupported(
          Overloads.describe(function.kind(), function.name(), function.parameters()),
          "see docs/sql/functions.md");
    }
    Polymorphism actual =
        Polymorphism.of(parameters, Coercions.typesOf(arguments))
            .orElseThrow(
                () ->
                    SqlState.DATATYPE_MISMATCH.error(
                        "the defaults of %s do not match its polymorphic arguments",
                        function.name()));
    List<Type<?>> declared = function.parameters();
    Type<?> result = actual.resolve(function.result());
    var ordered = new ArrayList<Scalar>();
    for (int position = 0; position < declared.size(); position++) {
      var given = new ArrayList<Scalar>();
      for (int i = 0; i < arguments.size(); i++) {
        if (positions.get(i) == position) {
          given.add(coercions.implicit(arguments.get(i), actual.resolve(parameters.get(i))));
        }
      }
      Type<?> type = actual.resolve(declared.get(position));
      if (isExpanded && position == declared.size() - 1 && !type.equals(ANY)) {
        ordered.add(new Scalar.Call(Forms.ARRAY, given, type, NO_MODIFIER));
      } else {
        ordered.addAll(given);
      }
    }
    return new Scalar.Call(function, List.copyOf(ordered), result, NO_MODIFIER);
  }
}
