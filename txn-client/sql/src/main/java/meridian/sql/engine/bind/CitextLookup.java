package meridian.sql.engine.bind;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.CitextFunctions;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Finds the operators and functions of `citext`. No type converts to it implicitly, so they matter
/// only where an argument has that type.

record CitextLookup(Binder binder) {
  /// @param qualifier the schema that is written before the name, if any
  List<Overload> rows(List<String> qualifier, String name, List<Type<?>> arguments) {
    for (Type<?> argument : arguments) {
      if (argument.base() instanceof CitextType type
          && (qualifier.isEmpty() || qualifier.equals(List.of(type.schema())))) {
        return CitextFunctions.named(name, type).stream()
            .filter(row -> !row.kind().isCast())
            .toList();
      }
    }

    return List.of();
  }

  /// Without the extension's schema in the search path, PostgreSQL silently respects case. A stored
  /// text could not keep that meaning.
  Candidate requireVisible(List<String> qualifier, Candidate chosen) {
    if (qualifier.isEmpty()
        && !(chosen.function().body() instanceof Body.UserDefined)
        && !chosen.parameters().isEmpty()
        && chosen.parameters().getFirst() instanceof CitextType type
        && !binder.catalog.searches(type.schema())) {
      throw SqlError.unsupported(
          chosen.function().name()
              + " on citext while the schema "
              + type.schema()
              + " is not in the search path",
          "add that schema to search_path, or cast the value to text");
    }

    return chosen;
  }

  static Optional<Overload> cast(Type<?> source, Type<?> target) {
    return (source instanceof CitextType ? source : target) instanceof CitextType type
        ? CitextFunctions.named(target.name(), type).stream()
            .filter(
                row ->
                    row.kind().isCast()
                        && row.parameters().getFirst().equals(source)
                        && row.result().equals(target))
            .findFirst()
        : Optional.empty();
  }
}
