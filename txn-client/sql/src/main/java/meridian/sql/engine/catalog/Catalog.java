package meridian.sql.engine.catalog;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.types.Type;

/// Finds a user's objects by their names, which may be qualified. Built-in ones take precedence.
public interface Catalog {
  Optional<Type<?>> type(List<String> name);

  Optional<Table> table(List<String> name);

  /// Returns the user's functions that have this name.
  List<Overload> functions(List<String> name);

  boolean hasSchema(String name);
}
